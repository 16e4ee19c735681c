import { assert } from '@ml/runtime';
import { ConfigError, loadConfig } from '../src/index.ts';
import { renderYaml } from '../src/reference.ts';
import { sample } from '../test/support/sample.ts';

export const configSeeds: readonly Uint8Array[] = [
  'join_members: [a:1, b:2]',
  'interval: 1m30s\nport: 5',
  'history_bytes: 5\nwait: 2',
  'kvstore: {store: inmemory, rate: 3}',
  'kvstore: &a\n  token: "\\u00e9"',
  `name: &n \${T:-t}\nfile: *n`,
].map((text) => new TextEncoder().encode(text));

/** Any text is a configuration file or a ConfigError. What was read is written and read again without change. */
export function fuzzConfig(input: Uint8Array): void {
  const yaml = new TextDecoder().decode(input);
  try {
    const config = loadConfig(sample, { yaml, env: {} });
    const text = renderYaml(sample, config);
    const again = renderYaml(sample, loadConfig(sample, { yaml: text }));
    assert(again === text, 'a configuration can be read again');
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
  }
}
