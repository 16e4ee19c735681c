import { execPath } from 'node:process';

import { afterAll, beforeAll, describe, expect, test } from 'vitest';

import type { Diagnosis } from '../../apps/server/src/doctor/diagnosis.ts';
import { BUILD_LIMIT_MS, goBinary, serverMain } from '../harness/build.ts';
import { Certificates } from '../harness/certificates.ts';
import { eventually } from '../harness/eventually.ts';
import { type Flags, flagArguments, ManagedProcess } from '../harness/managed-process.ts';
import { Namespace } from '../harness/netns.ts';
import { TsNode } from '../harness/ts-node.ts';
import { Host } from './hashicorp/host.ts';

const LIMIT_MS = 90_000;
const PROD: Flags = { 'memberlist.cluster-label': 'prod' };
const AES_KEY = btoa('0123456789abcdef');
/** Gossip ports. The HTTP port of a node is 3000 below. */
const PORTS = { seed: 7946, bare: 7950, tls: 7951, island: 7952, dropped: 7953, closed: 7954 };

const cleanup = new AsyncDisposableStack();
let namespace: Namespace;
let certificates: Certificates;
let island: TsNode;
let seedNode: TsNode;
let nextPort = 7960;

const at = (port: number): string => `${namespace.address}:${port}`;
const urlOf = (gossipPort: number): string => `http://${at(gossipPort - 3000)}`;

async function start(name: string, gossipPort: number, flags: Flags): Promise<TsNode> {
  const ports = { gossipPort, httpPort: gossipPort - 3000 };
  return cleanup.use(await TsNode.start({ name, namespace, ...ports, flags }));
}

beforeAll(async () => {
  await serverMain();
  await goBinary('hashicorp');
  namespace = cleanup.use(await Namespace.create());
  certificates = cleanup.use(await Certificates.create([namespace.address]));
  const records = [namespace.address, '127.0.0.9'].map((ip) => `--host-record=stale.test,${ip}`);
  const args = [
    '--no-daemon',
    '--conf-file=/dev/null',
    '--no-resolv',
    '--no-hosts',
    '--local=/#/',
    ...records,
  ];
  const dns = cleanup.use(
    await ManagedProcess.start({ name: 'dns', command: 'dnsmasq', args, namespace }),
  );
  await dns.line(/started/);
  await namespace.exec(
    'nft',
    `add table inet t; add chain inet t c { type filter hook input priority 0; }; add rule inet t c tcp dport ${PORTS.dropped} drop`,
  );
  [island, seedNode] = await Promise.all([
    start('island', PORTS.island, PROD),
    start('seed', PORTS.seed, PROD),
    start('bare', PORTS.bare, {}),
    start('tls', PORTS.tls, { ...PROD, ...certificates.flags('member') }),
  ]);
}, BUILD_LIMIT_MS);

afterAll(async () => {
  await cleanup[Symbol.asyncDispose]();
});

async function doctor(...argv: readonly string[]): Promise<string> {
  const args = [await serverMain(), 'doctor', ...argv, '--json'];
  await using run = await ManagedProcess.start({
    name: 'doctor',
    command: execPath,
    args,
    namespace,
  });
  const { code } = await run.endWithin(LIMIT_MS);
  const { problem }: Diagnosis = JSON.parse(
    run.lines('stdout').join('\n') || JSON.stringify(run.tail()),
  );
  expect(code, run.tail()).toBe(problem === undefined ? 0 : 1);
  return problem === undefined ? 'well' : `${problem.cause}. ${problem.fix}`;
}

function join(entries: readonly string[], flags: Flags = {}): Promise<string> {
  const own = { 'memberlist.bind-addr': namespace.address, 'memberlist.bind-port': nextPort++ };
  return doctor('join', ...entries, ...flagArguments({ ...PROD, ...own, ...flags }));
}

async function joinHashicorp(label: string, keys: readonly string[]): Promise<string> {
  await using host = await Host.start('go', namespace);
  const port = nextPort++;
  await host.run('add', { name: 'go', port, join: [], keys, label });
  return await join([`127.0.0.1:${port}`]);
}

function compare(...gossipPorts: readonly number[]): Promise<string> {
  return doctor('cluster', `--url=${urlOf(PORTS.seed)}`, ...gossipPorts.map(urlOf));
}

