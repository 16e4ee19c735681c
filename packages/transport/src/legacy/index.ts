import type { SectionOf } from '@ml/config';
import { MlError } from '@ml/runtime';
import * as advertise from '../advertise.ts';
import { tcpTransportSection } from '../config.ts';
import * as current from '../interfaces.ts';
import { parseIp, toIpv6 } from '../ip.ts';
import type * as tcp from '../tcp/options.ts';
import type { Address } from '../transport.ts';

export {
  /** @deprecated Use `parseAddress`. */
  parseAddress as tryParseAddress,
} from '../address.ts';
export type { Advertised } from '../advertise.ts';
export { selectPrivateAddress } from '../interfaces.ts';
export { canonicalIp, type IpNetwork as InterfaceAddress, toIpv4, toIpv6 } from '../ip.ts';
export { type ForeignProtocol, guessProtocol as sniff } from '../tcp/foreign-protocol.ts';
export { CIPHER_SUITES, type TlsConfig as TlsSettings } from '../tcp/tls.ts';

type SectionWithBothNames = SectionOf<
  tcp.TcpTransportFlags & { readonly bindAddrs: readonly string[] }
>;
const { bindAddresses: bindAddrs, ...sameOptions } = tcpTransportSection;

// The cast adds `bindAddresses`, so that the loaded values can still be annotated as TcpTransportConfig.
/** @deprecated Use `tcpTransportSection` of `@ml/transport/config`. */
export const tcpTransportConfig = { bindAddrs, ...sameOptions } as SectionWithBothNames;

/** @deprecated Pass each limit as an option of its own. */
export interface TcpTransportLimits
  extends Pick<
    tcp.TcpTransportSettings,
    | 'maxInboundConnections'
    | 'maxInboundStreams'
    | 'maxBufferedBytes'
    | 'maxWaitingPackets'
    | 'maxWaitingBytes'
    | 'closeTimeoutMs'
  > {
  /** @deprecated Use `maxInboundPacketBytes`. */
  readonly maxPacketFrameBytes: number;
}

/** @deprecated Leave out the limits that you do not change. */
export const DEFAULT_TCP_TRANSPORT_LIMITS: TcpTransportLimits = {
  maxInboundConnections: 2048,
  maxInboundStreams: 512,
  maxPacketFrameBytes: 32 * 2 ** 20,
  maxBufferedBytes: 256 * 2 ** 20,
  maxWaitingPackets: 1024,
  maxWaitingBytes: 64 * 2 ** 20,
  closeTimeoutMs: 5000,
};

/** @deprecated Use `privateInterfaceNames`, which falls back to these. */
export const FALLBACK_INTERFACE_NAMES: readonly string[] = current.privateInterfaceNames([]);

/** @deprecated Never thrown: `parseAddress` returns undefined. */
export class AddressError extends MlError<'ML_TRANSPORT_ADDRESS'> {
  constructor(message: string, options?: ErrorOptions) {
    super('ML_TRANSPORT_ADDRESS', message, options);
  }
}

/** @deprecated See {@link chooseAdvertised}. */
export interface AdvertiseInput
  extends Omit<advertise.AdvertiseInput, 'advertiseAddress' | 'bindAddress' | 'seeds'> {
  readonly advertiseAddr: string;
  readonly bindAddr: string;
}

/** @deprecated Read `transport.advertised`. */
export function chooseAdvertised(input: AdvertiseInput): advertise.Advertised {
  const { advertiseAddr: advertiseAddress, bindAddr: bindAddress, ...rest } = input;
  return advertise.chooseAdvertised({ ...rest, advertiseAddress, bindAddress });
}

/** Numeric order; NaN if either is not an IP. @deprecated Use `Buffer.compare`. */
export function compareIp(a: Uint8Array, b: Uint8Array): number {
  const [left, right] = [toIpv6(a), toIpv6(b)];
  if (left === undefined || right === undefined) return Number.NaN;
  return left.reduce((order, byte, at) => order || byte - (right[at] ?? 0), 0);
}

/** @deprecated Compare the results of `formatIp`. */
export function sameIp(a: Uint8Array, b: Uint8Array): boolean {
  return compareIp(a, b) === 0;
}

/** Orders by IP, then by port; host names come last. @deprecated Sort by `formatAddress`. */
export function compareAddresses(a: Address, b: Address): number {
  if (a.host === b.host) return a.port - b.port;
  const [left, right] = [parseIp(a.host), parseIp(b.host)];
  if (left && right) return compareIp(left, right) || a.port - b.port;
  return left || (!right && a.host < b.host) ? -1 : 1;
}

/** @deprecated Compare the results of `formatAddress`. */
export function sameAddress(a: Address, b: Address): boolean {
  return compareAddresses(a, b) === 0;
}
