import { BoundedMap } from '@ml/runtime/internal';
import type { ShardParts } from './backups.ts';
import { listOf, topicOf } from './protocol.ts';

/** How long a load waits for the other members to confirm its notice. */
const CONFIRM_MS = 250;
const MAX_NOTICES = 1024;

export interface LoadNotice extends Disposable {
  /** Whether no member has written the key since the notice. Never rejects. */
  isUnwritten(): Promise<boolean>;
}

/**
 * Lets an owner tell the other members before it runs the loader of a `fill` for one of its own keys. If the loader
 * blocks the event loop until the owner is declared dead, the others cannot see its lease. Without the notice, each
 * waiting caller would then run the loader and block in turn.
 */
export class LoadNotices {
  /** The lease of each announced load, by id. A member deletes it when it writes that id. */
  readonly tokens: BoundedMap<string, string> = new BoundedMap(MAX_NOTICES);
  readonly #parts: ShardParts;
  readonly #topic: string;

  constructor(parts: ShardParts) {
    const { set } = parts.peers;
    this.#parts = parts;
    this.#topic = topicOf(parts.topic, 'notice');
    parts.context.messages.handle(this.#topic, (data) => {
      const [step, id = '', token = ''] = listOf(data).map(String);
      if (step === 'begin') this.tokens.set(id, token);
      const isKnown = this.tokens.get(id) === token;
      if (step === 'end' && isKnown) this.tokens.delete(id);
      return isKnown;
    });
    // A newcomer could write the key and leave again, unseen by the blocked owner.
    set.watch(({ type, peer: { id } }) => {
      if (type === 'added' && !set.lost.has(id)) this.tokens.clear();
    });
  }

  /** Announces a load to all members. Returns undefined if another member owns the key. Never rejects. */
  async announce(id: string, token: string): Promise<LoadNotice | undefined> {
    const { context, peers, keyOf } = this.#parts;
    const { members, messages } = context;
    const { view } = peers;
    if (view.owners.first(keyOf(id))?.id !== members.id) return undefined;
    const askAll = async (step: string, timeoutMs?: number): Promise<boolean> => {
      const ask = (to: string) =>
        messages.request({ id: to }, this.#topic, [step, id, token], { timeoutMs });
      const answers = await Promise.allSettled(view.members.map(ask));
      return answers.every((answer) => answer.status === 'fulfilled' && answer.value === true);
    };
    // The notice counts only if all members confirm it in time. One that arrives late could follow a write that it
    // would then hide.
    const isKnown = await askAll('begin', CONFIRM_MS + members.health.extraMs('acknowledgement'));
    return {
      isUnwritten: async () => isKnown && view.digest === peers.view.digest && askAll('check'),
      [Symbol.dispose]: () => void askAll('end'),
    };
  }
}
