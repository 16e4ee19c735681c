import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import {
  bool,
  bytes,
  durationMs,
  int,
  loadConfig,
  mount,
  oneOf,
  option,
  renderHelp,
  section,
  string,
  stringList,
} from '../src/index.ts';
import { defaultsOf, resolveConfig } from '../src/load.ts';
import {
  describeOptions,
  renderDefaultYaml,
  renderReference,
  renderYaml,
} from '../src/reference.ts';

const tls = section({
  enabled: option(bool(), { flag: 'memberlist.tls-enabled', default: false, help: 'Use TLS.' }),
  minVersion: option(oneOf('', 'VersionTLS12', 'VersionTLS13'), {
    flag: 'memberlist.tls-min-version',
    default: '',
    category: 'advanced',
    help: 'Lowest version.',
  }),
});

const sample = section({
  pushPullIntervalMs: option(durationMs(), {
    flag: 'memberlist.pullpush-interval',
    default: '5m',
    help: 'Period of the full exchange.',
  }),
  join: option(stringList(), {
    flag: 'memberlist.join',
    yaml: 'join_members',
    default: [],
    help: 'Members to join | seeds.',
  }),
  names: option(stringList(), { flag: 'names', default: ['eth0', 'en0'], help: 'Names.' }),
  historyBytes: option(bytes(), { flag: 'history', default: 65_536, help: 'History.' }),
  rate: option(int(), { flag: 'rate', default: 15, category: 'experimental', help: 'Rate.' }),
  name: option(string(), {
    flag: 'nodename',
    yaml: 'node_name',
    default: '',
    defaultText: '<hostname>',
    help: 'Name.',
  }),
  file: option(string(), { flag: 'config.file', yaml: false, default: '', help: 'File.' }),
  algorithm: option(oneOf('lzw', 'snappy'), { flag: 'algorithm', default: 'lzw', help: 'Kind.' }),
  tls: mount(tls, { yaml: 'tls' }),
  port: option(int({ min: 1, max: 9 }), { flag: 'port', default: 7, help: 'Port.' }),
});

describe('describeOptions', () => {
  test('returns flag, YAML path, type, default, category and help of every option', () => {
    const rows = describeOptions(sample).map(
      ({ flag, yamlPath, type, default: value, category }) =>
        `${flag} ${yamlPath} ${type} ${JSON.stringify(value)} ${category}`,
    );
    expect(rows).toEqual([
      'memberlist.pullpush-interval push_pull_interval duration "5m" basic',
      'memberlist.join join_members list of strings "[]" basic',
      'names names list of strings "[eth0,en0]" basic',
      'history history int "65536" basic',
      'rate rate int "15" experimental',
      'nodename node_name string "<hostname>" basic',
      'config.file undefined string "" basic',
      'algorithm algorithm string "lzw" basic',
      'memberlist.tls-enabled tls.enabled boolean "false" basic',
      'memberlist.tls-min-version tls.min_version string "" advanced',
      'port port int "7" basic',
    ]);
  });
});

describe('renderHelp', () => {
  test('shows basic options only, sorted, with Go’s layout and defaults', () => {
    expect(renderHelp(sample, { all: false })).toBe(
      [
        '  -algorithm string\n    \tKind. (default "lzw")\n',
        '  -config.file string\n    \tFile.\n',
        '  -history int\n    \tHistory. (default 65536)\n',
        '  -memberlist.join value\n    \tMembers to join | seeds.\n',
        '  -memberlist.pullpush-interval duration\n    \tPeriod of the full exchange. (default 5m0s)\n',
        '  -memberlist.tls-enabled\n    \tUse TLS.\n',
        '  -names value\n    \tNames. (default [eth0,en0])\n',
        '  -nodename string\n    \tName. (default <hostname>)\n',
        '  -port int\n    \tPort. (default 7)\n',
      ].join(''),
    );
  });

  test('with all, shows the other options too, and marks experimental ones', () => {
    const help = renderHelp(sample, { all: true });
    expect(help).toContain('  -rate int\n    \t[experimental] Rate. (default 15)\n');
    expect(help).toContain('  -memberlist.tls-min-version string\n    \tLowest version.\n');
  });
});

describe('renderReference', () => {
  test('has a table for each YAML block, and escapes vertical bars', () => {
    const page = renderReference(sample);
    expect(page).toContain('## Top level\n');
    expect(page).toContain('## Flags only\n');
    expect(page).toContain(
      '## `tls`\n\n| flag | YAML | type | default | category | meaning |\n|---|---|---|---|---|---|\n' +
        '| `-memberlist.tls-enabled` | `enabled` | boolean | `false` | basic | Use TLS. |\n',
    );
    expect(page).toContain('Members to join \\| seeds.');
  });
});

describe('renderYaml', () => {
  test('writes YAML that loads as the same configuration, without options that only have a flag', () => {
    const config = loadConfig(sample, {
      argv: ['-memberlist.join=a', '-memberlist.tls-enabled', '-history=1KiB', '-config.file=x'],
      yaml: 'algorithm: snappy\npush_pull_interval: 1h30m\n',
    });
    const text = renderYaml(sample, config);
    expect(text).not.toContain('x');
    expect(loadConfig(sample, { yaml: text })).toEqual({ ...config, file: '' });
    expect(parse(text)).toMatchObject({ push_pull_interval: '1h30m0s', join_members: ['a'] });
  });

  test('writes defaults that load as the defaults', () => {
    expect(loadConfig(sample, { yaml: renderDefaultYaml(sample) })).toEqual(defaultsOf(sample));
  });

  test('can write only the options that differ from their defaults', () => {
    const config = resolveConfig(sample, { tls: { enabled: true }, port: 3 });
    expect(renderYaml(sample, config, { show: 'changed' })).toBe(
      'tls:\n  enabled: true\nport: 3\n',
    );
    expect(renderYaml(sample, defaultsOf(sample), { show: 'changed' })).toBe('');
  });
});

describe('kinds of values', () => {
  const load = (flag: string): unknown =>
    loadConfig(
      section({
        bytes: option(bytes({ max: 2 ** 30 }), { flag: 'bytes', default: 0, help: 'h' }),
        int: option(int(), { flag: 'int', default: 0, help: 'h' }),
        list: option(stringList({ splitCommas: true }), { flag: 'list', default: [], help: 'h' }),
      }),
      { argv: [flag] },
    );

  test.each([
    ['-bytes=64KiB', { bytes: 65_536 }],
    ['-bytes=1 MB', { bytes: 1_000_000 }],
    ['-bytes=12', { bytes: 12 }],
    ['-int=0x1f', { int: 31 }],
    ['-int=-0x1f', { int: -31 }],
    ['-int=+7', { int: 7 }],
    ['-list=a, b,,c', { list: ['a', 'b', 'c'] }],
  ])('%s is read', (flag, expected) => {
    expect(load(flag)).toMatchObject(expected);
  });

  test.each([
    '-bytes=-1',
    '-bytes=1XB',
    '-bytes=2GiB',
    '-bytes=1.5',
    '-int=',
    '-int=1_000',
    '-int=99999999999999999999',
  ])('%s is refused', (flag) => {
    expect(() => load(flag)).toThrow(/is not/);
  });
});
