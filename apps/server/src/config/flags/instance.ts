import { warnOfContradictions } from '@ml/ring/internal';
import type { InstanceIdentity } from '@ml/ring/lifecycle';
import type { Address } from '@ml/transport';
import { formatAddress } from '@ml/transport/internal';
import type { RingFlags } from './ring.ts';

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

/** The warnings, as `cause: remedy`, that an instance with these flags logs about contradictions in them. */
export function ringContradictions(flags: RingFlags): readonly string[] {
  if (flags.mode === 'observer') return [];
  const warnings: string[] = [];
  warnOfContradictions({
    name: flags.name,
    config: flags,
    identity: { zone: flags.instanceAvailabilityZone },
    runtime: { log: { warn: (_fields, warning) => warnings.push(warning) } },
  });
  return warnings;
}
