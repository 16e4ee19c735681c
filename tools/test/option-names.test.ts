import { globSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { withFlagNames } from '../../apps/server/src/contract/flag-names.ts';

const root = new URL('../../', import.meta.url);
const read = (path: string) => readFileSync(new URL(path, root), 'utf8');
const FLAG =
  /(?<![\w-])-(?:cluster|dns|limits|memberlist|ring|secret|server|values)\.[a-z$][a-z-]*/g;

test('no message of a library names a flag of the server', () => {
  const files = globSync('packages/*/src/**/*.ts', { cwd: root });
  expect(files.length).toBeGreaterThan(100);
  const named = files.flatMap((file) => {
    const code = read(file).replace(/\/\*.*?\*\/|^\s*\/\/.*?$/gms, '');
    return (code.match(FLAG) ?? []).map((flag) => `${file}: ${flag}`);
  });
  expect(named).toEqual([]);
});

test('the server names its flags in their place', () => {
  expect(withFlagNames('change the option bindPort, or (the option tls.caPath).')).toBe(
    'change -memberlist.bind-port, or (-memberlist.tls-ca-path).',
  );
  const reference = read('docs/reference/configuration.md');
  const flags = read('apps/server/src/contract/flag-names.ts').match(FLAG);
  expect(flags.filter((flag) => !reference.includes(`\`${flag}\``))).toEqual([]);
});
