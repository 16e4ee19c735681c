import { describe, expect, test } from 'vitest';
import { ConfigError, durationMs, int, loadConfig, option, section, string } from '../src/index.ts';
import { resolveConfig } from '../src/load.ts';
import { type Sample, sample } from './support/sample.ts';

const DEFAULTS: Sample = {
  intervalMs: 30_000,
  joinMembers: [],
  port: 7946,
  debug: false,
  historyBytes: 0,
  name: 'x',
  file: '',
  kv: { store: 'memberlist', token: '', rate: 1 },
  inline: { wait: 3 },
};

function faultsOf(run: () => unknown): ConfigError {
  try {
    run();
  } catch (error) {
    if (error instanceof ConfigError) return error;
    throw error;
  }
  throw new TypeError('nothing was refused');
}

describe('precedence', () => {
  test('without sources every option has its default', () => {
    expect(loadConfig(sample, {})).toEqual(DEFAULTS);
    expect(resolveConfig(sample)).toEqual(DEFAULTS);
  });

  test('YAML wins over defaults, and flags win over YAML', () => {
    const config = loadConfig(sample, {
      yaml: 'interval: 1m\nport: 1\nkvstore:\n  store: inmemory\nwait: 9\n',
      argv: ['-port', '2', '-ring.rate=5'],
    });
    expect(config).toEqual({
      ...DEFAULTS,
      intervalMs: 60_000,
      port: 2,
      kv: { store: 'inmemory', token: '', rate: 5 },
      inline: { wait: 9 },
    });
  });

  test('repeated flags of a list add to the list in YAML; of other flags the last one counts', () => {
    const config = loadConfig(sample, {
      yaml: 'join_members: [a, b]',
      argv: ['-join=c', '-name=1', '-join', 'd', '-name=2'],
    });
    expect(config.joinMembers).toEqual(['a', 'b', 'c', 'd']);
    expect(config.name).toBe('2');
  });
});

describe('flags', () => {
  test('take one dash or two, and their value after an equals sign or as the next argument', () => {
    const forms = [['-port=5'], ['--port=5'], ['-port', '5'], ['--port', '5']];
    for (const argv of forms) expect(loadConfig(sample, { argv }).port).toBe(5);
  });

  test.each([
    ['-debug', true],
    ['-debug=true', true],
    ['-debug=T', true],
    ['-debug=0', false],
    ['-debug=False', false],
  ])('%s makes a boolean %s', (flag, value) => {
    expect(loadConfig(sample, { argv: [flag] }).debug).toBe(value);
  });

  test('a boolean never takes the next argument, and the message says how to write it', () => {
    const error = faultsOf(() => loadConfig(sample, { argv: ['-debug', 'false'] }));
    expect(error.message).toMatch(/unexpected argument "false"\..* -name=false/);
  });

  test('a value can be empty, contain equals signs, and start with a dash', () => {
    expect(loadConfig(sample, { argv: ['-name='] }).name).toBe('');
    expect(loadConfig(sample, { argv: ['-name=a=b'] }).name).toBe('a=b');
    expect(loadConfig(sample, { argv: ['-name', '-x'] }).name).toBe('-x');
  });

  test('an unknown flag is named on the first line of the message, -help and similar flags on the second', () => {
    const error = faultsOf(() => loadConfig(sample, { argv: ['-intervl', '5s', '-port=1'] }));
    const [first, second, ...more] = error.message.split('\n');
    expect(first).toBe('flag provided but not defined: -intervl');
    expect(second).toContain('-help');
    expect(second).toContain('-interval');
    expect(more).toEqual([]);
    expect(error.usage).toBe(true);
  });

  test('a missing value and bad syntax are faults', () => {
    expect(faultsOf(() => loadConfig(sample, { argv: ['-port'] })).message).toBe(
      'flag needs an argument: -port',
    );
    expect(faultsOf(() => loadConfig(sample, { argv: ['---port=1'] })).message).toBe(
      'bad flag syntax: ---port=1',
    );
  });

  test('arguments after the flags are refused unless the caller allows them', () => {
    const argv = ['-port=1', '--', '-x'];
    expect(faultsOf(() => loadConfig(sample, { argv })).message).toContain('"-x"');
    expect(loadConfig(sample, { argv, allowPositional: true }).port).toBe(1);
  });
});

