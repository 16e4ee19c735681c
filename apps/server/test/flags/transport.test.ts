import { readFileSync } from 'node:fs';
import { defaultsOf, describeOptions } from '@ml/config/internal';
import { expect, test } from 'vitest';
import { tcpTransportSection } from '../../src/config/flags/transport.ts';

// T-2
test('flags, YAML keys, types, defaults and categories are those of dskit', () => {
  const text = readFileSync(new URL('./vectors/transport.json', import.meta.url), 'utf8');
  const reference: { flags: { flag: string; yaml: string | null }[] } = JSON.parse(text);
  const ours = describeOptions(tcpTransportSection).map((option) => ({
    flag: option.flag,
    yaml: option.yamlPath === undefined ? null : `memberlist.${option.yamlPath}`,
    type: option.type,
    default: option.default,
    category: option.category,
  }));
  const sort = <T extends { readonly flag?: string | undefined }>(options: readonly T[]) =>
    [...options].sort((a, b) => ((a.flag ?? '') < (b.flag ?? '') ? -1 : 1));
  expect(sort(ours)).toEqual(sort(reference.flags));
});

test('durations are read as milliseconds', () => {
  expect(defaultsOf(tcpTransportSection)).toMatchObject({
    bindAddresses: [],
    bindPort: 7946,
    packetDialTimeoutMs: 2000,
    packetWriteTimeoutMs: 5000,
    maxConcurrentWrites: 3,
    acquireWriterTimeoutMs: 250,
  });
});
