import type { Runtime, Timer } from '@ml/runtime';
import type { Transport } from '@ml/transport';
import { PAUSE_MS } from './core/timer-table.ts';

/** Shorter than a long turn, so that each has one sample. */
const SAMPLE_INTERVAL_MS = 100;
/** Sampling ends after this time without lag or a backlog. */
const CALM_MS = 2000;
/** A shorter backlog is an ordinary burst. */
const MIN_BACKLOG_MS = 1000;
/** During a longer turn, peers give up on this member's connections, and stop sending to it. */
const LOSSY_TURN_MS = 5000;
/** The same for peers that dial for each packet: a TLS handshake takes two turns, and dskit gives it 2 s. */
const LOSSY_DIAL_TURN_MS = 800;
const REPORT_INTERVAL_MS = 500;
/** The log has one line for each spike that lasts this long, and no second one until a minute has been calm. */
const WARN_AFTER_MS = 5000;
const SPIKE_GAP_MS = 60_000;

export interface LagMonitorOptions {
  readonly runtime: Runtime;
  readonly transport: Transport;
  /** When the protocol's timer is due. Infinity if none is set. */
  readonly dueAt: () => number;
  /** Whether some member opens a connection for each packet. */
  readonly hasDiallingPeers: () => boolean;
  /** Fetches and merges some member's full state. Resolves to whether that worked, and never rejects. */
  readonly pull: () => Promise<boolean>;
  readonly pullIntervalMs: () => number;
}

/**
 * Knows how far this member is behind its cluster, and catches up. Long turns of the event loop delay all input. Input that
 * queues up in the kernel is delayed without bound, so the monitor pulls full states instead. It tells peers of the lag, and
 * sets no timer while the process keeps up. G-78
 */
export class LagMonitor implements Disposable {
  readonly #options: LagMonitorOptions;
  /** A simulated network has no kernel, and its members no event loop. */
  #isEnabled: boolean;
  /** Set while sampling. */
  #timer: Timer | undefined;
  #startedAt = 0;
  #troubledAt: number = Number.NEGATIVE_INFINITY;
  #sampledAt = 0;
  /** While turns are long: input from before this time has been read. Timers run before I/O, so it is the sample before the last. */
  #readUntil: number | undefined;
  /** Input from this span is queued or lost. A pull moves its start to the time at which the pull began. */
  #gap: { readonly from: number; readonly to: number } | undefined;
  #pulledAt: number = Number.NEGATIVE_INFINITY;
  #nextPullAt = 0;
  #nextReportAt = 0;
  #peakLagMs = 0;
  #hasWarned: boolean = false;

  constructor(options: LagMonitorOptions) {
    this.#options = options;
    this.#isEnabled = options.transport.backlogSince !== undefined;
  }

  /** Whether this member lags, or did a moment ago. */
  get isBehind(): boolean {
    return this.#timer !== undefined;
  }

