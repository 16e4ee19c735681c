import type { Stage } from './configuration.ts';
import type { Entry, Payload, Position, Snapshot } from './document.ts';

/** Messages within a group. Each travels with the sender's group, term and incarnation. */
export type GroupBody =
  /** A leader announces its group to processes that are not its members. */
  | { readonly type: 'beacon'; readonly stage: Stage; readonly parent: string }
  /** Asks to become a member. `past` is the document of the group that the sender has given up. */
  | { readonly type: 'join'; readonly address: string; readonly past?: Snapshot }
  /** AppendEntries: takes a document from `previous` to `index`. Without an entry it is a heartbeat. */
  | {
      readonly type: 'append';
      readonly previous: Position;
      readonly index: number;
      readonly entry?: Entry;
      /** Can already equal `index`, if the leader and the receiver together are a majority. */
      readonly commitIndex: number;
      /** Members whose leases this message does not renew. */
      readonly late: readonly string[];
      /** If true, the receiver sends no `ack`. */
      readonly isOneWay?: boolean;
    }
  /** The commit index has advanced. Unlike a heartbeat, it is not acknowledged. */
  | { readonly type: 'commit'; readonly index: number }
  /** InstallSnapshot. */
  | { readonly type: 'snapshot'; readonly snapshot: Snapshot }
  | {
      readonly type: 'ack';
      /** The index of the sender's latest entry of this term, or -1 to ask for a snapshot. */
      readonly index: number;
      /** The sender is a learner, and accepts less frequent heartbeats. */
      readonly canQuiesce?: boolean;
      /** The sender accepts an entry together with its commit. See `#commitsAt` of `Followers`. */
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
  /** Tells a leaving member that a majority holds its removal, so it may stop. */
  | { readonly type: 'release' };

export type GroupMessage = GroupBody & {
  readonly group: string;
  readonly term: number;
  readonly incarnation: number;
};

export type Message =
  | GroupMessage
  /** The sender has no leader. `position` is that of its document. Release 0.12.0 sends none. */
  | {
      readonly type: 'seek';
      readonly incarnation: number;
      readonly hasDocument: boolean;
      readonly position?: Position;
    }
  /** The sender has stopped for good. */
  | { readonly type: 'bye' }
  /** An operator declares that no process runs under these ids or addresses. */
  | { readonly type: 'forget'; readonly names: readonly string[] };

export type MessageOf<Type extends Message['type']> = Extract<Message, { type: Type }>;
