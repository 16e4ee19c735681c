import type { Call } from './completions.ts';
import type { Value } from './value.ts';

interface Write {
  /** The caller's write clock, so that a request which was delayed in a partition loses to later writes. */
  readonly stamp: number;
  /** Identifies the write, so that a retry is not applied twice. Undefined if a retry is harmless. */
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

/**
 * When answers are lost, a caller's attempt numbers skip to the next multiple of this. Each such range of numbers is an
 * *epoch*.
 */
export const EPOCH_SIZE: number = 2 ** 32;
export const epochOf = (attempt: number): number => Math.floor(attempt / EPOCH_SIZE);

/** An attempt that got no answer, because its owner was lost. */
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
  /** For hits that a member has allowed from its local allowance (see `escrow/`): the age of each, the oldest first. */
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
  /**
   * Takes the key's lease for a `fill`, if the key has no lease or has the token `replaces`. Answers with the token
   * that is then in force.
   */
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
  /** Whether the caller's attempts have been refused for a long time. */
  readonly isOverdue: boolean;
  /** Grows with each batch that the member sends. 0: not known. */
  readonly attempt: number;
}

/**
 * A counter's value, and the milliseconds until it expires. The time is relative, because the clocks of machines
 * differ.
 */
export type Count = readonly [value: number, leftMs: number];

/** A result that the caller turns into an error. */
export interface Failure {
  readonly failure: 'full' | 'type';
  readonly reason: string;
}
