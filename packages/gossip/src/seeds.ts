import { DnsProvider, isDynamic, joinEntries, parseSpec, type Resolver } from '@ml/dns-discovery';
import { type Runtime, silentLogger, timeoutSignal, untilAborted } from '@ml/runtime';
import { formatAddress, parseIp } from '@ml/transport';
import { parseJoinAddress } from './join-address.ts';

/** How long the choice of the advertised address waits for DNS. */
const LOOKUP_LIMIT_MS = 2000;

/** The IPs that join entries resolve to. Entries whose lookup fails or takes more than 2 seconds are left out. */
export async function seedIps(
  join: readonly string[],
  { runtime, resolver }: { readonly runtime: Runtime; readonly resolver: Resolver },
): Promise<readonly string[]> {
  const what = 'looking up the seeds';
  using limit = timeoutSignal(runtime, { limitMs: LOOKUP_LIMIT_MS, what });
  const wait = { signal: limit.signal };
  // The join repeats these lookups, and logs what is wrong with them.
  const dns = new DnsProvider({ resolver, runtime: { ...runtime, log: silentLogger } });
  const ipsOf = async (entry: string): Promise<readonly string[]> => {
    const { addresses } = await dns.resolve([entry], wait);
    const hosts = addresses.map((address) => parseJoinAddress(address, 0).host);
    const found = await Promise.allSettled(
      hosts.map(async (host) => (parseIp(host) ? [host] : await dns.lookupHost(host, wait))),
    );
    return valuesOf(found);
  };
  const lookups = joinEntries(join).map((entry) => untilAborted(ipsOf(entry), limit.signal, what));
  return [...new Set(valuesOf(await Promise.allSettled(lookups)))];
}

/**
 * The join entries of a member that found the ports from `first` on taken and listens on `own`. If no entry has `own`,
 * another service may hold all the listed ports. The member's peers then sit between them and `own`, so each host gets those
 * ports too.
 */
export function withSkippedPorts(
  entries: readonly string[],
  { first, own }: { readonly first: number; readonly own: number },
): readonly string[] {
  const seeds = entries.flatMap((entry) => {
    if (!isDynamic(entry)) return [{ prefix: '', ...parseJoinAddress(entry, first) }];
    const { type, name, port = 0 } = parseSpec(entry);
    return type === 'dns' ? [{ prefix: 'dns+', host: name, port }] : [];
  });
  if (seeds.some(({ port }) => port === own)) return entries;
  const ports = Array.from({ length: own - first + 1 }, (_, at) => first + at);
  const added = seeds
    .filter(({ port }) => port >= first && port < own)
    .flatMap(({ prefix, host }) => ports.map((port) => prefix + formatAddress({ host, port })));
  return [...new Set([...entries, ...added])];
}

function valuesOf(results: readonly PromiseSettledResult<readonly string[]>[]): readonly string[] {
  return results.flatMap((result) => (result.status === 'fulfilled' ? result.value : []));
}
