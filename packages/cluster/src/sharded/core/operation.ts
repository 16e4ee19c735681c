import type { Call } from './completions.ts';
import type { Value } from './value.ts';

interface Write {
  /** The caller's write clock, so that a request which was delayed in a partition loses to later writes. */
  readonly stamp: number;
  /** Undefined where a second attempt does no harm. */
  readonly call: Call | undefined;
}

/** Answers whether it has written. Without a value it deletes. */
export interface SetOperation extends Write {
  readonly type: 'set';
  readonly value: Value | undefined;
  /** 0: no expiry. */
  readonly ttlMs: number;
  /** A key that has a value keeps its expiry. */
  readonly keepsTtl: boolean;
  /** It writes only if the key has this value, or none for `undefined`. */
  readonly condition: { readonly expected: Value | undefined } | undefined;
}

/** A caller's attempt numbers skip to the next multiple of this when answers are lost, and so begin a new epoch. */
export const EPOCH_SIZE: number = 2 ** 32;
export const epochOf = (attempt: number): number => Math.floor(attempt / EPOCH_SIZE);

/** An attempt whose answer was lost with its owner. */
export interface LostAttempt {
  readonly owner: string;
  readonly number: number;
}

/** Answers with a {@link Count}. */
export interface Increment {
  readonly type: 'increment';
  readonly by: number;
  readonly ttlMs: number;
  readonly lost?: readonly LostAttempt[] | undefined;
  /** For hits that were allowed from escrow: the age of each, the oldest first. */
  readonly agesMs?: readonly number[];
}

/** What a member asks of a key's owner. */
export type Operation =
  /** `count` and `decrement` answer with a {@link Count}. */
  | { readonly type: 'get' | 'has' | 'count' }
  | { readonly type: 'decrement'; readonly lost?: readonly LostAttempt[] | undefined }
  | Increment
  | SetOperation
  /** `take` answers with the value, and `delete` whether there was one. */
  | (Write & { readonly type: 'take' | 'delete' })
  /** Takes the key's lease, if it has none or `replaces`. Answers with the token that is then in force. */
  | { readonly type: 'lease'; readonly token: string; readonly replaces: string }
  | { readonly type: 'hasLease'; readonly token: string }
  /** Writes only under this lease, and answers whether it has. */
  | {
      readonly type: 'fill';
      readonly stamp: number;
      readonly token: string;
      readonly value: Value;
      readonly ttlMs: number;
    };

/** Where an operation comes from. */
export interface Origin {
  readonly member: string;
  /** The caller has been refused for long. */
  readonly isOverdue: boolean;
  /** Grows with each batch that the member sends. 0: not known. */
  readonly attempt: number;
}

/** A counter, and the milliseconds until it expires: clocks of machines differ. */
export type Count = readonly [value: number, leftMs: number];

/** A result that the caller turns into an error. */
export interface Failure {
  readonly failure: 'full' | 'type';
  readonly reason: string;
}
