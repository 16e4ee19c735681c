import {
  type Answer,
  a,
  aaaa,
  cname,
  type Question,
  RCODE,
  srv,
  TYPE,
} from '../../../packages/dns-discovery/test/support/dns-server.ts';

type Server = (question: Question) => Answer | undefined;

/** The name servers and files of a machine. */
export interface Condition {
  /** In the order of resolv.conf. Nothing listens for `down`. */
  readonly servers: readonly (Server | 'down')[];
  /** Default `web.shop.test`. */
  readonly name?: string;
  /** Further lines of these files. */
  readonly resolvConf?: string;
  readonly hosts?: string;
  /** Of nsswitch.conf. Default `files dns`. */
  readonly modules?: string;
  /** How many addresses `dns+` and `dnssrv+` find, or what their errors say. Default 2. */
  readonly outcome?: number | RegExp;
}

const zone: Server = ({ name, type }) => {
  if (name !== 'web.shop.test') return { rcode: RCODE.NXDOMAIN };
  const records = [
    a(name, '127.0.0.5'),
    aaaa(name, [0, 0, 0, 0, 0, 0, 0, 1]),
    srv(name, name, 7946),
  ];
  return { records: records.filter((record) => record.type === type) };
};
const silent: Server = () => undefined;
const refusing: Server = () => ({ rcode: RCODE.REFUSED });
const failing: Server = () => ({ rcode: RCODE.SERVFAIL });
const ignorant: Server = () => ({ rcode: RCODE.NXDOMAIN });
const truncating: Server = (question) => ({ ...zone(question), truncate: true });
const aliasing: Server = (question) => {
  const { records = [] } = zone({ ...question, name: 'web.shop.test' }) ?? {};
  return question.name === 'alias.test'
    ? { records: [cname('alias.test', 'web.shop.test'), ...records] }
    : zone(question);
};
const forType =
  (type: number, odd: Server): Server =>
  (question) =>
    (question.type === type ? odd : zone)(question);
/** Treats the zone `odd.test` in another way. */
export const forOddZone =
  (odd: Server): Server =>
  (question) =>
    (question.name.endsWith('.odd.test') ? odd : zone)(question);

const SEARCH = { name: 'web', resolvConf: 'search odd.test shop.test' };

export const CONDITIONS: Readonly<Record<string, Condition>> = {
  'one server': { servers: [zone] },
  'the first refuses': { servers: [refusing, zone] },
  'the first fails': { servers: [failing, zone] },
  'the first is silent': { servers: [silent, zone] },
  'the first is down': { servers: ['down', zone] },
  'the first does not implement it': { servers: [() => ({ rcode: RCODE.NOTIMP }), zone] },
  'the first does not recurse': { servers: [() => ({ isReferral: true }), zone] },
  'the first knows no such name': { servers: [ignorant, zone], outcome: 0 },
  'the first fails for A alone': { servers: [forType(TYPE.A, failing), zone] },
  'the second is silent': { servers: [zone, silent] },
  'only the third answers': { servers: [refusing, failing, zone] },
  'none answers': { servers: [refusing, failing], outcome: /\.1 refuses.*\.2 answers SERVFAIL/ },
  'the only one is silent': { servers: [silent], outcome: /does not answer/ },
  'the only one is down': { servers: ['down'], outcome: /cannot be reached/ },
  'AAAA fails': { servers: [forType(TYPE.AAAA, failing)], outcome: 1 },
  'AAAA is dropped': { servers: [forType(TYPE.AAAA, silent)], outcome: 1 },
  'AAAA gets NXDOMAIN': { servers: [forType(TYPE.AAAA, ignorant)], outcome: 1 },
  'the second truncates': { servers: [refusing, truncating] },
  'an alias': { servers: [aliasing], name: 'alias.test' },
  'search domains': { servers: [refusing, zone], ...SEARCH },
  'a search domain fails': { servers: [forOddZone(failing)], ...SEARCH },
  'a search domain is silent': { servers: [forOddZone(silent)], ...SEARCH },
  'a search domain has no data': { servers: [forOddZone(() => ({}))], ...SEARCH },
  'an absolute name': { servers: [zone], ...SEARCH, name: 'web.', outcome: 0 },
  'ndots:5': {
    servers: [zone],
    name: 'web.shop',
    resolvConf: 'search odd.test test\noptions ndots:5',
  },
  'a domain line': { servers: [zone], name: 'WEB', resolvConf: 'domain shop.test.\r' },
  'the hosts file': {
    servers: [zone],
    hosts: '127.0.0.9 other Web.shop.test # pinned',
    outcome: 1,
  },
  'DNS before the hosts file': {
    servers: [zone],
    hosts: '127.0.0.9 web.shop.test',
    modules: 'dns files',
  },
  'another module': { servers: [refusing, zone], modules: 'files absent dns' },
};
