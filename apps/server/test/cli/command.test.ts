import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ConfigError } from '@ml/config';
import { afterAll, describe, expect, test } from 'vitest';
import { type Command, readCommand } from '../../src/cli/command.ts';
import { exitCodeOf } from '../../src/cli/exit.ts';
import { ConfigFileError } from '../../src/config/config-source.ts';
import type { ServerConfig } from '../../src/config/server-config.ts';

const dir = mkdtempSync(join(tmpdir(), 'ml-server-'));
afterAll(() => rmSync(dir, { recursive: true }));

function yamlFile(text: string): string {
  const path = join(dir, 'config.yaml');
  writeFileSync(path, text);
  return path;
}

function configOf(command: Command): ServerConfig {
  if (command.type === 'run') return command.config;
  throw new TypeError(`${command.type} has no configuration`);
}

function thrownBy(argv: readonly string[], env: NodeJS.ProcessEnv = {}): Error {
  try {
    readCommand(argv, env);
  } catch (error) {
    if (error instanceof Error) return error;
  }
  throw new TypeError('nothing was thrown');
}

describe('the command line', () => {
  test('without flags runs a member with the defaults', () => {
    const command = readCommand([], {});
    expect(command.type).toBe('run');
    const config = configOf(command);
    expect(config.server.httpListenPort).toBe(4040);
    expect(config.memberlist.bindPort).toBe(7946);
    expect(config.metrics.namespace).toBe('pyroscope');
  });

  test('prefers flags to the file and the file to defaults, and adds to lists', () => {
    const path = yamlFile(
      'memberlist:\n  join_members: [a:1, b:2]\n  gossip_nodes: 5\n  bind_port: 1000\n',
    );
    const argv = [`-config.file=${path}`, '-memberlist.join', 'c:3', '--memberlist.bind-port=2000'];
    const config = configOf(readCommand(argv, {}));
    expect(config.memberlist.joinMembers).toEqual(['a:1', 'b:2', 'c:3']);
    expect(config.memberlist.gossipNodes).toBe(5);
    expect(config.memberlist.bindPort).toBe(2000);
  });

  test('replaces variables in the file with -config.expand-env, and names the flag if it is missing', () => {
    const variable = ['$', '{ML_LABEL:-none}'].join('');
    const path = yamlFile(`memberlist:\n  cluster_label: ${variable}\n`);
    const expanded = readCommand([`-config.file=${path}`, '-config.expand-env'], { ML_LABEL: 'x' });
    expect(configOf(expanded).memberlist.label).toBe('x');
    const error = thrownBy([`-config.file=${path}`], { ML_LABEL: 'x' });
    expect(error.message).toContain('line 2, column 18');
    expect(error.message.split('\n').at(-1)).toContain('-config.expand-env');
  });

  test('an empty file is allowed', () => {
    expect(readCommand([`-config.file=${yamlFile('')}`], {}).type).toBe('run');
  });

  test('an unknown flag is a usage error with the flag in its first line', () => {
    const error = thrownBy(['-memberlist.joins=a:1']);
    expect(error.message.split('\n')[0]).toBe('flag provided but not defined: -memberlist.joins');
    expect(exitCodeOf(error)).toBe(2);
  });

  test('an argument that is not a flag is a usage error', () => {
    expect(exitCodeOf(thrownBy(['start']))).toBe(2);
  });

  test('a wrong value in the file is a failure with the line number', () => {
    const error = thrownBy([`-config.file=${yamlFile('memberlist:\n  gossip_nodes: many\n')}`]);
    expect(error).toBeInstanceOf(ConfigError);
    expect(error.message).toContain('line 2');
    expect(error.message).toContain('memberlist.gossip_nodes');
    expect(exitCodeOf(error)).toBe(1);
  });

  test('a whole configuration of another program works with -config.ignore-unknown, and the error without it says so', () => {
    const path = yamlFile(`
multitenancy_enabled: false
server:
  http_listen_port: 9009
  grpc_listen_port: 9095
memberlist:
  join_members: [mimir-gossip:7946]
  cluster_label: mimir
ingester:
  ring:
    replication_factor: 3
limits:
  ingestion_rate: 50000
`);
    const config = configOf(readCommand([`-config.file=${path}`, '-config.ignore-unknown'], {}));
    expect(config.memberlist).toMatchObject({ joinMembers: ['mimir-gossip:7946'], label: 'mimir' });
    expect(config.server.httpListenPort).toBe(9009);
    const error = thrownBy([`-config.file=${path}`]);
    expect(error.message).toContain('unknown key "ingester"');
    expect(error.message.split('\n').at(-1)).toContain('-config.ignore-unknown');
  });

  test('the flags of another program work with -config.ignore-unknown, and the error without it says so', () => {
    const flags = ['-target=all', '-config.show_banner=false', '-auth.type', 'trust', '-modules'];
    const argv = [...flags, '-memberlist.cluster-label=mimir'];
    const command = readCommand(['-config.ignore-unknown', ...argv], {});
    expect(configOf(command).memberlist.label).toBe('mimir');
    const ignored = ['target', 'config.show_banner', 'auth.type', 'modules'];
    expect(command).toMatchObject({ skipped: { flags: ignored } });
    const error = thrownBy(argv);
    expect(error.message.split('\n')[0]).toBe('flag provided but not defined: -target');
    expect(error.message.split('\n').at(-1)).toContain('-config.ignore-unknown');
    expect(exitCodeOf(error)).toBe(2);
  });

  test('an unknown key in the file is a failure', () => {
    const error = thrownBy([`-config.file=${yamlFile('memberlist:\n  gossip_knodes: 3\n')}`]);
    expect(error.message).toContain('gossip_knodes');
    expect(exitCodeOf(error)).toBe(1);
  });

  test('a missing file is a failure with its path', () => {
    const error = thrownBy(['-config.file=/nowhere/config.yaml']);
    expect(error).toBeInstanceOf(ConfigFileError);
    expect(error.message).toContain('/nowhere/config.yaml');
    expect(exitCodeOf(error)).toBe(1);
  });

  test.each([['-version'], ['--version'], ['–version'], ['—version']])(
    '%s asks for the version',
    (flag) => {
      expect(readCommand([flag], {}).type).toBe('version');
    },
  );

  test('-help shows basic flags only, -help-all every one', () => {
    const basic = readCommand(['-help'], {});
    const all = readCommand(['-help-all'], {});
    if (basic.type !== 'help' || all.type !== 'help') throw new TypeError('no help');
    const count = (text: string) => text.match(/^ {2}-memberlist\./gm)?.length;
    expect(count(basic.text)).toBe(6);
    expect(count(all.text)).toBe(58);
    expect(all.text).toContain('[experimental]');
  });

  test.each([['-h'], ['--help']])('%s is help', (flag) => {
    expect(readCommand([flag], {}).type).toBe('help');
  });

  test('-print.config checks the configuration too', () => {
    expect(readCommand(['-print.config'], {}).type).toBe('printConfig');
    expect(exitCodeOf(thrownBy(['-print.config', '-memberlist.join=dns+a']))).toBe(1);
  });

  test('dev has its own flags', () => {
    expect(readCommand(['dev', '--nodes', '5'], {})).toEqual({
      type: 'dev',
      dev: { nodes: 5, httpPort: 4040, help: false },
    });
    expect(exitCodeOf(thrownBy(['dev', '--nodes=0']))).toBe(2);
    expect(exitCodeOf(thrownBy(['dev', '-memberlist.join=a:1']))).toBe(2);
  });
});

