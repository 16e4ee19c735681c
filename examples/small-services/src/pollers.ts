import { setTimeout } from 'node:timers/promises';
import { joinRing } from '@ml/ring';
import { z } from 'zod';
import { deliver, fetchItems } from './feeds.ts';
import { kv } from './member.ts';

const ring = await joinRing({ kv, name: 'pollers' });
const feeds = kv.values({ prefix: 'feeds/', schema: z.object({ url: z.string() }) });
const checkpoints = kv.values({ prefix: 'offsets/', schema: z.number() });

export const addFeed = (name: string, url: string): Promise<void> => feeds.set(name, { url });
export const removeFeed = (name: string): Promise<boolean> => feeds.delete(name);

ring.runPerKey(
  feeds,
  async (feed, { value, signal, checkpoint: last = 0, commit }) => {
    while (!signal.aborted) {
      const items = await fetchItems(value.url, last);
      for (const item of items) await deliver(feed, item);
      last = items.at(-1) ?? last;
      await commit(last);
      await setTimeout(1000, undefined, { signal });
    }
  },
  { checkpoints },
);
