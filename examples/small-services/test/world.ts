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
  const sim = await simulate({ program, env: envOf, hostnames: ['app.internal'], ...options });
  await sim.advance('25s');
  return { sim, call: (...args) => sim.replicas.at(-1).call(...args) };
}

/** Pollers of nine feeds that always have two more items, and what they have delivered of each. */
export async function startedPollers(program) {
  const fetch = async (url) => {
    const after = Number(new URL(url).searchParams.get('after'));
    return new Response(`${after + 1}\n${after + 2}`);
  };
  const { sim, call } = await started(program, { replace: { fetch } });
  const delivered = new Map();
  sim.onLog(({ text }) => {
    const [, feed, item] = /^(feed-\d) (\d+)$/.exec(text) ?? [];
    if (feed) delivered.set(feed, [...(delivered.get(feed) ?? []), Number(item)]);
  });
  for (let at = 0; at < 9; at++) await call('addFeed', `feed-${at}`, 'http://feeds');
  await sim.advance('5s');
  const sum = (count) => [...delivered.values()].reduce((total, items) => total + count(items), 0);
  const repeated = () => sum((items) => items.length - new Set(items).size);
  const skipped = () => sum((items) => Math.max(...items) - new Set(items).size);
  return { sim, call, delivered, repeated, skipped };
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
