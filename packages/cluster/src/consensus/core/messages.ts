import type { Stage } from './configuration.ts';
import type { Entry, Payload, Position, Snapshot } from './document.ts';

/** Messages within a group. Each travels with the sender's group, term and incarnation. */
export type GroupBody =
  /** From a leader to processes that are not its members. */
  | { readonly type: 'beacon'; readonly stage: Stage; readonly parent: string }
  /** Asks to become a member. `past` is the document of the group that the sender has given up. */
  | { readonly type: 'join'; readonly address: string; readonly past?: Snapshot }
  /** AppendEntries: takes a document from `previous` to `index`. Without an entry it is a heartbeat. */
  | {
      readonly type: 'append';
      readonly previous: Position;
      readonly index: number;
      readonly entry?: Entry;
      /** Can be `index` already, if the leader and the receiver are a majority. */
      readonly commitIndex: number;
      /** Members whose leases this message does not renew. */
      readonly late: readonly string[];
      /** It is not acknowledged. */
      readonly isOneWay?: boolean;
    }
  /** The commit index has advanced. Unlike a heartbeat, it is not acknowledged. */
  | { readonly type: 'commit'; readonly index: number }
  /** InstallSnapshot. */
  | { readonly type: 'snapshot'; readonly snapshot: Snapshot }
  | {
      readonly type: 'ack';
      /** What the sender holds in this term, or -1. */
      readonly index: number;
      /** It waits longer for heartbeats. */
      readonly canQuiesce?: boolean;
      /** It can take an entry that commits by its arrival. */
      readonly canCommit?: boolean;
    }
  | { readonly type: 'requestVote'; readonly isPreVote: boolean; readonly position: Position }
  | { readonly type: 'vote'; readonly isPreVote: boolean }
  /** Leadership transfer: campaign now. */
  | { readonly type: 'timeoutNow' }
  /** Between a member's application and the leader's. */
  | { readonly type: 'request'; readonly payload: Payload }
  | { readonly type: 'reply'; readonly payload: Payload }
  | { readonly type: 'leave' }
  /** A majority holds the removal of a member that leaves. */
  | { readonly type: 'release' };

export type GroupMessage = GroupBody & {
  readonly group: string;
  readonly term: number;
  readonly incarnation: number;
};

export type Message =
  | GroupMessage
  /** The sender has no leader. */
  | { readonly type: 'seek'; readonly incarnation: number; readonly hasDocument: boolean }
  /** The sender has stopped for good. */
  | { readonly type: 'bye' }
  /** An operator declares that no process runs under these ids or addresses. */
  | { readonly type: 'forget'; readonly names: readonly string[] };

export type MessageOf<Type extends Message['type']> = Extract<Message, { type: Type }>;
