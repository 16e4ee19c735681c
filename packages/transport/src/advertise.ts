import { assert } from '@ml/runtime';
import { AdvertiseError } from './errors.ts';
import {
  isIpv6,
  isLoopback,
  isUnicast,
  type NetworkInterface,
  selectFirstAddress,
  selectPrivateAddress,
  selectPublicAddress,
  withoutContainerBridges,
} from './interfaces.ts';
import { formatIp, networkContains, parseIp, toIpv4, toIpv6 } from './ip.ts';
import type { Address } from './transport.ts';

/** What {@link chooseAdvertised} needs to know. */
export interface AdvertiseInput {
  /** Empty: not set. */
  readonly advertiseAddress: string;
  readonly advertisePort: number;
  /** The first address that we listen on, as it was configured. */
  readonly bindAddress: string;
  /** The port that we listen on. */
  readonly boundPort: number;
  readonly interfaces: readonly NetworkInterface[];
  /** The members that this one will join. Default: none. */
  readonly seeds?: readonly Seed[];
}

/** The IP of a member to join. */
export interface Seed {
  readonly ip: Uint8Array;
  /** The source address of the route to this IP. Undefined if there is no route, or the runtime does not tell. */
  readonly source: Uint8Array | undefined;
}

/** The address that other members dial. */
export interface Advertised {
  readonly address: Address;
  /** The IP as gossip messages carry it. */
  readonly ip: Uint8Array;
}

/**
 * Chooses the address that other members dial. A configured advertise address comes first, with the configured
 * advertise port. A specific bind address comes next. A member that listens on all addresses detects its address. T-11
 * T-15
 *
 * @throws {AdvertiseError} if the configured address cannot be dialled, or if this machine has no suitable one.
 */
export function chooseAdvertised(input: AdvertiseInput): Advertised {
  const ip = chooseIp(input);
  const host = formatIp(ip);
  assert(host !== undefined, 'the chosen address is an IP');
  const port = input.advertiseAddress === '' ? input.boundPort : input.advertisePort;
  return { address: { host, port }, ip };
}

/** Whether a bind address stands for all addresses of the machine. */
export function isWildcard(bindAddress: string): boolean {
  const ip = parseIp(bindAddress);
  return bindAddress === '' || (ip && (toIpv4(ip) ?? ip))?.every((byte) => byte === 0) === true;
}

/**
 * Returns the IP to advertise, as bytes. An IPv4 address has 4 bytes if it comes from the bind address, and is mapped
 * to 16 bytes otherwise, exactly as in dskit. Peers compare addresses as bytes, so to them the other form of the same
 * IP would be another address.
 */
function chooseIp(input: AdvertiseInput): Uint8Array {
  if (input.advertiseAddress === '' && !isWildcard(input.bindAddress)) {
    const bound = parseIp(input.bindAddress);
    assert(bound !== undefined, 'an address that we listen on is an IP');
    return toIpv4(bound) ?? bound;
  }
  const ip = input.advertiseAddress === '' ? detectIp(input) : configuredIp(input);
  return toIpv6(ip) ?? ip;
}

function configuredIp({ advertiseAddress, advertisePort }: AdvertiseInput): Uint8Array {
  const ip = parseIp(advertiseAddress);
  if (ip !== undefined && isUnicast(ip) && advertisePort > 0) return ip;
  const fault =
    ip === undefined
      ? 'is not an IP address or a host name'
      : `with port ${advertisePort} cannot be dialled`;
  throw new AdvertiseError(
    `advertise address ${JSON.stringify(advertiseAddress)} ${fault}; set the option advertiseAddress to an address at which other members reach this one, or leave it out`,
  );
}

function detectIp({ interfaces, bindAddress, seeds = [] }: AdvertiseInput): Uint8Array {
  const prefersIpv6 = bindAddress.includes(':');
  const external = withoutContainerBridges(interfaces);
  const usual = interfaceIp(external, prefersIpv6);
  const own = ownAddresses(external);
  const best = (ips: readonly (Uint8Array | undefined)[]): Uint8Array | undefined => {
    const found = own.filter((ip) => ips.some((other) => isSame(ip, other)));
    return (
      found.find((ip) => isSame(ip, usual)) ??
      found.find((ip) => isIpv6(ip) === prefersIpv6) ??
      found[0]
    );
  };
  const ip =
    best(seeds.map((seed) => seed.ip)) ??
    best(seeds.map((seed) => seed.source ?? onLinkAddress(external, seed.ip))) ??
    usual ??
    // The last resorts: any interface, even a container bridge, and then loopback if all seeds are on loopback. Such
    // addresses are reachable only from this machine and its containers.
    interfaceIp(interfaces, prefersIpv6) ??
    (seeds.every((seed) => isLoopback(seed.ip)) ? seeds[0]?.ip : undefined);
  if (ip !== undefined) return ip;
  throw new AdvertiseError(
    'this machine has no IP address that other members could dial; set the option advertiseAddress, or set the option bindAddresses to 127.0.0.1 for a cluster on this machine alone',
  );
}

/** Picks an address from the interfaces: the one that dskit would choose or, if there is none, a public address. */
function interfaceIp(
  interfaces: readonly NetworkInterface[],
  prefersIpv6: boolean,
): Uint8Array | undefined {
  if (!prefersIpv6) return selectPrivateAddress(interfaces) ?? selectPublicAddress(interfaces);
  const usable = interfaces.map((one) => ({
    ...one,
    addresses: one.addresses.filter(({ ip }) => isUnicast(ip) && !isLoopback(ip)),
  }));
  if (usable.every(({ addresses }) => addresses.length === 0)) return undefined;
  return selectFirstAddress(usable, { names: [], enableIpv6: true });
}

/**
 * The unicast addresses of the interfaces, without loopback. An interface's additional /32 addresses are left out: they
 * are virtual IPs, which move between machines.
 */
function ownAddresses(interfaces: readonly NetworkInterface[]): readonly Uint8Array[] {
  return interfaces.flatMap(({ addresses }) =>
    addresses
      .filter(({ ip, prefixBits }, at) => at === 0 || isIpv6(ip) || prefixBits < 32)
      .map(({ ip }) => ip)
      .filter((ip) => isUnicast(ip) && !isLoopback(ip)),
  );
}

/** Our address in the subnet of a peer. */
function onLinkAddress(
  interfaces: readonly NetworkInterface[],
  peer: Uint8Array,
): Uint8Array | undefined {
  const networks = interfaces.flatMap(({ addresses }) => addresses);
  return networks.find((network) => networkContains(network, peer))?.ip;
}

function isSame(ip: Uint8Array, other: Uint8Array | undefined): boolean {
  return other !== undefined && formatIp(ip) === formatIp(other);
}
