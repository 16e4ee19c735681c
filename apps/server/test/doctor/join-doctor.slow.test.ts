import { DnsProvider } from '@ml/dns-discovery';
import { createMemberlist, gossipPresets } from '@ml/gossip';
import { DialError, type Transport } from '@ml/transport';
import { formatAddress, parseIp } from '@ml/transport/internal';
import { describe, expect, test } from 'vitest';
import type { Diagnosis } from '../../src/doctor/diagnosis.ts';
import { DialBack } from '../../src/doctor/dial-back.ts';
import { JoinDoctor } from '../../src/doctor/join-doctor.ts';
import type { Probe } from '../../src/doctor/service.ts';
import { SimCluster } from '../support/cluster.ts';

const HTTP = new TextEncoder().encode('HTTP/1.1 400 Bad Request\r\n\r\n');
const TLS_ALERT = Uint8Array.of(0x15, 3, 1, 0, 2, 2, 70);
const PLAIN_GOSSIP = Uint8Array.of(6, 0x83);
const SSH = new TextEncoder().encode('SSH-2.0-OpenSSH_9.2\r\n');

/** A port that is no member: what it answers to a gossip stream, and to each greeting by its first byte. */
interface Stranger {
  readonly answer?: Uint8Array;
  readonly probes?: Readonly<Record<number, Uint8Array>>;
  /** Takes the connection and sends nothing. */
  readonly mute?: boolean;
}

/** What the operator did wrong. */
interface Mistake {
  readonly entries: readonly string[];
  readonly label?: string;
  readonly name?: string;
  readonly tls?: boolean;
  readonly hasProduct?: boolean;
  /** What is at 10.0.0.8:80. */
  readonly stranger?: Stranger;
  readonly clockSkewMs?: number;
  /** How far the clock of a third member is ahead. Without it there is none. */
  readonly skewedMember?: number;
  readonly dialError?: DialError;
  /** The IP that the doctor's node advertises. Default: its own. */
  readonly advertised?: string;
  readonly arrange?: (cluster: SimCluster) => void;
}

/** Two members with the label `prod`, and a doctor at 10.0.0.9 that has it too. */
async function diagnose(mistake: Mistake): Promise<Diagnosis> {
  await using cluster = new SimCluster();
  const config = { memberlist: { label: 'prod' } };
  for (const name of ['a', 'b']) cluster.add(name, { config });
  if (mistake.skewedMember !== undefined)
    cluster.add('late', { config, clockSkewMs: mistake.skewedMember });
  await cluster.start();
  const { network, zone, runtime } = cluster;
  const { stranger = {}, label = 'prod', tls = false, entries } = mistake;
  await network.transport({ host: '10.0.0.8', port: 80 }).listen({
    onPacket: () => {},
    onStream: (stream) => {
      if (stranger.mute) return;
      const answered = stranger.answer ? stream.write(stranger.answer) : Promise.resolve();
      void answered.then(() => stream[Symbol.asyncDispose]());
    },
  });
  mistake.arrange?.(cluster);
  const node = runtime.node('doctor', { clockSkewMs: mistake.clockSkewMs ?? 0 });
  const own = network.transport({ host: '10.0.0.9', port: 7946 });
  const { advertised, dialError } = mistake;
  const transport = advertised === undefined ? own : advertising(own, advertised);
  const probe: Probe = async (to, [first = 0]) =>
    (formatAddress(to) === '10.0.0.8:80' && stranger.probes?.[first]) || new Uint8Array(0);
  const doctor = new JoinDoctor({
    runtime: node,
    transport: dialError ? failing(transport, dialError) : transport,
    names: new DnsProvider({ resolver: zone, runtime: node }),
    probe,
    name: mistake.name,
    label,
    tls,
    hasProduct: mistake.hasProduct,
    defaultPort: 7946,
    dialBack: await DialBack.open(transport, node),
  });
  return await cluster.during(doctor.examine(entries));
}

function failing(
  { advertised }: Transport,
  error: DialError,
): Pick<Transport, 'dial' | 'advertised'> {
  return { advertised, dial: () => Promise.reject(error) };
}

function advertising(transport: Transport, host: string): Transport {
  return {
    advertised: { host, port: 7946 },
    advertisedIp: parseIp(host) ?? transport.advertisedIp,
    maxPacketBytes: transport.maxPacketBytes,
    listen: (handler) => transport.listen(handler),
    sendPacket: (to, bytes) => transport.sendPacket(to, bytes),
    dial: (to, options) => transport.dial(to, options),
    [Symbol.asyncDispose]: () => transport[Symbol.asyncDispose](),
  };
}

