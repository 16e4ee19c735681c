import { promises as dns } from 'node:dns';
import { readFile } from 'node:fs/promises';
import { isIP } from 'node:net';
import {
  errorCode,
  errorMessage,
  onAbort,
  type Random,
  untilAborted,
  warnUnknownOptions,
} from '@ml/runtime';
import { DnsQueryError } from './errors.ts';
import {
  candidateNames,
  DEFAULT_RESOLV_CONF,
  parseResolvConf,
  type ResolvConf,
} from './resolv-conf.ts';
import type { Resolver, SrvRecord } from './resolver.ts';
import { orderSrv } from './srv-order.ts';

/** Options of {@link nodeResolver}. */
export interface NodeResolverOptions {
  /** For the order of SRV records with the same priority. */
  readonly random: Random;
  /**
   * Name servers to ask, as `ip`, `ip:port` or `[ipv6]:port`. Default: the resolver of the system for addresses, which also
   * reads the hosts file, and the servers of resolv.conf for SRV records.
   */
  readonly servers?: readonly string[] | undefined;
  /** Read for each lookup. Default `/etc/resolv.conf`. */
  readonly resolvConfPath?: string | undefined;
  /** Timeout for the answer of a server. Default: the one in resolv.conf, or else 5000. */
  readonly timeoutMs?: number | undefined;
  /** How often to ask each server. Default: the number in resolv.conf, or else 2. */
  readonly attempts?: number | undefined;
}

/** A {@link Resolver} that queries DNS as the system's resolver does. D-8 D-12 D-13 D-29 */
export function nodeResolver(options: NodeResolverOptions): Resolver {
  warnUnknownOptions('nodeResolver', options, {
    random: true,
    servers: true,
    resolvConfPath: true,
    timeoutMs: true,
    attempts: true,
  });
  const conf = () => readConf(options);
  return {
    hasSearchList: true,
    async lookupAddresses(host, { signal } = {}) {
      signal?.throwIfAborted();
      const literal = host.replace(/^\[(.*)\]$/, '$1');
      if (isIP(literal) !== 0) return [literal];
      if (options.servers === undefined) return await systemLookup(host, signal);
      const answers = await queryEach(host, await conf(), signal, addressQuery);
      return [...new Set(answers)];
    },
    async lookupSrv(name, { signal } = {}) {
      signal?.throwIfAborted();
      const records = await queryEach(name, await conf(), signal, srvQuery);
      return orderSrv(records, options.random);
    },
  };
}

type Query<T> = (resolver: dns.Resolver, name: string) => Promise<readonly T[]>;

const srvQuery: Query<SrvRecord> = async (resolver, name) =>
  (await foundOrEmpty(resolver.resolveSrv(name))).map((record) => ({
    target: record.name.replace(/\.$/, ''),
    port: record.port,
    priority: record.priority,
    weight: record.weight,
  }));

/** IPv4 comes first. If one of the two queries fails, the lookup fails, because half of the members would be missing. */
const addressQuery: Query<string> = async (resolver, name) =>
  (
    await Promise.all([
      foundOrEmpty(resolver.resolve4(name)),
      foundOrEmpty(resolver.resolve6(name)),
    ])
  ).flat();

/** Returns the records of the first complete name that has some. Throws only if none has any and a query failed. D-28 */
async function queryEach<T>(
  name: string,
  conf: ResolvConf,
  signal: AbortSignal | undefined,
  query: Query<T>,
): Promise<readonly T[]> {
  let failure: unknown;
  for (const candidate of candidateNames(name, conf)) {
    const resolver = new dns.Resolver({ timeout: conf.timeoutMs, tries: conf.attempts });
    resolver.setServers([...conf.servers]);
    using _link = onAbort(signal, () => resolver.cancel());
    try {
      const records = await untilAborted(query(resolver, candidate), signal, 'a DNS query');
      if (records.length > 0) return records;
    } catch (error) {
      signal?.throwIfAborted();
      failure ??= error;
    }
  }
  if (failure !== undefined) throw queryError(name, failure);
  return [];
}

async function systemLookup(
  host: string,
  signal: AbortSignal | undefined,
): Promise<readonly string[]> {
  try {
    // The C library finds no name with a dot at the end in the hosts file. Go does.
    const listed = host.endsWith('.') ? await inHostsFile(host.slice(0, -1)) : [];
    if (listed.length > 0) return listed;
    const lookup = dns.lookup(host, { all: true, verbatim: true });
    const found = await untilAborted(foundOrEmpty(lookup), signal, 'a DNS query');
    return [...new Set(found.map(({ address }) => address))];
  } catch (error) {
    signal?.throwIfAborted();
    throw queryError(host, error);
  }
}

/** The addresses of a name in hosts(5). None if the file cannot be read. */
async function inHostsFile(name: string): Promise<readonly string[]> {
  const text = await readFile('/etc/hosts', 'utf8').catch((_unreadable) => '');
  const ips = text.split('\n').flatMap((line) => {
    const [ip = '', ...names] = line.replace(/#.*/, '').trim().toLowerCase().split(/\s+/);
    return isIP(ip) !== 0 && names.includes(name.toLowerCase()) ? [ip] : [];
  });
  return [...new Set(ips)];
}

async function foundOrEmpty<T>(answer: Promise<readonly T[]>): Promise<readonly T[]> {
  try {
    return await answer;
  } catch (error) {
    if (isNotFound(error)) return [];
    throw error;
  }
}

function isNotFound(error: unknown): boolean {
  const code = errorCode(error);
  return code === 'ENOTFOUND' || code === 'ENODATA';
}

function queryError(name: string, cause: unknown): DnsQueryError {
  const reason = errorMessage(cause);
  return new DnsQueryError(name, `no valid answer for ${JSON.stringify(name)}: ${reason}`, {
    cause,
  });
}

async function readConf(options: NodeResolverOptions): Promise<ResolvConf> {
  const conf = await readResolvConf(options.resolvConfPath ?? '/etc/resolv.conf');
  return {
    ...conf,
    servers: options.servers ?? conf.servers,
    timeoutMs: options.timeoutMs ?? conf.timeoutMs,
    attempts: options.attempts ?? conf.attempts,
  };
}

/** No readable file means defaults, as for the system resolver. */
async function readResolvConf(path: string): Promise<ResolvConf> {
  try {
    return parseResolvConf(await readFile(path, 'utf8'));
  } catch (error) {
    if (errorCode(error) !== undefined) return DEFAULT_RESOLV_CONF;
    throw error;
  }
}
