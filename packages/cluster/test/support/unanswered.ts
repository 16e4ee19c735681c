import { contextOf } from '../../src/peers/context.ts';
import type { Process } from './fleet.ts';

/**
 * Blocks a process after it has applied operations on sharded stores, and before it has sent their answers. `pause()` alone
 * cannot, because it lets microtasks run. Create it before the stores.
 */
export class Unanswered {
  readonly #process: Process;
  #held: Promise<void> | undefined;

  constructor(process: Process) {
    const { messages, members } = contextOf(process.cluster, 'a simulation');
    const handle = messages.handle.bind(messages);
    const { health } = members;
    const untilLeased = health.untilLeased.bind(health);
    this.#process = process;
    // A microtask that runs during a pause would really run after it.
    health.untilLeased = (now) =>
      process.isPaused ? process.sleep(0).then(() => untilLeased()) : untilLeased(now);
    messages.handle = (topic, handler, ...rest) => {
      if (!topic.startsWith('@ml/store/operations')) return handle(topic, handler, ...rest);
      const holding: typeof handler = (...request) => {
        const answer = handler(...request);
        return this.#held?.then(() => answer) ?? answer;
      };
      return handle(topic, holding, ...rest);
    };
  }

  /** The process applies what arrives within `afterMs`, and then pauses. It sends the answers when it is resumed. */
  blockAfter(afterMs: number): void {
    const process = this.#process;
    this.#held = process.sleep(afterMs / 1000).then(async () => {
      process.pause();
      await process.sleep(0);
      this.#held = undefined;
    });
  }
}