const stranger = '10.0.0.8:80';
const tlsFailure = new DialError('tls', 'the certificate has expired; renew it (CERT_HAS_EXPIRED)');

/** Puts a member without a label at 10.0.0.8:7946. */
function unlabelled({ network, runtime }: SimCluster): void {
  void createMemberlist({
    name: 'bare',
    config: gossipPresets.lan,
    runtime: runtime.node('bare'),
    transport: network.transport({ host: '10.0.0.8', port: 7946 }),
    resolveHost: async () => [],
  });
}

/** A mistake, the type of the cause, and words that the answer must have. */
const mistakes: readonly (readonly [name: string, type: string, words: RegExp, Mistake])[] = [
  ['a URL as address', 'url', /without http/, { entries: ['http://10.0.0.1:4040'] }],
  [
    'another label at most seeds, behind one that is down',
    'other-label',
    /label/,
    { entries: ['10.0.0.7:7946', '10.0.0.1:7946', '10.0.0.2:7946'], label: 'staging' },
  ],
  ['a port that is none', 'address', /99999/, { entries: ['10.0.0.1:99999'] }],
  ['a name that does not exist', 'dns', /nowhere\.test/, { entries: ['nowhere.test:7946'] }],
  ['an SRV name that does not exist', 'dns', /nowhere\.test/, { entries: ['dnssrv+nowhere.test'] }],
  [
    'DNS that fails',
    'dns',
    /members\.test/,
    { entries: ['dnssrv+members.test'], arrange: ({ zone }) => zone.fail('*', 'servfail') },
  ],
  [
    'a port where nobody listens',
    'wrong-port',
    /Join 10\.0\.0\.1:7946/,
    { entries: ['10.0.0.1:7947'] },
  ],
  [
    'a closed port on the machine of this node',
    'refused',
    /nobody listens/,
    { entries: ['10.0.0.1:7947'], advertised: '10.0.0.1' },
  ],
  ['a host without a member', 'refused', /nobody listens/, { entries: ['10.0.0.8:7946'] }],
  [
    'a host that is down, or a firewall',
    'timeout',
    /firewall/,
    {
      entries: ['10.0.0.1'],
      arrange: ({ network }) => void network.partition(['10.0.0.9'], ['10.0.0.1']),
    },
  ],
  [
    'an HTTP port that answers',
    'http',
    /HTTP port/,
    { entries: [stranger], stranger: { answer: HTTP } },
  ],
  [
    'an HTTP port that waits for a whole line',
    'http',
    /HTTP port/,
    { entries: [stranger], stranger: { mute: true, probes: { 71: HTTP } } },
  ],
  [
    'TLS there only',
    'tls-there',
    /tls-enabled/,
    { entries: [stranger], stranger: { answer: TLS_ALERT } },
  ],
  [
    'TLS there only, at a member that hangs up',
    'tls-there',
    /tls-enabled/,
    { entries: [stranger], stranger: { probes: { 22: TLS_ALERT } } },
  ],
  [
    'TLS here only',
    'tls-here',
    /on all members or on none/,
    { entries: ['10.0.0.1'], tls: true, dialError: tlsFailure },
  ],
  [
    'a certificate that has expired',
    'tls',
    /has expired\nRenew it\.$/,
    {
      entries: [stranger],
      tls: true,
      dialError: tlsFailure,
      stranger: { probes: { 22: TLS_ALERT } },
    },
  ],
  [
    'a memberlist of another program',
    'plain-gossip',
    /Consul/,
    { entries: [stranger], stranger: { probes: { 6: PLAIN_GOSSIP } } },
  ],
  [
    'an SSH port',
    'foreign',
    /another protocol/,
    { entries: [stranger], stranger: { answer: SSH } },
  ],
  [
    'a port that sends nothing',
    'mute',
    /sends nothing/,
    { entries: [stranger], stranger: { mute: true } },
  ],
  ['another label', 'other-label', /cluster-label/, { entries: ['10.0.0.1'], label: 'test' }],
  ['no label', 'other-label', /cluster-label/, { entries: ['10.0.0.1'], label: '' }],
  [
    'a label that only this node has',
    'other-label',
    /Remove/,
    { entries: ['10.0.0.8:7946'], arrange: unlabelled },
  ],
  [
    'another label, or a certificate that members refuse',
    'other-label',
    /tls-ca-path/,
    { entries: ['10.0.0.1'], label: 'test', tls: true, stranger: {} },
  ],
  [
    'a name that another member has',
    'name-taken',
    /nodename/,
    { entries: ['10.0.0.1'], name: 'b' },
  ],
  [
    'a loopback address that it advertises',
    'not-dialled-back',
    /127\.0\.0\.1/,
    { entries: ['10.0.0.1'], advertised: '127.0.0.1' },
  ],
  ['brackets around IPv4', 'address', /IPv6/, { entries: ['[10.0.0.1]:7946'] }],
  [
    'a host without a route',
    'unreachable',
    /routes/,
    { entries: ['10.0.0.1'], dialError: new DialError('unreachable', 'no route') },
  ],
  [
    'an HTTPS port',
    'http',
    /HTTP port/,
    { entries: [stranger], stranger: { answer: TLS_ALERT, probes: { 71: HTTP } } },
  ],
  ['a missing host', 'address', /host is empty/, { entries: [':7946'] }],
  ['a port as a word', 'address', /"gossip" is not a port/, { entries: ['10.0.0.1:gossip'] }],
  ['a discovery prefix without a port', 'dns', /missing port/, { entries: ['dns+members.test'] }],
  [
    'a discovery prefix that does not exist',
    'dns',
    /unknown prefix/,
    { entries: ['srv+members.test'] },
  ],
  [
    'a firewall that lets packets out but not in',
    'timeout',
    /firewall/,
    {
      entries: ['10.0.0.1'],
      arrange: ({ network }) => void network.block(['10.0.0.1'], ['10.0.0.9']),
    },
  ],
  [
    'a wrong address beside a good one',
    'http',
    /HTTP port/,
    { entries: ['10.0.0.1', stranger], stranger: { answer: HTTP } },
  ],
  [
    'one member of three whose clock is an hour ahead',
    'clock',
    /clock of late is 60 min ahead/,
    { entries: ['10.0.0.1'], skewedMember: 3_600_000 },
  ],
  [
    'a member beyond the seed that cannot be reached',
    'member-unreachable',
    /cannot be reached at the address that it advertises/,
    {
      entries: ['10.0.0.1'],
      arrange: ({ network }) => void network.block(['10.0.0.9'], ['10.0.0.2']),
    },
  ],
  ['only its own address', 'itself', /this node itself/, { entries: ['10.0.0.9'] }],
  [
    'an address that members cannot reach',
    'not-dialled-back',
    /advertise-addr/,
    { entries: ['10.0.0.1'], advertised: '192.0.2.7' },
  ],
  [
    'a clock an hour behind',
    'clock',
    /60 min behind/,
    { entries: ['10.0.0.1'], clockSkewMs: -3_600_000 },
  ],
  [
    'a clock an hour ahead',
    'clock',
    /60 min ahead/,
    { entries: ['10.0.0.1'], clockSkewMs: 3_600_000 },
  ],
  [
    'stale DNS',
    'stale-dns',
    /10\.0\.0\.8:7946/,
    {
      entries: ['dnssrv+members.test'],
      arrange: (cluster) => cluster.list('10.0.0.1', '10.0.0.8'),
    },
  ],
];

