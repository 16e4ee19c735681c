import type { Address, Sender } from '@ml/transport';
import type { Member } from './events.ts';

/**
 * The application's part of the protocol. The methods are called during a turn of the protocol. They must return at
 * once, and must not call the memberlist, except {@link Memberlist.wakeGossip}. If one throws, that is logged and
 * counted. G-46
 */
export interface Delegate {
  /** The metadata of this member, at most `maxBytes` long. That is 512, less the zone if `zoneRouting` is set. */
  localMeta(maxBytes: number): Uint8Array;
  /**
   * A message of the application has arrived. The bytes do not change later, but may be part of a larger packet: copy
   * them if you keep them for long. `from` is for logs only.
   */
  onMessage(bytes: Uint8Array, from: Sender): void;
  /**
   * Messages for one packet. Each costs its length and `overheadBytes`, all together at most `maxBytes`. Called for
   * each packet that has room left. Call {@link Memberlist.wakeGossip} when there are new messages.
   */
  broadcasts(overheadBytes: number, maxBytes: number): readonly Uint8Array[];
  /** The full state of the application, for a push/pull. Empty: none. */
  localState(isJoin: boolean): Uint8Array;
  /** The full state of the application on another member. Not called if it is empty. */
  mergeRemoteState(bytes: Uint8Array, isJoin: boolean, from: Address): void;
}

/** Decides which members are accepted. As the Alive delegate of memberlist. */
export interface AliveDelegate {
  /** Returns why to ignore the member, undefined to accept it. Called each time a member says that it is alive. */
  refuseAlive(member: Member): string | undefined;
}

/** Decides which clusters become one. As the Merge delegate of memberlist. */
export interface MergeDelegate {
  /**
   * Returns why not to merge with these members, undefined to merge. Called when this member joins others, and when
   * others join this one.
   */
  refuseMerge(members: readonly Member[]): string | undefined;
}

/** Sends data with the answers to pings, and measures round trips. As the Ping delegate of memberlist. */
export interface PingDelegate {
  /** Data for an answer to a ping. It should be small. Default: none. */
  ackPayload?(): Uint8Array;
  /** A member has answered a probe of this one directly, in a packet. */
  onPingComplete(member: Member, roundTripMs: number, payload: Uint8Array): void;
  /** Whether to ping this member over a stream, too. Default: yes, if the configuration has `streamPing`. */
  allowStreamPing?(member: Member): boolean;
}

/** What an application can plug into the protocol. */
export interface Delegates {
  readonly delegate?: Delegate;
  readonly alive?: AliveDelegate;
  readonly merge?: MergeDelegate;
  readonly ping?: PingDelegate;
}
