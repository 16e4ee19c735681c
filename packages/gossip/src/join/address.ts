import { isDynamic, joinEntries, parseSpec } from '@ml/dns-discovery/internal';
import { errorMessage } from '@ml/runtime';
import { isLoopback, parseIp } from '@ml/transport/internal';
import { JoinAddressError } from '../errors.ts';

/** Without the option `port`, `listen` takes the first free port from this one on. */
export const FIRST_PORT = 7946;

/** An address to join. */
export interface JoinAddress {
  /** Name of the member, empty if there is none. */
  readonly name: string;
  /** A host name, or an IP without brackets. */
  readonly host: string;
  readonly port: number;
}

/**
 * Parses `[name/]host[:port]`. An IPv6 address with a port must be in brackets. As Join in memberlist. G-18
 * @throws {JoinAddressError}
 */
export function parseJoinAddress(text: string, defaultPort: number): JoinAddress {
  if (/^[a-z]+:\/\//i.test(text)) {
    throw new JoinAddressError(text, 'it is a URL; write host:port, usually with port 7946');
  }
  const slash = text.indexOf('/');
  if (slash === 0) throw new JoinAddressError(text, 'the name before / is empty');
  const name = slash < 0 ? '' : text.slice(0, slash);
  const { host, portText } = splitPort(text, text.slice(slash + 1));
  if (host === '') throw new JoinAddressError(text, 'the host is empty');
  const port = portText === undefined ? defaultPort : parsePort(text, portText);
  return { name, host, port };
}

/** What is wrong with the first malformed join entry, if there is one. */
export function syntaxFault(entries: string | readonly string[]): string | undefined {
  try {
    for (const entry of joinEntries(entries)) {
      if (isDynamic(entry)) parseSpec(entry);
      else parseJoinAddress(entry, 0);
    }
    return undefined;
  } catch (error) {
    return errorMessage(error);
  }
}

/** The name or IP in a join entry; empty if the entry is malformed. */
export function hostOf(entry: string): string {
  try {
    return isDynamic(entry) ? parseSpec(entry).name : parseJoinAddress(entry, 0).host;
  } catch (_reportedByTheJoin) {
    return '';
  }
}

/** Whether a name or IP means this machine, on every machine. */
export function isLoopbackHost(host: string): boolean {
  return /^localhost\.?$/i.test(host) || isLoopback(parseIp(host) ?? new Uint8Array());
}

function splitPort(text: string, rest: string): { host: string; portText: string | undefined } {
  if (rest.startsWith('[')) {
    const end = rest.indexOf(']');
    const host = rest.slice(1, end);
    const after = rest.slice(end + 1);
    if (end < 0 || !host.includes(':') || parseIp(host) === undefined) {
      throw new JoinAddressError(text, 'there must be an IPv6 address between [ and ]');
    }
    if (after !== '' && !after.startsWith(':')) {
      throw new JoinAddressError(text, 'only :port can follow ]');
    }
    return { host, portText: after === '' ? undefined : after.slice(1) };
  }
  const colon = rest.indexOf(':');
  // Several colons without brackets: an IPv6 address without a port.
  if (colon < 0 || colon !== rest.lastIndexOf(':')) return { host: rest, portText: undefined };
  return { host: rest.slice(0, colon), portText: rest.slice(colon + 1) };
}

function parsePort(text: string, portText: string): number {
  const port = Number(portText);
  if (!/^\d{1,5}$/.test(portText) || port < 1 || port > 65_535) {
    throw new JoinAddressError(text, `${JSON.stringify(portText)} is not a port from 1 to 65535`);
  }
  return port;
}
