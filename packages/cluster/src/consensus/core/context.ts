import type { Random } from '@ml/runtime';
import type { Message } from './messages.ts';

/** The leader sends heartbeats, and everyone checks their timeouts, at this interval. */
export const TICK_MS = 400;

export interface ConsensusOptions {
  readonly id: string;
  readonly address: string;
  /** The option `voters`, if the program has set it. */
  readonly voters: number | undefined;
  /**
   * Whether the application needs a proven group (see `STAGES`). If so, no new group is founded while a proven one may
   * return.
   */
  readonly needsProof: boolean;
  readonly random: Random;
  /** Whether a member is known to be alive although it answers late. Default: none is. */
  readonly isBusy?: (id: string) => boolean;
}

export type Effect =
  | {
      readonly type: 'send';
      readonly to: readonly string[];
      readonly message: Message;
      /**
       * Whether the core itself notices the loss of this message, so that the transport need not track its delivery.
       */
      readonly isRoutine?: boolean;
    }
  | { readonly type: 'founded'; readonly without: readonly string[] }
  /** This process has left its group, and takes no more input. */
  | { readonly type: 'left' };

/** The clocks, in milliseconds. */
export interface Time {
  /**
   * The clock for timeouts. While this process or the majority is busy, it advances by event-loop turns instead of real
   * time. Otherwise slow members would seem silent.
   */
  readonly now: number;
  /** For the leases that this process holds, which end during a pause too. */
  readonly monotonicMs: number;
  readonly unixMs: number;
}

/** What the parts of the core share. */
export interface Context {
  readonly options: ConsensusOptions;
  readonly time: Time;
  readonly emit: (effect: Effect) => void;
}
