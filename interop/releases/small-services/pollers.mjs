import { setTimeout } from 'node:timers/promises';
import { joinRing } from '@ml/ring';
import { deliver, fetchItems } from '../../../examples/small-services/src/feeds.ts';
import { kv } from '../../../examples/small-services/src/member.ts';

const ring = await joinRing({ kv, name: 'pollers' });
const [feeds, offsets] = [kv.values({ prefix: 'feeds/' }), kv.values({ prefix: 'offsets/' })];
export const addFeed = (name, url) => feeds.set(name, { url });

async function poll(feed, { value, signal }) {
  let last = (await offsets.get(feed)) ?? 0;
  while (!signal.aborted) {
    const items = await fetchItems(value.url, last);
    for (const item of items) await deliver(feed, item);
    last = items.at(-1) ?? last;
    if (!signal.reason?.isStale) await offsets.set(feed, last);
    await setTimeout(1000, undefined, { signal });
  }
}
ring.runPerKey(feeds, poll, { handover: { checkpointPrefix: 'offsets/' } });
