import type { Address } from '@ml/transport';

/** `suspect`: the member has failed a probe, but is not declared dead yet. `left`: it left gracefully. */
export type MemberState = 'alive' | 'suspect' | 'dead' | 'left';

/** The versions of the gossip protocol (`p…`) and of the application's own protocol (`d…`) that a member speaks. */
export interface ProtocolVersions {
  readonly pMin: number;
  readonly pMax: number;
  readonly pCur: number;
  readonly dMin: number;
  readonly dMax: number;
  readonly dCur: number;
}

/** A member of the cluster, as this member sees it now. */
export interface Member {
  /** Unique in the cluster. */
  readonly name: string;
  readonly address: Address;
  /** The application's metadata about the member, up to 512 bytes. */
  readonly meta: Uint8Array;
  readonly state: MemberState;
  /**
   * The member's logical clock, which it increments with each update about itself. Of two messages about a member, the
   * one with the higher incarnation wins.
   */
  readonly incarnation: number;
  readonly protocol: ProtocolVersions;
}

/** Why this member began to suspect another one. */
export type SuspicionReason =
  /** The member answered no ping of this member: not directly, not through other members, and not over a stream. */
  | 'noAnswer'
  /** Another member has gossiped that it suspects the member. */
  | 'accused'
  /** The member is listed as suspect or dead in the full state of another member. */
  | 'pushPull';

/** A false claim by another member about this one, which is alive. */
export interface Accusation {
  /**
   * The state that is claimed. `alive` means that another member uses our name with other data, or repeats what we
   * announced before a restart.
   */
  readonly claim: MemberState;
  readonly incarnation: number;
  /** Name of the member that says so, or its address if it did not give its name. */
  readonly by: string;
}

/**
 * What happened to a member, as this member sees it. This member gets events about itself, too; the first one is its own
 * `joined`. `member` is the member after the event. After `joined` comes `died` or `left`, and then `joined` again.
 */
export type MemberEvent =
  /** The member was unknown, dead or left, and is alive now. */
  | { readonly type: 'joined'; readonly member: Member }
  /** The member has new metadata. */
  | { readonly type: 'updated'; readonly member: Member }
  /** The member was alive, and is accused now. `refuted`, `died` or `left` follows. */
  | {
      readonly type: 'suspected';
      readonly member: Member;
      /** Name of the member that accuses it. This member itself, unless `reason` is `accused`. */
      readonly by: string;
      readonly reason: SuspicionReason;
      /** How many confirmations reduce the suspicion timeout to its minimum. */
      readonly confirmationsWanted: number;
    }
  /** The member is suspect, and another member accuses it, too. This makes the suspicion shorter. */
  | {
      readonly type: 'confirmed';
      readonly member: Member;
      /** Name of the member that confirms the suspicion. */
      readonly by: string;
      /** Confirmations so far, with this one. */
      readonly confirmations: number;
      readonly confirmationsWanted: number;
    }
  /** The member was suspect, and said with a higher incarnation that it is alive. */
  | { readonly type: 'refuted'; readonly member: Member }
  /** The member was suspect and did not refute in time, or another member declared it dead. */
  | {
      readonly type: 'died';
      readonly member: Member;
      /**
       * Name of the member that declared it dead. After `declareDead()`, that is this member's name. Undefined if this
       * member's own suspicion timed out.
       */
      readonly by: string | undefined;
      /** How long this member suspected it, in milliseconds. 0 if it did not. */
      readonly suspectMs: number;
      /** Confirmations of this suspicion. */
      readonly confirmations: number;
      readonly confirmationsWanted: number;
    }
  /** The member was alive or suspect, and said that it leaves. */
  | { readonly type: 'left'; readonly member: Member }
  /** The member was dead or left, and its name is used at another address now. `joined` follows. */
  | { readonly type: 'reclaimed'; readonly member: Member; readonly previous: Member }
  /** Two members use one name. `existing` stays, and `other` is ignored. */
  | { readonly type: 'conflicted'; readonly existing: Member; readonly other: Member }
  /**
   * Others have made false claims about this member. It has refuted them, unless it is unreachable. `accusation` is the
   * claim with the highest incarnation.
   */
  | { readonly type: 'accused'; readonly member: Member; readonly accusation: Accusation }
  /**
   * No other member can reach this one: it can exchange states with others, but receives no packets from them. The
   * others will declare it dead. The event is repeated every 30 s until a packet arrives.
   */
  | {
      readonly type: 'unreachable';
      readonly member: Member;
      /** The name of the other member that answers at this member's advertised address, if that is the cause. */
      readonly holder?: string;
    }
  /** The reader of the events was too slow, and missed `count` events at this place. */
  | { readonly type: 'dropped'; readonly count: number };
