import type { Timer } from '@ml/runtime';
import { onAbort } from '@ml/runtime/internal';
import type { FeatureContext } from '../peers/context.ts';
import type { Call } from './core/completions.ts';
import { valueBytes } from './core/value.ts';
import { isValue, topicOf } from './protocol.ts';
import type { ShardedStore } from './sharded-store.ts';

/**
 * Ended writes are acknowledged after this time, or sooner once `take` has returned `MAX_TAKEN_BYTES`. The owners keep
 * those values in completion records until then.
 */
const DELAY_MS = 1000;
const MAX_TAKEN_BYTES = 256 * 1024;
/**
 * After this many writes, they are acknowledged as soon as none is open. Until then, each write to their keys also
 * copies their completion records to the backups.
 */
const BURST = 100;

/** Numbers this member's writes, and tells all members which have ended, so that their completion records can go. */
export class Calls {
  readonly #context: FeatureContext;
  readonly #store: ShardedStore;
  readonly #topic: string;
  /** The sequence numbers of the open writes, the oldest first. */
  readonly #open = new Set<number>();
  #lastSequence = 0;
  #acknowledged = 0;
  #takenBytes = 0;
  #timer: Timer | undefined;

  constructor(context: FeatureContext, store: ShardedStore) {
    this.#context = context;
    this.#store = store;
    this.#topic = topicOf(store.topic, 'ended');
    context.messages.handle(this.#topic, (sequence, { id }) => this.#onEnded(id, sequence));
    onAbort(context.signal, () => this.#timer?.[Symbol.dispose]());
  }

  begin(): Call {
    this.#lastSequence += 1;
    this.#open.add(this.#lastSequence);
    this.#acknowledgeSoon();
    return { caller: this.#context.members.id, sequence: this.#lastSequence };
  }

  /** Ends a write that has been answered, or that will not be retried. */
  end({ sequence }: Call, result: unknown): void {
    this.#open.delete(sequence);
    if (isValue(result)) this.#takenBytes += valueBytes(result);
    const endsBurst = this.#open.size === 0 && this.#lastSequence - this.#acknowledged >= BURST;
    const isDue = endsBurst || this.#takenBytes > MAX_TAKEN_BYTES;
    if (isDue && !this.#context.signal.aborted) this.#acknowledge();
    else this.#acknowledgeSoon();
  }

  #acknowledgeSoon(): void {
    const { runtime, signal } = this.#context;
    if (!signal.aborted) this.#timer ??= runtime.timers.after(DELAY_MS, () => this.#acknowledge());
  }

  #acknowledge(): void {
    const { members, messages } = this.#context;
    const [oldest = this.#lastSequence + 1] = this.#open;
    const others = this.#store.peers.view.members.filter((id) => id !== members.id);
    this.#timer?.[Symbol.dispose]();
    this.#timer = undefined;
    this.#acknowledged = oldest - 1;
    this.#takenBytes = 0;
    messages.multicast(others, this.#topic, oldest - 1);
    this.#onEnded(members.id, oldest - 1);
    // Repeat the acknowledgement while writes are open. An owner refuses them as long as it has a wrong sequence
    // number, or the completion record of a large value, from this member.
    if (this.#open.size > 0) this.#acknowledgeSoon();
  }

  #onEnded(caller: string, sequence: unknown): void {
    const { table, peers } = this.#store;
    if (typeof sequence === 'number') table.acknowledge({ caller, sequence }, peers.now());
  }
}
