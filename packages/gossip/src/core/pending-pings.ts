import type { TimerRow, TimerTable } from './timer-table.ts';

/** The callbacks of a ping that awaits its ack. */
export interface PingWaiter {
  onAck(now: number, payload: Uint8Array | undefined, receivedAt: number): void;
  /** Called when a member that was asked for an indirect ping reports that the target did not answer. */
  onNack?(): void;
  /** There was no ack in time. */
  onExpire(now: number): void;
}

interface Pending {
  readonly waiter: PingWaiter;
  readonly expiry: TimerRow;
}

/** The pings of this member that are not answered yet, by sequence number. G-13 */
export class PendingPings {
  readonly #timers: TimerTable;
  readonly #pending = new Map<number, Pending>();
  #lastSeqNo = 0;

  constructor(timers: TimerTable) {
    this.#timers = timers;
  }

  get size(): number {
    return this.#pending.size;
  }

  nextSeqNo(): number {
    this.#lastSeqNo = (this.#lastSeqNo + 1) >>> 0;
    return this.#lastSeqNo;
  }

  /** Waits for the answer to a ping that is about to be sent. Returns the sequence number for that ping. */
  add(expiresAt: number, waiter: PingWaiter): number {
    const seqNo = this.nextSeqNo();
    const expiry = this.#timers.set(expiresAt, (now) => {
      this.#pending.delete(seqNo);
      waiter.onExpire(now);
    });
    this.#pending.set(seqNo, { waiter, expiry });
    return seqNo;
  }

  /** False if no ping with this number waits. */
  ack(now: number, seqNo: number, payload: Uint8Array | undefined, receivedAt: number): boolean {
    const pending = this.#pending.get(seqNo);
    if (pending === undefined) return false;
    this.#timers.cancel(pending.expiry);
    this.#pending.delete(seqNo);
    pending.waiter.onAck(now, payload, receivedAt);
    return true;
  }

  /** False if no ping with this number waits. The ping continues waiting, because other members may still get an answer. */
  nack(seqNo: number): boolean {
    const pending = this.#pending.get(seqNo);
    pending?.waiter.onNack?.();
    return pending !== undefined;
  }
}
