import type { Runtime } from '@ml/runtime';
import { OverloadedError } from '../errors.ts';
import { EventLoop } from './event-loop.ts';
import { ProgressClock } from './progress-clock.ts';

/** From this lag on, a member would miss probes, so it tells its peers that it is busy. */
export const BUSY_LAG_MS = 250;
/** Calls of one kind that can wait while a peer is busy. Default timeouts no longer bound their number then. */
const MAX_WAITING_CALLS = 50_000;
/** A past peak slows the clock as a lag of this much at most, because backoffs run on it too. */
const MAX_PAST_LAG_MS = 2000;

/** The event-loop lag of a busy member, in milliseconds. */
export interface Lag {
  /** The largest of its last turns. */
  readonly peakMs: number;
  /** What to expect of its next answer. */
  readonly currentMs: number;
}

export interface LoadOptions {
  readonly runtime: Runtime;
  readonly signal: AbortSignal;
  /** The peers that are busy now, by id. */
  readonly busyPeers: () => ReadonlyMap<string, Lag>;
  /** The number of members, this one included. */
  readonly size: () => number;
}

/** How slow this member and its peers are, and the clocks that follow from it. */
export class Load {
  readonly loop: EventLoop;
  /** For default timeouts. It follows the slowest member, because an answer can depend on a third one, such as a backup. */
  readonly clock: ProgressClock;
  /** For consensus. It follows the fastest majority, which can thus replace a leader that is blocked. */
  readonly majorityClock: ProgressClock;
  readonly #options: LoadOptions;

  constructor(options: LoadOptions) {
    const { runtime, signal } = options;
    this.#options = options;
    this.loop = new EventLoop(runtime, signal);
    this.clock = new ProgressClock(runtime, this.loop);
    this.majorityClock = new ProgressClock(runtime, this.loop);
    this.loop.watch((now) => this.#setClocks(now));
  }

  get busyPeers(): ReadonlyMap<string, Lag> {
    return this.#options.busyPeers();
  }

  /** The length of a turn between this member and the fastest of these peers. 0 unless one side is busy. */
  lagMsWith(ids: readonly string[]): number {
    const { busyPeers } = this;
    const theirs = ids.map((id) => busyPeers.get(id)?.currentMs ?? 0);
    return Math.max(this.loop.sustainedLagMs, theirs.length > 0 ? Math.min(...theirs) : 0);
  }

  /** Refuses one more call if too many wait already. @throws {OverloadedError} */
  admit(waiting: number): void {
    if (waiting < MAX_WAITING_CALLS) return;
    const [busy] = this.busyPeers.keys();
    if (busy !== undefined) throw new OverloadedError(busy, waiting);
  }

  #setClocks(now: number): void {
    const busy = [...this.busyPeers.values()];
    const lags = busy.map(({ currentMs }) => currentMs).sort((one, other) => other - one);
    // The first turns of a spike are not sustained yet. Without the peaks, each would use up over 1 s of a timeout.
    const peaks = busy.map(({ peakMs }) => Math.min(peakMs, MAX_PAST_LAG_MS));
    const minority = lags.length > 0 ? Math.floor((this.#options.size() - 1) / 2) : 0;
    this.clock.setPeerLag(now, Math.max(lags[0] ?? 0, ...peaks));
    this.majorityClock.setPeerLag(now, lags[minority] ?? 0);
  }
}