  /** As `Memberlist.behindMs`. */
  get behindMs(): number {
    if (!this.#isEnabled) return 0;
    const now = this.#options.runtime.clock.now();
    // A caller may run in the first long turn, before any timer has been late.
    const dueAt = Math.min(this.#options.dueAt(), this.#timer?.deadline ?? now);
    const blockedSince = now - dueAt > PAUSE_MS ? dueAt : now;
    const gapFrom = this.#gap?.from ?? this.#backlogSince(now) ?? now;
    return now - Math.min(blockedSince, this.#readUntil ?? now, gapFrom);
  }

  /** Starts sampling if this member has fallen behind. Call it before each input to the protocol. */
  check(now: number): void {
    if (this.isBehind || !this.#isEnabled) return;
    const dueAt = Math.min(now, this.#options.dueAt());
    if (now - dueAt <= PAUSE_MS && this.#backlogSince(now) === undefined) return;
    this.#start(now, dueAt);
  }

  /**
   * Runs the join of a member that is alone, and so has no timer that could be late. After a long turn the copied state is
   * already old, and nobody has gossiped the later changes to this member.
   */
  async watchFirstJoin(join: () => Promise<unknown>): Promise<void> {
    const { clock, timers } = this.#options.runtime;
    const startedAt = clock.now();
    let tickedAt = startedAt;
    let longestTurnMs = 0;
    const tick = (): void => {
      longestTurnMs = Math.max(longestTurnMs, clock.now() - tickedAt);
      tickedAt = clock.now();
    };
    using _ticks = this.#isEnabled ? timers.every(SAMPLE_INTERVAL_MS, tick) : undefined;
    await join();
    tick();
    if (!this.#isEnabled || longestTurnMs <= LOSSY_DIAL_TURN_MS) return;
    this.#gap = { from: this.#gap?.from ?? startedAt, to: tickedAt };
    if (!this.isBehind) this.#start(tickedAt, tickedAt - longestTurnMs);
  }

  [Symbol.dispose](): void {
    this.#isEnabled = false;
    this.#timer?.[Symbol.dispose]();
  }

  #start(now: number, since: number): void {
    if (now - this.#troubledAt > SPIKE_GAP_MS) this.#hasWarned = false;
    this.#startedAt = since;
    this.#sampledAt = since;
    this.#sample();
  }

  #sample(): void {
    const { runtime, transport } = this.#options;
    const now = runtime.clock.now();
    const turnMs = now - this.#sampledAt;
    const isLong = turnMs > PAUSE_MS;
    const missedSince =
      this.#backlogSince(now) ?? (this.#isLossy(turnMs) ? this.#sampledAt : undefined);
    if (missedSince !== undefined) this.#gap = { from: this.#gap?.from ?? missedSince, to: now };
    this.#readUntil = isLong ? this.#sampledAt : undefined;
    this.#sampledAt = now;
    if (isLong || this.#gap !== undefined) this.#troubledAt = now;
    if (now - this.#troubledAt >= CALM_MS) {
      this.#timer = undefined;
      this.#peakLagMs = 0;
      transport.connections?.reportLag(0);
      return;
    }
    this.#timer = runtime.timers.after(SAMPLE_INTERVAL_MS, () => this.#sample());
    if (isLong) this.#report(now, turnMs);
    if (this.#gap !== undefined && now >= this.#nextPullAt) void this.#pull(now);
    if (!this.#hasWarned && this.#troubledAt - this.#startedAt >= WARN_AFTER_MS) this.#warn(turnMs);
  }

  #isLossy(turnMs: number): boolean {
    return (
      turnMs > LOSSY_TURN_MS || (turnMs > LOSSY_DIAL_TURN_MS && this.#options.hasDiallingPeers())
    );
  }

  #backlogSince(now: number): number | undefined {
    const since = this.#options.transport.backlogSince?.() ?? now;
    return now - since >= MIN_BACKLOG_MS ? Math.max(since, this.#pulledAt) : undefined;
  }

  #report(now: number, turnMs: number): void {
    // A single pause of an hour must not excuse the next hours of silence.
    this.#peakLagMs = Math.min(LOSSY_TURN_MS, Math.max(turnMs, this.#peakLagMs / 2));
    if (now < this.#nextReportAt) return;
    this.#nextReportAt = now + REPORT_INTERVAL_MS;
    this.#options.transport.connections?.reportLag(this.#peakLagMs);
  }

  /** Pulls overlap, as each takes several turns. */
  async #pull(startedAt: number): Promise<void> {
    const { pull, pullIntervalMs } = this.#options;
    this.#nextPullAt = startedAt + pullIntervalMs();
    if (!(await pull()) || startedAt < this.#pulledAt) return;
    this.#pulledAt = startedAt;
    const to = this.#gap?.to ?? startedAt;
    this.#gap = startedAt >= to ? undefined : { from: startedAt, to };
  }

  #warn(turnMs: number): void {
    this.#hasWarned = true;
    this.#options.runtime.log.warn(
      { turnMs: Math.round(turnMs), behindMs: Math.round(this.behindMs) },
      'this member is behind its cluster because its event loop is busy: shorten synchronous work, or give it more CPU',
    );
  }
}
