import { fileURLToPath } from 'node:url';
import { simulate } from '@ml/sim/test';

export const sourceOf = (name) => fileURLToPath(new URL(`../src/${name}.ts`, import.meta.url));

export const envOf = ({ address, index }) => ({
  CLUSTER_SECRET: '6f1d0c7be2a94c58a3b07d91e45f28c6',
  POD_IP: address,
  ZONE: 'abc'[index % 3],
});

/** Three replicas of a program, in three zones. */
export async function started(program, options = {}) {
  const sim = await simulate({ program, env: envOf, ...options });
  await sim.advance('25s');
  return { sim, call: (...args) => sim.replicas.at(-1).call(...args) };
}

/** Feeds that always have two more items, and what has been delivered of each. */
export function endlessFeeds() {
  const delivered = new Map();
  const fake = {
    fetchItems: async (_, after) => [after + 1, after + 2],
    deliver: async (feed, item) => void delivered.set(feed, [...(delivered.get(feed) ?? []), item]),
  };
  const sum = (count) => [...delivered.values()].reduce((total, items) => total + count(items), 0);
  return {
    delivered,
    replace: { [sourceOf('feeds')]: fake },
    repeated: () => sum((items) => items.length - new Set(items).size),
    skipped: () => sum((items) => Math.max(...items) - new Set(items).size),
  };
}

/** Appends a line and reads the stream twice a second. A read is wrong if it lacks an acknowledged line. */
export function logTraffic({ sim, call }) {
  const [lines, counts] = [[], { reads: 0, wrong: 0, failed: 0 }];
  const { stop } = sim.every('500ms', async () => {
    try {
      const line = `line-${sim.now}`;
      await call('append', 'app', line);
      lines.push(line);
      const found = new Set(await call('read', 'app'));
      counts.reads += 1;
      counts.wrong += Number(lines.some((one) => !found.has(one)));
    } catch (_refusedOrNoQuorum) {
      counts.failed += 1;
    }
  });
  return { counts, stop };
}