describe('options that cannot work', () => {
  test.each([
    ['-server.http-listen-address=:8080', 'has a port: give it as -server.http-listen-port'],
    ['-ring.instance-addr=10.0.0.1:80', 'has a port: give it as -ring.instance-port'],
    ['-ring.key=collectors/ring', '-ring.prefix is put before it: write "ring"'],
    ['-ring.heartbeat-timeout=5s', 'must be longer than -ring.heartbeat-period, which is 5s'],
  ])('are refused: %s', (flag, reason) => {
    expect(thrownBy([flag]).message).toContain(reason);
  });

  test('may be an observer’s, which sends no heartbeats', () => {
    const argv = ['-ring.mode=observer', '-ring.heartbeat-timeout=5s', '-ring.instance-addr=::1'];
    expect(readCommand(argv, {}).type).toBe('run');
  });
});

describe('DNS discovery prefixes', () => {
  test.each([
    ['-memberlist.bind-addr=dns+a:1'],
    ['-memberlist.advertise-addr=dnssrv+a'],
    ['-server.http-listen-address=dnssrvnoa+a'],
  ])('are refused in %s', (flag) => {
    const error = thrownBy([flag]);
    expect(error.message).toContain('only in -memberlist.join and -memberlist.rejoin-seed-nodes');
    expect(error.message).toContain(flag.split('=')[0]);
    expect(exitCodeOf(error)).toBe(1);
  });

  test.each([
    ['dns+name', 'missing port'],
    ['consul+name:1', 'unknown prefix'],
    ['dnssrv+', 'no name'],
    ['a:1, dns+b', 'missing port'],
  ])('in join must be well written: %j', (entry, problem) => {
    expect(thrownBy([`-memberlist.join=${entry}`]).message).toContain(problem);
  });
});

describe('doctor join', () => {
  test('takes addresses, and the flags of the node that cannot join', () => {
    const line = 'doctor join a:1 b:2,c:3 --json -memberlist.cluster-label=prod';
    const command = readCommand(line.split(' '), {});
    expect(command).toMatchObject({
      type: 'doctor',
      doctor: {
        entries: ['a:1', 'b:2', 'c:3'],
        json: true,
        config: { memberlist: { label: 'prod' } },
      },
    });
  });

  test('looks at the join entries of the node if no address is given', () => {
    const command = readCommand(['doctor', 'join', '-memberlist.join=a:1'], {});
    expect(command).toMatchObject({ doctor: { entries: ['a:1'], json: false } });
    expect(thrownBy(['doctor', 'join']).message).toContain('there is no address to join');
    expect(thrownBy(['doctor', 'cat']).message).toContain('cannot examine "cat"');
  });

  test('has help that fits a screen', () => {
    const command = readCommand(['doctor', 'join', '--help'], {});
    if (command.type !== 'help') throw new TypeError('there is no help');
    const lines = command.text.split('\n');
    expect(lines.length).toBeLessThanOrEqual(24);
    expect(Math.max(...lines.map((line) => line.length))).toBeLessThanOrEqual(80);
  });
});

test("the node's secret is hidden among its seeds", () => {
  const secret = '6f1d0c9a7b3e4d5f8a2c1b0e9d8f7a6b';
  const seeds = [`-memberlist.join=${secret}`, '-memberlist.join=seed:7946'];
  for (const command of [
    readCommand(seeds, { ML_CLUSTER_SECRET: secret }),
    readCommand([...seeds, `-secret.file=${yamlFile(secret)}`], {}),
    readCommand(['doctor', 'join', secret, 'seed:7946'], { ML_CLUSTER_SECRET: secret }),
  ]) {
    expect(JSON.stringify(command)).toContain('["********","seed:7946"]');
    expect(JSON.stringify(command)).not.toContain(secret);
  }
});
