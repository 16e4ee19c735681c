import { withoutUndefined } from '@ml/runtime';
import type { NetworkInterface } from '../interfaces.ts';
import type { TcpTransportConfig, TcpTransportOptions } from '../tcp/options.ts';
import { DEFAULT_TCP_TRANSPORT_LIMITS, type TcpTransportLimits } from './index.ts';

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

/** Translates the deprecated options of `createTcpTransport`. */
export function currentOptions(options: Partial<CreateTcpTransportOptions>): TcpTransportOptions {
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
  return flat as TcpTransportOptions;
}
