import { errorMessage, type Runtime } from '@ml/runtime';
import { BoundedMap, timeoutSignal, untilAborted } from '@ml/runtime/internal';
import { isWildcard } from './advertise.ts';
import { AdvertiseError, BindError, DialError } from './errors.ts';
import { isLoopback, type NetworkInterface } from './interfaces.ts';
import { canonicalIp, formatIp, parseIp } from './ip.ts';
import type { TcpTransportSettings } from './tcp/options.ts';

type Addresses = Pick<TcpTransportSettings, 'bindAddresses' | 'advertiseAddress'>;

interface Lookup {
  readonly resolveHost: (host: string) => Promise<readonly string[]>;
  readonly interfaces: readonly NetworkInterface[];
  readonly runtime: Runtime;
  readonly signal?: AbortSignal;
}

type Refusal = (why: string, cause?: unknown) => Error;

/**
 * The last label of a host name must not be a number. Otherwise a mistyped IP such as `10.0.1` would pass as a name,
 * and the system's resolver would expand it to an address (10.0.0.1).
 */
const HOST_NAME = /^(?:[\w-]{1,63}\.)*(?!\d+\.?$|0x)[\w-]{1,63}\.?$/;
const MAX_NAME_LENGTH = 254;
/** Longer than the two attempts of the system's resolver. A custom resolver may never answer. */
const LOOKUP_LIMIT_MS = 30_000;
/** How long the IP of a destination is reused, so that a burst costs one lookup. */
const CACHE_MS = 5000;
const MAX_CACHED_NAMES = 1024;

/** Whether the text is a DNS name, without a port. */
export function isHostName(text: string): boolean {
  return typeof text === 'string' && text.length <= MAX_NAME_LENGTH && HOST_NAME.test(text);
}

/**
 * Replaces host names by IPs. Gossip carries only IPs, so this happens once, at the start. T-16
 * @throws {BindError | AdvertiseError} if a name has no address
 */
export async function resolveHostNames(given: Addresses, lookup: Lookup): Promise<Addresses> {
  const own = lookup.interfaces.flatMap(({ addresses }) =>
    addresses.flatMap(({ ip }) => formatIp(ip) ?? []),
  );
  const bindAddresses: string[] = [];
  for (const host of given.bindAddresses) {
    const found = isHostName(host) ? await ipsOf(host, lookup, refusalOf('bind', host)) : [host];
    const ip = found.find((one) => own.includes(one)) ?? found[0] ?? host;
    // Skips duplicates. The same address can be given twice, for example in a file and as a flag, and a second listener
    // on it would find the port in use.
    const isSame = (other: string): boolean =>
      (canonicalIp(other) ?? other) === (canonicalIp(ip) ?? ip);
    if (!bindAddresses.some(isSame)) bindAddresses.push(ip);
  }
  const name = given.advertiseAddress;
  if (!isHostName(name)) return { bindAddresses, advertiseAddress: name };
  const found = await ipsOf(name, lookup, refusalOf('advertise', name));
  const remote = found.filter((ip) => !isLocal(ip));
  const ours =
    found.find((ip) => bindAddresses.includes(ip)) ?? remote.find((ip) => own.includes(ip));
  const ip = ours ?? remote[0] ?? found[0] ?? name;
  const [bound = ''] = bindAddresses;
  if (isLocal(ip) && name !== 'localhost' && (isWildcard(bound) || !isLocal(bound))) {
    lookup.runtime.log.warn(
      { name, ip },
      'the name to advertise resolves to a loopback address here, which other machines cannot dial: advertise an IP',
    );
  } else if (ours === undefined && remote.filter(isIpv4).length > 1) {
    lookup.runtime.log.warn(
      { name, ip, found },
      'the name to advertise has several addresses, and the first is used: advertise an IP or a name of this member alone',
    );
  }
  return { bindAddresses, advertiseAddress: ip };
}

/** Makes a cached lookup for destinations, which prefers the IP version of `ownIp`. It rejects with a {@link DialError}. */
export function destinationLookup(
  ownIp: string,
  lookup: Lookup,
): (name: string) => Promise<string> {
  const cache = new BoundedMap<string, { readonly ip: Promise<string>; readonly at: number }>(
    MAX_CACHED_NAMES,
  );
  return (name) => {
    const now = lookup.runtime.clock.now();
    const cached = cache.get(name);
    if (cached !== undefined && now - cached.at < CACHE_MS) return cached.ip;
    const refusal: Refusal = (why, cause) =>
      new DialError(lookup.signal?.aborted ? 'closed' : 'unreachable', `${name} ${why}`, { cause });
    const ip = ipsOf(name, lookup, refusal).then(
      (ips) => ips.find((one) => isIpv4(one) === isIpv4(ownIp)) ?? ips[0] ?? name,
    );
    cache.set(name, { ip, at: now });
    return ip;
  };
}

function refusalOf(use: 'bind' | 'advertise', name: string): Refusal {
  const option = use === 'bind' ? 'bindAddresses' : 'advertiseAddress';
  return (why, cause) =>
    new (use === 'bind' ? BindError : AdvertiseError)(
      `${use} address ${JSON.stringify(name)} ${why}; set the option ${option} to an IP, or to a name that resolves on this machine`,
      { cause },
    );
}

/** Resolves a host name. IPv4 addresses come first in the result. */
async function ipsOf(
  name: string,
  { resolveHost, runtime, signal }: Lookup,
  refusal: Refusal,
): Promise<readonly string[]> {
  const what = 'the DNS lookup';
  using limit = timeoutSignal(runtime, { limitMs: LOOKUP_LIMIT_MS, what, signal });
  const found = await untilAborted(resolveHost(name), limit.signal, what).catch(
    (cause: unknown) => {
      throw refusal(`cannot be resolved: ${errorMessage(cause)}`, cause);
    },
  );
  const ips = found.flatMap((ip) => canonicalIp(ip) ?? []);
  if (ips.length === 0) throw refusal('has no IP address');
  return [...ips.filter(isIpv4), ...ips.filter((ip) => !isIpv4(ip))];
}

function isIpv4(ip: string): boolean {
  return !ip.includes(':');
}

function isLocal(ip: string): boolean {
  return isLoopback(parseIp(ip) ?? new Uint8Array());
}
