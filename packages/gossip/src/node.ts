export type { BroadcastOptions } from './broadcaster.ts';
export { seedIps } from './join/advertise.ts';
export { listenToJoin } from './join/node-listen.ts';
export { normaliseJoinOptions } from './join/node-options.ts';
export { joinFault } from './join/node-validate.ts';
export { type NetworkOptions, networkKeysFault } from './keys.ts';
export {
  type JoinedMemberlist,
  type JoinMemberlistOptions,
  joinMemberlist,
} from './node-join-memberlist.ts';
export { createKeyring } from './node-keyring.ts';
