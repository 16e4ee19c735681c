import { type Address, AdvertiseError, type NetworkInterface } from '@ml/transport';
import {
  formatIp,
  isLoopback,
  parseIp,
  privateInterfaceNames,
  selectFirstAddress,
  withoutContainerBridges,
} from '@ml/transport/internal';
import type { ServerConfig } from '../config/server-config.ts';

/** What {@link instanceAddress} depends on. */
export interface InstanceAddressInput {
  readonly config: ServerConfig;
  readonly interfaces: readonly NetworkInterface[];
  /** The port of the pages. */
  readonly httpPort: number;
  /** Where other members reach this one. */
  readonly gossipAddress: Address;
}

/**
 * The address that the ring announces unless `-ring.instance-addr` is set: the pages' listen address if it is a specific one,
 * else an address of `-ring.instance-interface-names`, else the IP that gossip advertises. S-31
 * @throws {AdvertiseError} when interfaces are named but have no usable address
 */
export function instanceAddress(input: InstanceAddressInput): Address {
  const { httpListenAddress } = input.config.server;
  const isSpecific = parseIp(httpListenAddress)?.some((byte) => byte !== 0) === true;
  const host = isSpecific ? httpListenAddress : interfaceHost(input);
  return { host: host ?? input.gossipAddress.host, port: input.httpPort };
}

/** Undefined where the ring follows gossip. */
function interfaceHost(input: InstanceAddressInput): string | undefined {
  const { instanceInterfaceNames: names, instanceEnableIpv6: enableIpv6 } = input.config.ring;
  if (names.length > 0)
    return formatIp(selectFirstAddress(input.interfaces, { names, enableIpv6 }));
  const gossipIp = parseIp(input.gossipAddress.host);
  if (!enableIpv6 && gossipIp !== undefined && !isLoopback(gossipIp)) return undefined;
  const external = withoutContainerBridges(input.interfaces);
  try {
    return formatIp(
      selectFirstAddress(external, { names: privateInterfaceNames(external), enableIpv6 }),
    );
  } catch (error) {
    if (error instanceof AdvertiseError) return undefined;
    throw error;
  }
}
