import { NO_DEAD_WRITES } from '../codecs/dead-writes.ts';
import type { LwwItem } from '../codecs/lww-item.ts';
import { tableOf } from '../codecs/lww-map.ts';
import { isDead, ValuesMap } from './values-map.ts';

/**
 * The defaults of peers that have lost against a value of this member. That value may have been deleted long ago, which a
 * large state tells only in its last part, with the dead writes. The default is then merged again, with that part.
 */
export class BeatenDefaults {
  readonly #items = new Map<string, LwwItem<unknown>>();

  /** Call it before `news` is merged into `ours`. Returns what to merge. */
  screen(ours: ValuesMap, news: ValuesMap): ValuesMap {
    const [held, arriving] = [tableOf(ours), tableOf(news)];
    if (news.dead === NO_DEAD_WRITES) {
      for (const { name, item } of arriving.values.cellsBefore(1))
        if (held.values.get(name) !== undefined) this.#items.set(name, item);
      return news;
    }
    const freed = [...this.#items].filter(
      ([name]) => arriving.get(name) === undefined && isDead(news.dead, name, held.get(name)),
    );
    this.#items.clear();
    if (freed.length === 0) return news;
    return new ValuesMap(arriving.with(freed), news.dead, news.forgottenUnixMs);
  }
}
