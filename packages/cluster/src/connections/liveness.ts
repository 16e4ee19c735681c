import { onAbort, type Runtime } from '@ml/runtime';
import { type Address, closeStream, type Transport } from '@ml/transport';
import { afterPoll, type EventLoop } from '../members/event-loop.ts';
import { BUSY_LAG_MS, type Lag } from '../members/load.ts';

/** Most late answers arrive within this time, and need no probe. */
const PROBE_DELAY_MS = 250;
/** Enough for one lost SYN. With the delay it is shorter than a suspicion, so a lost machine is found no later. */
const PROBE_LIMIT_MS = 1200;
/** The interval doubles from here. A busy Node process accepts one connection a turn, so each probe delays a real one. */
const MIN_PROBE_INTERVAL_MS = 3000;
/** A busy member renews its lease this often, if its event loop lets it. */
const HEARTBEAT_MS = 800;

export interface LivenessOptions {
  readonly runtime: Runtime;
  readonly transport: Pick<Transport, 'dial'>;
  readonly address: Address;
  readonly loop: EventLoop;
  /** A member that makes no progress for this long is given up. */
  readonly busyTimeoutMs: number;
  /** Whether the connections in both directions have been closed. A proxy may still accept new ones. */
  readonly hasHungUp: () => boolean;
}

/**
 * Tells a busy member from a dead one without its event loop, after Falcon (Leners and others, SOSP 2011). The kernel of a
 * busy process completes a TCP handshake, that of a crashed one refuses, and a lost machine is silent. See docs/design/overload.md.
 */
export class Liveness implements Disposable {
  readonly #options: LivenessOptions;
  /** `probing`: an answer is late, and the kernel has not decided yet. Only progress or a refutation ends `failed`. */
  #state: 'responsive' | 'probing' | 'accepted' | 'failed' = 'responsive';
  #isSuspect: boolean = false;
  #progressAt: number = Number.NEGATIVE_INFINITY;
  /** Unless it is responsive: since when it has owed an answer. */
  #silentSince = 0;
  #lease: { readonly until: number; readonly lag: Lag } | undefined;
  #timer: Disposable | undefined;
  /** Closes the probes of this silence. Earlier ones stay open, because a proxy gives up on them first. */
  #probes: AbortController | undefined;

  constructor(options: LivenessOptions) {
    this.#options = options;
  }

  /** Whether this member's own event loop lags turn after turn. */
  get hasLongTurns(): boolean {
    return this.#options.loop.sustainedLagMs > 0;
  }