describe('doctor names the cause', () => {
  const seed = (): string[] => [at(PORTS.seed)];
  test.each<[string, () => Promise<string>, RegExp]>([
    ['nothing, to join', () => join(seed()), /^well$/],
    ['nothing, in the cluster', () => compare(), /^well$/],
    ['no process', () => join(['127.0.0.9:7946']), /nobody listens/],
    ['a wrong port', () => join([at(PORTS.closed)]), /Join .*:7946/],
    ['the HTTP port', () => join([at(PORTS.seed - 3000)]), /is an HTTP port/],
    ['a URL', () => join([urlOf(PORTS.seed)]), /is a URL/],
    ['a firewall', () => join([at(PORTS.dropped)]), /does not answer at all.*firewalls/],
    [
      'another label',
      () => join(seed(), { 'memberlist.cluster-label': 'test' }),
      /another cluster label/,
    ],
    ["HashiCorp's network", () => joinHashicorp('', []), /HashiCorp's network \(UDP/],
    ["HashiCorp's network with our label", () => joinHashicorp('prod', []), /\(UDP/],
    ["HashiCorp's network with a key", () => joinHashicorp('', [AES_KEY]), /\(UDP/],
    ["HashiCorp's network with both", () => joinHashicorp('prod', [AES_KEY]), /\(UDP/],
    ['no label there', () => join([at(PORTS.bare)]), /has no cluster label/],
    ['TLS only there', () => join([at(PORTS.tls)]), /wants TLS/],
    ['TLS only here', () => join(seed(), certificates.flags('member')), /this node uses TLS/],
    [
      'a certificate for another name',
      () =>
        join([at(PORTS.tls)], {
          ...certificates.flags('member'),
          'memberlist.tls-server-name': 'other.test',
        }),
      /certificate .* is for another name/,
    ],
    [
      'a wrong advertised port',
      () =>
        join(seed(), {
          'memberlist.advertise-addr': namespace.address,
          'memberlist.advertise-port': PORTS.closed,
        }),
      /cannot reach this node/,
    ],
    [
      'a name that is taken',
      () =>
        join(seed(), { 'memberlist.nodename': 'seed', 'memberlist.randomize-node-name': false }),
      /has the name of this node/,
    ],
    [
      'a headless Service without ready pods',
      () => join(['dns+headless.test:7946']),
      /publishNotReadyAddresses/,
    ],
    ['a stale DNS record', () => join(['dns+stale.test:7946']), /still leads to 127\.0\.0\.9/],
    ['seeds of two clusters', () => join([...seed(), at(PORTS.island)]), /separate clusters/],
    ['a split cluster', () => compare(PORTS.island), /seed and island are in separate clusters/],
    ['a node that is not there', () => compare(PORTS.closed), /no answer from/],
  ])('%s', async (_fault, examine, cause) => {
    expect(await examine()).toMatch(cause);
  });

  test('a paused seed', async () => {
    island.process.pause();
    expect(await join([at(PORTS.island)])).toMatch(/sends nothing/);
  });

  test.each<[string, Flags, RegExp]>([
    ['another replication factor', { 'ring.replication-factor': 2 }, /replication-factor is/],
    ['another ring prefix', { 'ring.prefix': 'other/' }, /-ring\.prefix/],
    ['a shared address', { 'ring.instance-port': PORTS.seed - 3000 }, /share an address/],
  ])('%s', async (_fault, flags, cause) => {
    const port = nextPort++;
    const node = await start(`node-${port}`, port, {
      ...PROD,
      'memberlist.join': seed(),
      ...flags,
    });
    const what = 'the doctor finds it';
    await eventually(async () => expect(await compare(port)).toMatch(cause), {
      what,
      withinMs: 60_000,
    });
    await node.process.stop();
  });

  test('a member that has crashed', async () => {
    const node = await start('crashing', nextPort++, { ...PROD, 'memberlist.join': seed() });
    const isKnown = async () =>
      expect(await seedNode.http.text('/api/v1/instances')).toContain('crashing');
    await eventually(isKnown, { what: 'the seed has its instance', withinMs: 60_000 });
    await node.process.kill();
    const named = async () => expect(await compare()).toMatch(/crashing is (suspected|gone)/);
    await eventually(named, { what: 'the doctor finds it', withinMs: 60_000 });
  });
});
