// The matrix: ordinary set-ups as rows, the ways to start a member as columns, and the result that each cell must have.

export const COLUMNS = ['joinMemberlist', 'joinKv', 'joinRing', 'joinCluster', 'sidecar'] as const;
export type Column = (typeof COLUMNS)[number];

/** The addresses exist only in a cell's own network namespace. */
export const MACHINE = { name: 'laptop', ipv4: '10.78.0.1', ipv6: 'fd78::1' } as const;
export const FORWARDED_PORT = 17_946;
export const containerIp = (index: number): string => `10.78.0.${11 + index}`;

export interface SetUp {
  /** `machine` has one IPv4 interface, `offline` only loopback. Each of the `containers` has a namespace and an IP. */
  readonly network: 'machine' | 'offline' | 'ipv6' | 'containers';
  readonly join: readonly string[];
  readonly host?: string;
  /** That of the first member. The others take the next ones. Default: the default ports. */
  readonly port?: number;
  readonly advertise?: string;
  /** The option of which each member has a value of its own, so that the first refuses the later ones. */
  readonly differing?: 'secret' | 'label';
  /** Which members the name `app` lists, and whether the server for other domains answers SERVFAIL. */
  readonly dns?: {
    readonly search: readonly string[];
    readonly lists: 'running' | 'ready';
    readonly upstreamFails?: true;
  };
  readonly launcher?: 'node:cluster' | 'node --watch';
  /** How many seconds the first member waits before it answers, in the order of {@link COLUMNS}. */
  readonly waitS: readonly number[];
  /** What a member that is never ready must name as the reason. With `advertise` or `differing`, those are the later ones. */
  readonly names?: RegExp;
  /** The warnings that fit this set-up. */
  readonly warns?: RegExp;
}

const NEVER = Infinity;
const AT_ONCE = { waitS: [0, 0, 0, 0, 0] };
/** Members may be about to dial a seed that lists only itself. */
const AS_SOLE_SEED = { waitS: [1.5, 1.5, 1.5, 0, 1.5] };
/** The warnings name the wait, and the seeds that have not started yet. */
const AFTER_GRACE = {
  waitS: [15, 15, 15, 15, 15],
  warns: /still no other members|cannot join.*nobody listens|some addresses/,
};
const UNLISTED = {
  waitS: [NEVER, NEVER, NEVER, NEVER, NEVER],
  names: /publishNotReadyAddresses/,
  warns: /dns|no member|cannot join|attempt to join|wait for the join/,
};

const { name, ipv4, ipv6 } = MACHINE;
const ports = (host: string): readonly string[] =>
  [7946, 7947, 7948].map((port) => `${host}:${port}`);
const machine = { network: 'machine' } as const;
const loopback = { ...machine, host: '127.0.0.1' };
const forwarded = [`${ipv4}:${FORWARDED_PORT}`];
const pods = { network: 'containers', join: ['dns+app:7946'] } as const;
const search = ['shop.svc.cluster.local', 'svc.cluster.local', 'cluster.local'];
const service = { ...pods, dns: { search, lists: 'running' }, ...AFTER_GRACE } as const;

export const SET_UPS: Readonly<Record<string, SetUp>> = {
  localhost: { ...machine, join: ['localhost:7946'], ...AS_SOLE_SEED },
  'ports of their own': { ...loopback, port: 9000, join: ['127.0.0.1:9000'], ...AS_SOLE_SEED },
  'localhost, with host': { ...loopback, join: ports('localhost'), ...AT_ONCE },
  loopback: { ...machine, join: ports('127.0.0.1'), ...AT_ONCE },
  'loopback, with host': { ...loopback, join: ports('127.0.0.1'), ...AT_ONCE },
  'own IP': { ...machine, join: ports(ipv4), ...AT_ONCE },
  'own IP, with host': { ...machine, host: ipv4, join: ports(ipv4), ...AT_ONCE },
  'own IP as the sole seed': { ...machine, join: [ipv4], ...AFTER_GRACE },
  'host name': { ...machine, join: ports(name), ...AFTER_GRACE },
  'host name, with host': { ...machine, host: ipv4, join: ports(name), ...AFTER_GRACE },
  // A cluster need not be among its seeds, so another port of its own IP proves that it is alone.
  'forwarded port': { ...machine, join: forwarded, ...AFTER_GRACE, waitS: [15, 15, 15, 0, 15] },
  'forwarded port, with host': { ...loopback, join: forwarded, ...AFTER_GRACE },
  'no network': { network: 'offline', join: ports('localhost'), ...AT_ONCE },
  'IPv6 only': { network: 'ipv6', join: ports(`[${ipv6}]`), ...AT_ONCE },
  'Docker DNS': { ...pods, join: ['app'], dns: { search: [], lists: 'running' }, ...AFTER_GRACE },
  'Service with unready pods': service,
  'Service of ready pods': {
    ...pods,
    dns: { search, lists: 'ready' },
    ...UNLISTED,
  },
  'Service of ready pods, SERVFAIL upstream': {
    ...pods,
    dns: { search, lists: 'ready', upstreamFails: true },
    ...UNLISTED,
  },
  'copied advertised address': {
    network: 'containers',
    join: [containerIp(0)],
    advertise: containerIp(0),
    waitS: AFTER_GRACE.waitS,
    names: /m0\S* answers there/,
    warns: /./,
  },
  'wrong secret': { ...service, differing: 'secret', names: /refuses.*another secret/, warns: /./ },
  'wrong label': { ...service, differing: 'label', names: /refuses.*another label/, warns: /./ },
  // No member runs on the machine itself, so its forwarded port cuts each connection.
  'proxy without a backend': {
    ...service,
    join: [...service.join, ...forwarded],
    warns: /still no other members|cannot join/,
  },
  'node:cluster': { ...machine, join: ports('localhost'), launcher: 'node:cluster', ...AT_ONCE },
  'node --watch': { ...loopback, join: ports('127.0.0.1'), launcher: 'node --watch', ...AT_ONCE },
};

/** Whether the members of a set-up can join each other. */
export const formsCluster = ({ advertise, differing }: SetUp): boolean => !(advertise || differing);

/** Whether the members after the first must not stay ready. A memberlist has no data to lose, and ignores a refusal. */
export const holdsLaterMembers = ({ advertise, differing }: SetUp, column: Column): boolean =>
  advertise !== undefined || (differing !== undefined && column !== 'joinMemberlist');

export const CELLS: readonly { title: string; row: string; setUp: SetUp; column: Column }[] =
  Object.entries(SET_UPS).flatMap(([row, setUp]) =>
    COLUMNS.map((column) => ({ title: `${row} / ${column}`, row, setUp, column })),
  );