describe('the join doctor', () => {
  test.each(mistakes)('finds %s', async (_name, type, words, mistake) => {
    const { problem } = await diagnose(mistake);
    expect(problem?.type).toBe(type);
    expect(`${problem?.cause}\n${problem?.fix}`).toMatch(words);
  });

  test('finds nothing where all is well, and leaves the members as they are', async () => {
    const { problem, checks } = await diagnose({ entries: ['dnssrv+members.test', '10.0.0.1'] });
    expect(problem).toBeUndefined();
    expect(checks.map(({ what, result }) => [what, result])).toEqual([
      ['10.0.0.1:7946', 'ok'],
      ['10.0.0.2:7946', 'ok'],
      ['10.0.0.1:7946', 'ok'],
      ['dial back', 'ok'],
      ['clocks', 'ok'],
    ]);
    expect(checks[0]?.detail).toBe('a member; it knows 2 that are alive');
  });
});

test('beside a Grafana product, no advice on TLS offers a secret', async () => {
  const mistakes = [
    { entries: ['10.0.0.8:80'], stranger: { answer: TLS_ALERT } },
    { entries: ['10.0.0.1'], label: 'other', tls: true },
  ];
  for (const mistake of mistakes) {
    expect((await diagnose(mistake)).problem?.fix).toContain('secret');
    expect((await diagnose({ ...mistake, hasProduct: true })).problem?.fix).not.toContain('secret');
  }
});
