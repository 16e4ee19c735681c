import type { Address } from '@ml/transport';
import type { CoreContext } from './context.ts';
import { memberOf } from './identity.ts';

/**
 * If no packet arrives for this many probe intervals, this member cannot be reached. Normally, probes bring packets.
 */
const SILENT_INTERVALS = 3;

/**
 * Detects that no other member can reach this one, because it advertises a wrong address or a firewall blocks packets.
 * Then push/pulls that this member starts still work, but no packet arrives. G-56
 */
export class Reachability {
  readonly #context: CoreContext;
  /** The first push/pull that worked after the last packet arrived. Undefined if there was none. */
  #silence: { readonly since: number; readonly peer: Address } | undefined;
  #isReachable: boolean = true;

  constructor(context: CoreContext) {
    this.#context = context;
  }

  get isReachable(): boolean {
    return this.#isReachable;
  }

  /** A packet has arrived. Our own come back if another member advertises the same address, and prove nothing. */
  heard(from: Address): void {
    if (this.#isOwn(from)) return;
    this.#silence = undefined;
    this.#isReachable = true;
  }

  /** A push/pull that this member started has worked. One with itself brings no packets. */
  exchanged(now: number, peer: Address): void {
    if (this.#isOwn(peer)) return;
    this.#silence ??= { since: now, peer };
    if (!this.#isSilent(now)) return;
    this.#isReachable = false;
    const { members, self, emit } = this.#context;
    const entry = members.find(self.name);
    if (entry !== undefined)
      emit({ type: 'event', event: { type: 'unreachable', member: memberOf(entry) } });
  }

  /** A push/pull that this member started has failed. Then the silence has another reason. */
  failed({ host, port }: Address): void {
    const { peer } = this.#silence ?? {};
    if (peer?.host === host && peer.port === port) this.#silence = undefined;
  }

  /**
   * A probe by this member got no answer. If no packet has arrived for long, a push/pull shows which side cannot be
   * reached.
   */
  unanswered(now: number): void {
    if (this.#silence === undefined || !this.#isReachable || !this.#isSilent(now)) return;
    this.#context.emit({ type: 'pushPull', to: [this.#silence.peer] });
  }

  #isOwn({ host, port }: Address): boolean {
    const { address } = this.#context.self;
    return host === address.host && port === address.port;
  }

  #isSilent(now: number): boolean {
    const { probeIntervalMs, neighbourProbeIntervalMs } = this.#context.config;
    if (this.#silence === undefined || probeIntervalMs === 0) return false;
    const intervalMs = Math.max(probeIntervalMs, neighbourProbeIntervalMs);
    return now - this.#silence.since >= SILENT_INTERVALS * intervalMs;
  }
}
