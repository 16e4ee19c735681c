export {
  /** @deprecated Internal to the `@ml` packages. */
  seedIps,
} from './join/advertise.ts';
export {
  /** @deprecated Internal to the `@ml` packages. */
  listenToJoin,
} from './join/node-listen.ts';
export {
  /** @deprecated Internal to the `@ml` packages. */
  normaliseJoinOptions,
} from './join/node-options.ts';
export {
  /** @deprecated Internal to the `@ml` packages. */
  joinFault,
} from './join/node-validate.ts';
export type { BroadcastOptions } from './member/broadcaster.ts';
export {
  type JoinedMemberlist,
  type JoinMemberlistOptions,
  joinMemberlist,
} from './member/node-join-memberlist.ts';
export {
  type NetworkOptions,
  /** @deprecated Internal to the `@ml` packages. */
  networkKeysFault,
} from './settings/keys.ts';
export { createKeyring } from './settings/node-keyring.ts';
