import type { Resolver } from '@ml/dns-discovery';
import { isDynamic, joinEntries, parseSpec } from '@ml/dns-discovery/internal';
import type { Runtime } from '@ml/runtime';
import { formatAddress } from '@ml/transport/internal';
import { parseJoinAddress } from './address.ts';
import { Seeds } from './seeds.ts';

/** How long the choice of the advertised address waits for DNS. */
const LOOKUP_LIMIT_MS = 2000;

/** The IPs that join entries resolve to. Entries whose lookup fails or takes more than 2 seconds are left out. */
export async function seedIps(
  join: readonly string[],
  {
    runtime,
    resolver,
    signal,
  }: {
    readonly runtime: Runtime;
    readonly resolver: Resolver;
    readonly signal?: AbortSignal | undefined;
  },
): Promise<readonly string[]> {
  // One lookup for each entry, so that a name without a DNS answer does not hide the others. Only the IPs matter, so
  // any port will do.
  const views = await Promise.all(
    joinEntries(join).map((entry) =>
      Seeds.detached({ entries: [entry], defaultPort: 1, resolver, runtime }).lookUp({
        timeoutMs: LOOKUP_LIMIT_MS,
        ...(signal && { signal }),
      }),
    ),
  );
  const addresses = views.flatMap((view) => view.addresses);
  return [...new Set(addresses.map((address) => parseJoinAddress(address, 0).host))];
}

/**
 * Extends the join entries of a member that found the ports from `first` on in use, and so listens on the higher port
 * `own`. Another service may hold the listed ports, in which case this member's peers have moved to higher ports too.
 * So each host that is listed with one of the skipped ports is added with every port from `first` to `own`. If some
 * entry already has the port `own`, nothing is added.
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
