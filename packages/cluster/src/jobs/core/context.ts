import type { Random } from '@ml/runtime';
import type { Message } from './messages.ts';
import type { Refusal, Run, RunId } from './run.ts';

/** The leader sends heartbeats, and everyone checks their timeouts, at this interval. */
export const TICK_MS = 400;

export interface CoreOptions {
  readonly id: string;
  readonly address: string;
  /** The option `voters`, if the program has set it. */
  readonly voters: number | undefined;
  /** Every job is `atMostOnce`, so a group that is not proven would be of no use. */
  readonly needsProof: boolean;
  readonly leaseMs: number;
  readonly random: Random;
}

/** What the quorum or the store tells the process about runs. */
export type RunEvent =
  /** This process is to start the run. */
  | { readonly type: 'granted'; readonly run: Run }
  /** The durable record of a run, unless this process holds it. */
  | { readonly type: 'recorded'; readonly run: Run }
  /** A finished run from the history of a store. */
  | { readonly type: 'seen'; readonly run: Run }
  | { readonly type: 'refused'; readonly run: RunId; readonly reason: Refusal }
  /** The lease of a run in this process could not be renewed. */
  | { readonly type: 'expired'; readonly run: RunId }
  /** This process has decided that a run is lost or skipped. Only one process gets the event. */
  | { readonly type: 'dropped'; readonly run: Run }
  /** Two groups have met, and each had started the run. */
  | { readonly type: 'doubled'; readonly run: Run; readonly other: string };

export type Effect =
  | RunEvent
  | {
      readonly type: 'send';
      readonly to: readonly string[];
      readonly message: Message;
      /** The core would notice its loss, so the transport need not watch it. */
      readonly isRoutine?: boolean;
    }
  | { readonly type: 'founded'; readonly without: readonly string[] }
  /** This process has left its group, and takes no more input. */
  | { readonly type: 'left' };

export interface Time {
  /**
   * Monotonic milliseconds that leave out pauses of this process. After a pause, timers fire before the messages that
   * arrived meanwhile are read, and everyone else would seem silent.
   */
  now: number;
  unixMs: number;
}

/** What the parts of the core share. */
export interface Context {
  readonly options: CoreOptions;
  readonly time: Readonly<Time>;
  readonly emit: (effect: Effect) => void;
}
