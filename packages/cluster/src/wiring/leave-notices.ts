import { sleep } from '@ml/runtime';
import type { FeatureContext } from '../peers/context.ts';

/** The topic by which a member says that it is about to leave. */
const TOPIC = '@ml/leaving';
/**
 * The data of a leaving member's last message on that topic. That message gets `MIN_FAREWELL_MS` even after the
 * deadline.
 */
const FAREWELL = 'farewell';
const MIN_FAREWELL_MS = 250;
/** How long a leaving member waits for the others to confirm the first message. */
const ANNOUNCE_LIMIT_MS = 1000;
const HANDLERS_POLL_MS = 10;
const LEAVING_EARLY = 'leaving before all work is done: give leave() a longer timeoutMs';

/** The first and the last message of a member that leaves. */
export class LeaveNotices {
  readonly #context: FeatureContext;
  /** The deadline of a leave that has begun. */
  #leavesAt: number | undefined;

  /** Create it before the features, so that a newcomer hears of the leave before it hears from them. */
  constructor(context: FeatureContext) {
    const { members, messages } = context;
    this.#context = context;
    messages.handle(TOPIC, (data, { id }) => members.part(id, data === FAREWELL));
    members.watch((change) => {
      if (change.type === 'join' && this.#leavesAt !== undefined)
        messages.send(change.member, TOPIC, undefined);
    });
  }

  /** Gives up this member's keys, then waits for running handlers. Never rejects. */
  async announce(limitMs: number): Promise<void> {
    const { runtime, members, messages, signal } = this.#context;
    const endsAt = runtime.clock.now() + limitMs;
    this.#leavesAt = endsAt;
    members.part(members.id);
    // A member's messages arrive in order, so after its answer it sends no further request about our keys.
    await messages.askAll(TOPIC, undefined, Math.min(limitMs, ANNOUNCE_LIMIT_MS));
    messages.drain();
    while (messages.running > 0 && !signal.aborted) {
      if (runtime.clock.now() >= endsAt) {
        runtime.log.warn({ runningHandlers: messages.running }, LEAVING_EARLY);
        return;
      }
      await sleep(runtime, HANDLERS_POLL_MS);
    }
  }

  /**
   * The last message, after {@link announce}. Its answers confirm that all earlier ones have arrived. It also reaches each
   * member before the process ends, which gossip does not. Never rejects.
   */
  async farewell(): Promise<void> {
    const { runtime, messages } = this.#context;
    const leftMs = (this.#leavesAt ?? 0) - runtime.clock.now();
    const unconfirmed = await messages.askAll(TOPIC, FAREWELL, Math.max(leftMs, MIN_FAREWELL_MS));
    if (unconfirmed.length > 0) runtime.log.warn({ unconfirmed }, LEAVING_EARLY);
  }
}
