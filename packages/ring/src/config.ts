import { type Address, formatAddress } from '@ml/transport';
import type { RingFlags } from './flags.ts';
import type { InstanceIdentity } from './lifecycle/types.ts';

export { afterCrash } from './after-crash.ts';
// A module of their own, because the root exports some and must not load the transport.
export * from './flags.ts';

/**
 * The instance that a program registers.
 * @param host the default name and address.
 */
export function instanceOf(
  flags: RingFlags,
  host: { readonly name: string; readonly address: Address },
): InstanceIdentity {
  const { address } = host;
  return {
    id: flags.instanceId || host.name,
    addr: formatAddress({
      host: flags.instanceAddr || address.host,
      port: flags.instancePort || address.port,
    }),
    zone: flags.instanceAvailabilityZone,
  };
}
