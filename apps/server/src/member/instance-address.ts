import {
  type Address,
  AdvertiseError,
  formatIp,
  type NetworkInterface,
  parseIp,
  privateInterfaceNames,
  selectFirstAddress,
} from '@ml/transport';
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
 * Where the ring tells others to reach this process, if `-ring.instance-addr` does not say it. If the pages are served at
 * one address only, it is that one. Otherwise it is the first usable address of `-ring.instance-interface-names` (default:
 * the interfaces with private addresses), and without one the host that gossip uses. S-31
 * @throws {AdvertiseError} when interfaces are named but have no usable address
 */
export function instanceAddress(input: InstanceAddressInput): Address {
  const { config, interfaces, httpPort: port } = input;
  const served = parseIp(config.server.httpListenAddress);
  if (served?.some((byte) => byte !== 0) === true) {
    return { host: config.server.httpListenAddress, port };
  }
  const { instanceInterfaceNames, instanceEnableIpv6: enableIpv6 } = config.ring;
  const names =
    instanceInterfaceNames.length > 0 ? instanceInterfaceNames : privateInterfaceNames(interfaces);
  try {
    const ip = selectFirstAddress(interfaces, { names, enableIpv6 });
    return { host: formatIp(ip) ?? input.gossipAddress.host, port };
  } catch (error) {
    if (!(error instanceof AdvertiseError) || instanceInterfaceNames.length > 0) throw error;
    return { host: input.gossipAddress.host, port };
  }
}
