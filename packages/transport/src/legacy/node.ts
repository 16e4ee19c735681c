import { withoutUndefined } from '@ml/runtime';
import type { NetworkInterface } from '../interfaces.ts';
import * as current from '../tcp/node-tcp-transport.ts';
import type { TcpTransportOptions } from '../tcp/options.ts';
import type { Transport } from '../transport.ts';
import {
  DEFAULT_TCP_TRANSPORT_LIMITS,
  type TcpTransportConfig,
  type TcpTransportLimits,
} from './index.ts';

export { defaultRouteOf } from '../default-route.ts';

/** @deprecated Use `TcpTransportOptions`, which has the settings and limits at the top level. */
export interface CreateTcpTransportOptions
  extends Pick<TcpTransportOptions, 'runtime' | 'metrics'> {
  readonly config: Omit<TcpTransportConfig, 'bindAddresses'>;
  readonly advertiseAddr?: string | undefined;
  readonly advertisePort?: number | undefined;
  readonly dropBadDigest?: boolean | undefined;
  readonly requireClientCertificate?: boolean | undefined;
  readonly limits?: Partial<TcpTransportLimits> | undefined;
  readonly interfaces?: readonly NetworkInterface[] | undefined;
}

/** @deprecated Pass the contents of `config` and `limits` as options of their own. */
export function createTcpTransport(options: CreateTcpTransportOptions): Promise<Transport>;
/**
 * Opens dskit's TCP-only transport. Resolves when it listens on all its addresses. Packets and streams arrive after
 * {@link Transport.listen}.
 *
 * @throws {TlsConfigError} if the TLS settings or files cannot be used.
 * @throws {BindError} if an address is not an IP or cannot be bound.
 * @throws {AdvertiseError} if there is no address that other members could dial.
 */
export function createTcpTransport(options: TcpTransportOptions): Promise<Transport>;
export async function createTcpTransport(
  options: Partial<CreateTcpTransportOptions>,
): Promise<Transport> {
  const { config, limits, ...rest } = options;
  // Old names count at the top level too, where a half-migrated program spreads them.
  const { bindAddrs, advertiseAddr, maxPacketFrameBytes, ...same } = {
    ...(config && { ...DEFAULT_TCP_TRANSPORT_LIMITS, ...config }),
    ...limits,
    ...withoutUndefined(rest),
  };
  const renamed = {
    bindAddresses: bindAddrs,
    advertiseAddress: advertiseAddr,
    maxInboundPacketBytes: maxPacketFrameBytes,
  };
  // An empty list is the default of either name, and must not widen the other to all addresses.
  const flat = withoutUndefined({
    ...renamed,
    ...same,
    ...(bindAddrs?.length && { bindAddresses: bindAddrs }),
  });
  // Both overloads require `runtime`, and no value is undefined any more.
  return await current.createTcpTransport(flat as TcpTransportOptions);
}
