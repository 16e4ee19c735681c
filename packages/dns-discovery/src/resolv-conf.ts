import { isIP } from 'node:net';

/** The settings of resolv.conf(5) that a lookup needs. */
export interface ResolvConf {
  /** Name servers, in the order of the file. */
  readonly servers: readonly string[];
  /** Domains to append to a name, without a dot at the end. */
  readonly search: readonly string[];
  /** A name with at least this many dots is looked up as it is, before the domains are appended. */
  readonly ndots: number;
  /** Timeout for an answer. */
  readonly timeoutMs: number;
  /** How often to ask each server. */
  readonly attempts: number;
}

/** The defaults of resolv.conf(5). */
const DEFAULT_RESOLV_CONF: ResolvConf = {
  servers: ['127.0.0.1', '::1'],
  search: [],
  ndots: 1,
  timeoutMs: 5000,
  attempts: 2,
};

const MAX_SERVERS = 8;
const MAX_SEARCH = 32;

/** Reads the text of a resolv.conf(5), and ignores what it does not know. The default search list is the host's domain. */
export function parseResolvConf(text: string, hostname = ''): ResolvConf {
  const servers: string[] = [];
  let search = domains([hostname.split('.').slice(1).join('.')]);
  let { ndots, timeoutMs, attempts } = DEFAULT_RESOLV_CONF;
  for (const line of text.split('\n')) {
    const [word = '', ...rest] = line
      .replace(/[#;].*/, '')
      .trim()
      .split(/\s+/);
    if (word === 'nameserver') servers.push(...rest.slice(0, 1).filter((ip) => isIP(ip) !== 0));
    if (word === 'domain') search = domains(rest.slice(0, 1));
    if (word === 'search') search = domains(rest);
    if (word !== 'options') continue;
    ndots = option(rest, 'ndots', 0, 15) ?? ndots;
    const seconds = option(rest, 'timeout', 1, 30);
    if (seconds !== undefined) timeoutMs = seconds * 1000;
    attempts = option(rest, 'attempts', 1, 5) ?? attempts;
  }
  return {
    servers: servers.length === 0 ? DEFAULT_RESOLV_CONF.servers : servers.slice(0, MAX_SERVERS),
    search,
    ndots,
    timeoutMs,
    attempts,
  };
}

/** The complete names to look up for a name, in order. */
export function candidateNames(name: string, conf: Pick<ResolvConf, 'search' | 'ndots'>): string[] {
  if (name.endsWith('.')) return [name.slice(0, -1)];
  const searched = conf.search.map((domain) => `${name}.${domain}`);
  const dots = name.split('.').length - 1;
  return dots >= conf.ndots ? [name, ...searched] : [...searched, name];
}

function domains(words: readonly string[]): readonly string[] {
  return words
    .map((word) => word.replace(/\.$/, ''))
    .filter((word) => word !== '')
    .slice(0, MAX_SEARCH);
}

function option(
  words: readonly string[],
  name: string,
  min: number,
  max: number,
): number | undefined {
  const word = words.findLast((each) => each.startsWith(`${name}:`));
  const value = word?.slice(name.length + 1) ?? '';
  return /^\d+$/.test(value) ? Math.min(Math.max(Number(value), min), max) : undefined;
}