  /** Undefined unless the member is busy, by its own word or by its kernel's. */
  lag(now: number): Lag | undefined {
    const reported = this.#reportedLag(now);
    const isBlocked = this.#state === 'accepted';
    if ((reported === undefined && !isBlocked) || this.#options.hasHungUp()) return undefined;
    const since = isBlocked ? this.#silentSince : this.#progressAt + HEARTBEAT_MS;
    const silentMs = now - since - this.#options.loop.sustainedLagMs;
    return {
      peakMs: Math.max(reported?.peakMs ?? 0, silentMs),
      currentMs: Math.max(reported?.currentMs ?? 0, silentMs),
    };
  }

  /** The lag of the slower side. Silence does not count: a broken connection to a healthy member looks the same. */
  expectedLagMs(now: number): number {
    const ownMs = this.#options.loop.peakLagMs(now);
    return Math.max(ownMs >= BUSY_LAG_MS ? ownMs : 0, this.#reportedLag(now)?.peakMs ?? 0);
  }

  /** As `Transport.liveness`. */
  verdict(now: number): 'slow' | 'undecided' | undefined {
    const { loop, hasHungUp } = this.#options;
    if (hasHungUp()) return undefined;
    const ownLagMs = loop.peakLagMs(now);
    const mayBeUnread =
      ownLagMs >= BUSY_LAG_MS && now - this.#progressAt < HEARTBEAT_MS + 2 * loop.unreadMs(now);
    // A suspicion runs beside the rest of the lease, so that a busy member's lost machine is found when that ends.
    const isOnTime =
      now - this.#progressAt < HEARTBEAT_MS + 2 * (this.#reportedLag(now)?.peakMs ?? -Infinity);
    if (mayBeUnread || isOnTime || this.#state === 'accepted') return 'slow';
    return this.#state === 'probing' || now < (this.#lease?.until ?? now) ? 'undecided' : undefined;
  }

  /** Promises not to give up on the member before that time, unless it hangs up. Replaces the promise before. */
  grant(until: number, lag: Lag): void {
    this.#lease = { until, lag };
  }

  /** Its event loop has sent something. */
  onProgress(now: number): void {
    this.#progressAt = now;
    if (this.#state === 'responsive') return;
    this.#end('responsive');
    if (this.#isSuspect) this.onLate();
  }

  /** An answer of the member is late. Probes its kernel, unless something arrives soon. */
  onLate(): void {
    if (this.#state !== 'responsive') return;
    const now = this.#options.runtime.clock.now();
    const wasBusy = (this.#lease?.lag.peakMs ?? 0) >= BUSY_LAG_MS;
    this.#state = 'probing';
    this.#silentSince = wasBusy ? this.#progressAt : now;
    this.#after(PROBE_DELAY_MS, () => this.#probeIfDue());
  }

  setSuspect(isSuspect: boolean): void {
    this.#isSuspect = isSuspect;
    if (isSuspect) this.onLate();
    else this.#end('responsive');
  }

  /** The member is gone. */
  [Symbol.dispose](): void {
    this.#isSuspect = false;
    this.#lease = undefined;
    this.#end('failed');
  }

  /** Undefined unless it has said that it is busy, and its lease still runs. */
  #reportedLag(now: number): Lag | undefined {
    const lease = this.#lease;
    return lease && now < lease.until && lease.lag.peakMs >= BUSY_LAG_MS ? lease.lag : undefined;
  }

  #probeIfDue(): void {
    const { runtime, busyTimeoutMs } = this.#options;
    const now = runtime.clock.now();
    const leasedMs = this.#reportedLag(now) ? Number(this.#lease?.until) - PROBE_LIMIT_MS - now : 0;
    if (leasedMs >= 1) this.#after(leasedMs, () => this.#probeIfDue());
    else if (now - this.#silentSince >= busyTimeoutMs) this.#end('failed');
    else void this.#runProbe();
  }

  /** Never rejects. */
  async #runProbe(): Promise<void> {
    const { runtime, transport, address, busyTimeoutMs } = this.#options;
    this.#probes ??= new AbortController();
    const { signal } = this.#probes;
    this.#after(PROBE_LIMIT_MS, () => this.#end('failed'));
    try {
      const options = { type: 'messages', isProbe: true, timeoutMs: 0, signal } as const;
      const stream = await transport.dial(address, options);
      onAbort(signal, () => void closeStream(stream, runtime.log));
      if (signal.aborted) return;
      const silentMs = runtime.clock.now() - this.#silentSince;
      const nextMs = Math.min(Math.max(MIN_PROBE_INTERVAL_MS, silentMs), busyTimeoutMs - silentMs);
      this.#state = 'accepted';
      this.#after(Math.ceil(nextMs), () => this.#probeIfDue());
      // A proxy accepts for anybody, and hangs up when it cannot reach its backend. A kernel keeps the connection.
      await stream.source[Symbol.asyncIterator]().next();
    } catch (_refusedOrReset) {
      // As good as a hang-up.
    }
    if (!signal.aborted) this.#end('failed');
  }

  #after(ms: number, run: () => void): void {
    this.#timer?.[Symbol.dispose]();
    this.#timer = afterPoll(this.#options.runtime.timers, ms, run);
  }

  #end(state: 'responsive' | 'failed'): void {
    this.#state = state;
    this.#timer?.[Symbol.dispose]();
    this.#probes?.abort();
    this.#probes = undefined;
  }
}
