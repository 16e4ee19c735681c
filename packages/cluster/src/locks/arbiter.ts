import type { FeatureContext } from '../peers/context.ts';

/** One request of this process for a lock. */
export interface LockClaim {
  /** Unique in this process. */
  readonly id: number;
  readonly name: string;
  readonly ifAvailable: boolean;
}

/** What becomes of a claim. After any event but `granted`, the arbiter has forgotten it. */
export type LockEvent =
  | { readonly type: 'granted'; readonly id: number; readonly token?: number }
  /**
   * `taken`: a claim with `ifAvailable` found a holder. `full`: there are too many claims. `lost`: a held lock was
   * lost.
   */
  | { readonly type: 'taken' | 'full' | 'lost' | 'released'; readonly id: number };

/** Decides who holds each lock: a quorum of the processes, or a store. */
export interface LockArbiter {
  acquire(claim: LockClaim): void;
  /** Ends a claim. One that was granted gets `released` when the lock is free or its lease has ended. */
  release(id: number): void;
  /** Until when nobody else can get a granted lock, as `Clock.now`. */
  validUntil(id: number): number;
  /** Why locks cannot be granted now, with advice. */
  blockedReason(): string | undefined;
  /** Delivers the last releases and hands over this process's duties. Never rejects. */
  leave(): Promise<void>;
}

export interface ArbiterOptions {
  readonly context: FeatureContext;
  readonly leaseMs: number;
  readonly onEvent: (event: LockEvent) => void;
}

/** A database for the option `store` of `Cluster.locks`. Get one from `postgresStore`; its method is internal. */
export interface LockStore {
  openLocks(options: never): unknown;
}
