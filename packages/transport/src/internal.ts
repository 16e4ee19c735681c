/** For the other `@ml` packages of the same version. These exports can change in any release. */

export { formatAddress } from './address.ts';
export { closeStream } from './close-stream.ts';
export {
  isLoopback,
  privateInterfaceNames,
  selectFirstAddress,
  withoutContainerBridges,
} from './interfaces.ts';
export { canonicalIp, formatIp, networkContains, parseIp, parseNetwork } from './ip.ts';
export { tcpTransportDefaults } from './tcp/options.ts';
