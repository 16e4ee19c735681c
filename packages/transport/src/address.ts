import { DialError } from './errors.ts';
import { canonicalIp, isIp } from './ip.ts';
import type { Address, Sender } from './transport.ts';

/** Formats an address as "10.0.0.1:7946", or "[2001:db8::1]:7946" for IPv6. As net.JoinHostPort in Go. */
export function formatAddress({ host, port }: Address): string {
  return host.includes(':') ? `[${withoutBrackets(host)}]:${port}` : `${host}:${port}`;
}

const ADDRESS = /^(?:\[(.*:.*)\]|([^:]*)):(\d{1,5})$/;

/**
 * Parses what {@link formatAddress} writes, and returns the IP in canonical form. Undefined if the string is not an IP
 * with a port from 0 to 65535.
 */
export function parseAddress(text: string): Address | undefined {
  const { 1: ipv6, 2: ipv4 = '', 3: port } = ADDRESS.exec(text) ?? [];
  const host = canonicalIp(ipv6 ?? ipv4);
  return host === undefined || Number(port) > 65_535 ? undefined : { host, port: Number(port) };
}

/**
 * The `Sender` of a packet that came from `remote`, and whose header names `claimed` as its sender. The result is the
 * claimed address. If its IP is not the one that the packet came from, that one is added as `source`.
 */
export function senderOf(claimed: Address, remote: Address): Sender {
  return claimed.host === remote.host ? claimed : { source: remote.host, ...claimed };
}

/** Whether a connection to the address can be tried: it is an IP and a port above 0. */
export function isDialable({ host, port }: Address): boolean {
  return isIp(host) && port > 0 && port <= 65_535;
}

/** @throws {DialError} unless the address {@link isDialable} */
export function checkDialable(to: Address): void {
  if (isDialable(to)) return;
  const target = JSON.stringify(formatAddress(to));
  throw new DialError('invalid', `${target} is not an IP and a port to dial`);
}

/** `::1` for `[::1]`, as URLs write it. Any other text is returned as it is. */
export function withoutBrackets(host: string): string {
  return typeof host === 'string' && host.startsWith('[')
    ? host.replace(/^\[(.*:.*)\]$/, '$1')
    : host;
}

/** @throws {TypeError} for anything but an {@link Address}, such as its text */
export function checkAddress(where: string, to: Address): void {
  const given: Partial<Address> = Object(to);
  if (typeof given.host === 'string') return;
  throw new TypeError(`${where}: the address must be an object with host and port`);
}