describe('YAML', () => {
  test('an empty text, a comment and a key without a value change nothing', () => {
    for (const yaml of ['', '# nothing\n', 'port:\nkvstore:\n', '---\n']) {
      expect(loadConfig(sample, { yaml })).toEqual(DEFAULTS);
    }
  });

  test('faults of a file come in the order of its lines', () => {
    const yaml = 'debug: 5 s\nkvstore:\n  stor: x\n  store: y\nport: abc\n';
    const { faults } = faultsOf(() => loadConfig(sample, { yaml }));
    expect(faults.map(({ line }) => line)).toEqual([1, 3, 4, 5]);
  });

  test('an unknown key is reported with its place and a similar key', () => {
    const error = faultsOf(() => loadConfig(sample, { yaml: 'port: 1\nkvstore:\n  stor: x\n' }));
    expect(error.faults).toEqual([
      expect.objectContaining({
        source: 'yaml',
        line: 3,
        column: 3,
        message: 'line 3, column 3: unknown key "stor" in kvstore; did you mean store?',
      }),
    ]);
    expect(error.usage).toBe(false);
  });

  test('a key in the wrong block is reported with the block that has it', () => {
    expect(faultsOf(() => loadConfig(sample, { yaml: 'store: inmemory\n' })).message).toContain(
      'unknown key "store"; did you mean kvstore.store?',
    );
  });

  test('unknown keys can be ignored, but not wrong values', () => {
    const ignoring = (yaml: string) => loadConfig(sample, { yaml, ignoreUnknownKeys: true });
    expect(ignoring('other:\n  - 1\nkvstore:\n  stor: 1\n')).toEqual(DEFAULTS);
    expect(() => ignoring('kvstore: 3\n')).toThrow('kvstore is not a block');
  });

  test('options that only have a flag are unknown keys', () => {
    expect(faultsOf(() => loadConfig(sample, { yaml: 'debug: true' })).message).toContain(
      'unknown key "debug"',
    );
  });

  test.each([
    ['port: abc', /line 1, column 7: -port \(port\) is "abc".*from 0 to 65535/],
    ['port: 70000', /70000/],
    ['port: 1.5', /1\.5/],
    ['interval: 30', /is 30, which is not a duration such as 30s/],
    ['interval: -1s', /at least 0s/],
    ['interval: 30 seconds', /duration/],
    ['join_members: {a: 1}', /a list of strings/],
    ['kvstore: 3', /kvstore is not a block/],
    ['name: *.example.org', /line 1, column 7: .*no anchor &\.example\.org/],
    ['join_members: [*.example.org]', /line 1, column 15: .*anchor.*\.example\.org/],
    ['name: &n {a: *n}', /line 1, column 10: .*is not a string/],
    ['kvstore: *x', /line 1, column 10: .*no anchor &x/],
    ['kvstore:\n  <<: *x', /line 2, column 7: .*no anchor &x/],
    ['kvstore:\n  store: consul', /line 2.*one of memberlist, inmemory/],
    ['[1, 2]', /not a block/],
    ['wait: 0', /at least 1/],
    ['name: “x”', /^line 1, column 7: -name \(name\) is "“x”", which needs straight quotes/],
    ['join_members: [a, “b”]', /is \["a","“b”"\], which needs straight quotes/],
  ])('%j is refused with its place', (yaml, message) => {
    expect(faultsOf(() => loadConfig(sample, { yaml })).message).toMatch(message);
  });

  test('syntax errors and repeated keys are reported with their line', () => {
    expect(faultsOf(() => loadConfig(sample, { yaml: 'port: 1\nport: 2\n' })).message).toMatch(
      /^line 2, column 1: /,
    );
    expect(faultsOf(() => loadConfig(sample, { yaml: 'port: [1\n' })).message).toMatch(/^line \d/);
  });

  test('a tab is reported alone, without the errors that it causes', () => {
    const yaml = 'kvstore:\n  store: memberlist\n\ttoken: x\n  rate: 5\nport: 1\n';
    const { faults } = faultsOf(() => loadConfig(sample, { yaml }));
    expect(faults).toHaveLength(1);
    expect(faults[0]?.message).toMatch(/^line 3, column 1: Tabs/);
  });

  test('a number may be in quotes, as a variable often is', () => {
    expect(loadConfig(sample, { yaml: 'port: "5"' }).port).toBe(5);
  });

  test('a string option takes numbers and words as they are written', () => {
    expect(loadConfig(sample, { yaml: 'name: 0x10' }).name).toBe('0x10');
    expect(loadConfig(sample, { yaml: 'name: true' }).name).toBe('true');
    expect(loadConfig(sample, { yaml: 'file: 007' }).file).toBe('007');
  });

  test('anchors, aliases and merge keys work, and keys beside a merge key win', () => {
    const yaml = 'kvstore: &a\n  rate: 3\n  token: t\n';
    expect(loadConfig(sample, { yaml: `${yaml}` }).kv.rate).toBe(3);
    const merged = 'kvstore:\n  <<: &b {rate: 4, token: q}\n  rate: 5\nname: &n z\nfile: *n\n';
    const config = loadConfig(sample, { yaml: merged });
    expect(config.kv).toEqual({ store: 'memberlist', token: 'q', rate: 5 });
    expect(config.file).toBe('z');
  });

  test('a circle of merge keys is a fault', () => {
    const error = faultsOf(() => loadConfig(sample, { yaml: 'kvstore: &a\n  <<: *a\n' }));
    expect(error.message).toMatch(/line/);
  });

  test('variables are replaced if an environment is given, and are refused without one', () => {
    const yaml = `name: \${NAME:-fallback}`;
    const [fault] = faultsOf(() => loadConfig(sample, { yaml })).faults;
    expect(fault).toMatchObject({ line: 1, hasVariable: true });
    expect(loadConfig(sample, { yaml, env: {} }).name).toBe('fallback');
    expect(loadConfig(sample, { yaml, env: { NAME: 'n' } }).name).toBe('n');
  });
});

