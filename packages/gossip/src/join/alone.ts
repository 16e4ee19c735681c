import { isDynamic } from '@ml/dns-discovery';
import { type Address, formatAddress, parseAddress } from '@ml/transport';
import type { Occupant } from '../joining.ts';
import { FIRST_PORT, hostOf, isLoopbackHost } from './address.ts';
import type { SeedView } from './seeds.ts';

const MAX_DEFAULT_PORTS = 100;
/** If `join` names only the first port, a member that restarts there would miss those that run on the next ones. */
const FURTHER_PORTS = 8;

interface Surroundings {
  readonly own: Address;
  readonly entries: readonly string[];
  /** Whether it may start a cluster although it is not among its seeds. Other such members take them for servers that are down. */
  readonly mayBeUnlisted: boolean;
  lookUp(): SeedView | Promise<SeedView>;
  identify(to: Address): Promise<Occupant>;
}

/**
 * Whether this process is certainly the only one of its cluster: all seeds are on this machine, and no other member is at
 * any. Every process listens before it asks, so of two that start at the same instant, at least one finds the other.
 */
export async function isAlone({
  own,
  entries,
  mayBeUnlisted,
  lookUp,
  identify,
}: Surroundings): Promise<boolean> {
  const isHere = (host: string): boolean => host === own.host || isLoopbackHost(host);
  const isOnLoopback = isLoopbackHost(own.host);
  // DNS may not list a member on another machine yet.
  const isFixed = (entry: string): boolean =>
    isHere(hostOf(entry)) || (isOnLoopback && (mayBeUnlisted || !isDynamic(entry)));
  if (!entries.every(isFixed)) return false;
  const { addresses, failures, notFound } = await lookUp();
  const listed = addresses.flatMap((address) => parseAddress(address) ?? []);
  if (failures.length + notFound.length > 0 || !listed.every(({ host }) => isHere(host)))
    return false;
  // A seed that lists only its own IP knows nothing of the machines that list it.
  const isSoleSeed = listed.every(({ port }) => port === own.port);
  if (
    !isOnLoopback &&
    (listed.length === 0 || (isSoleSeed && addresses.includes(formatAddress(own))))
  )
    return false;
  const needsListing = !(
    mayBeUnlisted &&
    (isOnLoopback || listed.every(({ host }) => host === own.host))
  );
  if (needsListing && !listed.some(({ port }) => port === own.port)) return false;
  const length = isDefaultPort(own.port) ? FURTHER_PORTS : 0;
  const further = Array.from({ length }, (_, at) => ({ host: own.host, port: own.port + 1 + at }));
  const found = await Promise.all([...listed, ...further].map(identify));
  // Any program may have a port that nobody has listed, so silence there proves nothing.
  const atSeeds = found.slice(0, listed.length);
  return (
    !found.includes('member') &&
    !atSeeds.includes('silent') &&
    (!needsListing || atSeeds.includes('self'))
  );
}

export function isDefaultPort(port: number): boolean {
  return port >= FIRST_PORT && port < FIRST_PORT + MAX_DEFAULT_PORTS;
}
