import type { Address } from '@ml/transport';
import { encodeMessage } from '../wire/index.ts';
import type { CoreContext } from './context.ts';
import { memberOf } from './identity.ts';
import type { Outbox } from './outbox.ts';
import { pingFrom } from './ping.ts';
import type { TimerRow } from './timer-table.ts';

/**
 * If no packet arrives for this many probe intervals, this member cannot be reached. Normally, probes bring packets.
 */
const SILENT_INTERVALS = 3;
/** A member that has never received a packet does not wait for probes. It pings its peer once in each step. */
const STEP_MS = 1000;
const FIRST_STEPS = 4;
/** The peer may have been paused until it answered the last push/pull, so it gets this many more pings. */
const LAST_STEPS = 2;

interface Pinging {
  readonly peer: Address;
  /** Pings that are still to be sent. */
  readonly steps: number;
  /** What follows the last one: the verdict, or a push/pull that shows whether the peer is still there. */
  readonly endsInVerdict: boolean;
}

/**
 * Detects that no other member can reach this one, because it advertises a wrong address or a firewall blocks packets.
 * Then push/pulls that this member starts still work, but no packet arrives. G-56
 */
export class Reachability {
  readonly #context: CoreContext;
  readonly #outbox: Outbox;
  /**
   * The first push/pull that worked after the last packet arrived. Undefined if there was none. `since` is moved by the
   * time for which this process was paused.
   */
  #silence: { readonly since: number; readonly peer: Address } | undefined;
  /** The next step of pinging the peer. Any packet cancels it. */
  #step: { readonly timer: TimerRow; readonly endsInVerdict: boolean } | undefined;
  #hasHeard: boolean = false;
  #isReachable: boolean = true;

  constructor(context: CoreContext, outbox: Outbox) {
    this.#context = context;
    this.#outbox = outbox;
  }

  get isReachable(): boolean {
    return this.#isReachable;
  }

  /** Whether no packet has arrived from anybody since that time, although a push/pull had worked. */
  isSilentSince(time: number): boolean {
    return this.#silence !== undefined && (!this.#hasHeard || this.#silence.since <= time);
  }

  /** A packet has arrived. Our own come back if another member advertises the same address, and prove nothing. */
  heard(from: Address): void {
    if (this.#isOwn(from)) return;
    this.#endSilence();
    this.#hasHeard = true;
    this.#isReachable = true;
  }

  /** This process was paused, and has not read the packets that arrived meanwhile. That time is no silence. */
  paused(now: number, pauseMs: number): void {
    if (this.#silence === undefined) return;
    const { since, peer } = this.#silence;
    this.#silence = { since: Math.min(now, since + pauseMs), peer };
    if (this.#step?.endsInVerdict === true) this.#stopPinging();
  }

  /** A push/pull that this member started has worked. One with itself brings no packets. */
  exchanged(now: number, peer: Address): void {
    const { config, timers } = this.#context;
    if (this.#isOwn(peer) || config.probeIntervalMs === 0) return;
    if (this.#context.verifier.isNeeded(peer)) {
      // Packets may be arriving, and waiting unread.
      this.#endSilence();
      // Ask again soon: by the next periodic push/pull, this member may have declared all others dead.
      if (!this.#hasHeard) this.#schedule(now, { peer, steps: FIRST_STEPS, endsInVerdict: false });
      return;
    }
    // After a pause, the answer can be read before the late timers run.
    const pauseMs = timers.pauseMs(now);
    if (pauseMs > 0) this.paused(now, pauseMs);
    this.#silence ??= { since: now, peer };
    if (!this.#isSilent(now)) {
      if (this.#hasHeard || this.#step !== undefined) return;
      this.#schedule(now, { peer, steps: FIRST_STEPS, endsInVerdict: false });
    } else if (!this.#isReachable) {
      this.#report();
    } else if (this.#step?.endsInVerdict !== true) {
      this.#stopPinging();
      this.#ping(now, { peer, steps: LAST_STEPS, endsInVerdict: true });
    }
  }

  /** A push/pull that this member started has failed. Then the silence has another reason. */
  failed({ host, port }: Address): void {
    const { peer } = this.#silence ?? {};
    if (peer?.host === host && peer.port === port) this.#endSilence();
  }

  /**
   * A probe by this member got no answer. If no packet has arrived for long, a push/pull shows which side cannot be
   * reached.
   */
  unanswered(now: number): void {
    if (this.#silence === undefined || !this.#isReachable || !this.#isSilent(now)) return;
    if (this.#step?.endsInVerdict === true) return;
    this.#context.emit({ type: 'pushPull', to: [this.#silence.peer] });
  }

  #ping(now: number, pinging: Pinging): void {
    const { config, pings, self, emit } = this.#context;
    const { peer, steps, endsInVerdict } = pinging;
    this.#step = undefined;
    if (steps > 0) {
      const seqNo = pings.add(now + config.probeTimeoutMs, { onAck: () => {}, onExpire: () => {} });
      // Only the peer's address is known. A ping without a name is for whoever gets it.
      const messages = [encodeMessage(pingFrom(self, seqNo, ''))];
      this.#outbox.send(peer, { messages, payloads: [] }, { checksum: false });
      this.#schedule(now, { peer, steps: steps - 1, endsInVerdict });
    } else if (endsInVerdict) {
      this.#report();
    } else {
      emit({ type: 'pushPull', to: [peer] });
    }
  }

  #schedule(now: number, pinging: Pinging): void {
    const timer = this.#context.timers.set(now + STEP_MS, (at) => this.#ping(at, pinging));
    this.#step = { timer, endsInVerdict: pinging.endsInVerdict };
  }

  #stopPinging(): void {
    this.#context.timers.cancel(this.#step?.timer);
    this.#step = undefined;
  }

  #endSilence(): void {
    this.#silence = undefined;
    this.#stopPinging();
  }

  #report(): void {
    this.#isReachable = false;
    const { members, self, emit } = this.#context;
    const entry = members.find(self.name);
    if (entry !== undefined)
      emit({ type: 'event', event: { type: 'unreachable', member: memberOf(entry) } });
  }

  #isOwn({ host, port }: Address): boolean {
    const { address } = this.#context.self;
    return host === address.host && port === address.port;
  }

  #isSilent(now: number): boolean {
    const { probeIntervalMs, neighbourProbeIntervalMs } = this.#context.config;
    if (this.#silence === undefined) return false;
    const intervalMs = Math.max(probeIntervalMs, neighbourProbeIntervalMs);
    const limitMs = this.#hasHeard ? SILENT_INTERVALS * intervalMs : FIRST_STEPS * STEP_MS;
    return now - this.#silence.since >= limitMs;
  }
}