describe('faults', () => {
  test('all are in one error, each with its flag and YAML path', () => {
    const error = faultsOf(() =>
      loadConfig(sample, {
        argv: ['-port=x', '-ring.rate=-1', '-nope'],
        yaml: 'interval: 5\nunknown: 1\n',
      }),
    );
    expect(error.faults).toHaveLength(5);
    expect(error.message).toContain('-port (port) is "x"');
    expect(error.message).toContain('-ring.rate (kvstore.rate) is "-1"');
    expect(error.message.startsWith('flag provided but not defined: -nope\n')).toBe(true);
  });

  test('values that do not fit together are reported by the check of their section', () => {
    const error = faultsOf(() => loadConfig(sample, { argv: ['-ring.rate=7'] }));
    expect(error.faults).toEqual([
      {
        source: 'check',
        flag: 'ring.rate',
        yamlPath: 'kvstore.rate',
        message: '-ring.rate (kvstore.rate) is not for memberlist',
      },
    ]);
  });
});

describe('resolveConfig', () => {
  test('adds missing values at any depth', () => {
    expect(resolveConfig(sample, { port: 1, kv: { rate: 2 } })).toEqual({
      ...DEFAULTS,
      port: 1,
      kv: { ...DEFAULTS.kv, rate: 2 },
    });
  });

  test('takes undefined for the default', () => {
    expect(resolveConfig(sample, { port: undefined })).toEqual(DEFAULTS);
  });

  test('refuses wrong values and unknown properties in one error', () => {
    const options = { port: -1, kv: { rate: 1, rat: 1 } };
    const error = faultsOf(() => resolveConfig(sample, options));
    expect(error.faults.map((fault) => fault.message)).toEqual([
      'there is no option kv.rat',
      'port is -1, which is not an integer from 0 to 65535',
    ]);
  });

  test('refuses a value of another type', () => {
    const options: object = JSON.parse('{"port": "5", "intervalMs": "5s"}');
    const error = faultsOf(() => resolveConfig(sample, options));
    expect(error.faults.map((fault) => fault.flag)).toEqual(['interval', 'port']);
  });
});

describe('declarations', () => {
  test('an invalid default is a programming error', () => {
    expect(() => option(int({ max: 5 }), { flag: 'x', default: 6, help: 'h' })).toThrow(TypeError);
    expect(() => option(durationMs(), { flag: 'x', default: '5', help: 'h' })).toThrow(TypeError);
  });

  test('two options with the same flag are a programming error', () => {
    const a = option(string(), { flag: 'x', default: '', help: 'h' });
    expect(() => loadConfig(section({ a, b: a }), {})).toThrow(/two options are called x/);
  });
});

test('a list of strings keeps numbers as written, also behind an alias', () => {
  const yaml = 'name: &zone 1.10\njoin_members: [*zone, 007, a]';
  expect(loadConfig(sample, { yaml }).joinMembers).toEqual(['1.10', '007', 'a']);
});
