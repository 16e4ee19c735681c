import { sleep } from '@ml/runtime';
import { joinRing } from '../../src/index.ts';
import { cluster, hostOf, seeds } from './stores.ts';

export const SHARDS = Array.from({ length: 12 }, (_, at) => `shard-${at}`);
export const checkpointsOf = (kv) => kv.values({ prefix: 'offsets/' });
export const aborted = (signal) =>
  signal.aborted || new Promise((resolve) => signal.addEventListener('abort', resolve));

/** Workers whose tasks read a checkpoint, drain after their abort, and write the next. `faults` has each start out of order. */
export function consumers({ seed = 1, link, drainMs = 1000, padding = '', ...options } = {}) {
  const world = cluster(seed, link);
  const { runtime, network } = world;
  const shards = new Map(SHARDS.map((key) => [key, { runners: new Set(), offset: 0 }]));
  const [faults, gaps] = [[], []];
  const taskOf =
    (kv) =>
    async (key, { signal, checkpoint, commit }) => {
      const shard = shards.get(key);
      if (shard.runners.size > 0) faults.push(`${key} overlaps`);
      else if (shard.endedAt !== undefined) gaps.push(runtime.now - shard.endedAt);
      shard.runners.add(kv);
      if ((checkpoint?.offset ?? 0) !== shard.offset) faults.push(`${key} is behind`);
      await aborted(signal);
      await sleep(kv.runtime, drainMs);
      await commit({ offset: ++shard.offset, padding });
      shard.runners.delete(kv);
      shard.endedAt = runtime.now;
    };
  const open = async (at, via, store) => {
    const member = await world.openStore(at, via ? seeds(via) : [], store);
    const ring = await joinRing({ kv: member.kv, name: 'workers' });
    const run = () =>
      ring.runPerKey(SHARDS, taskOf(member.kv), {
        checkpoints: checkpointsOf(member.kv),
        handover: {},
        ...options,
      });
    const crash = () => {
      network.kill(hostOf(at));
      member.kv.runtime.pause();
      for (const { runners } of shards.values()) runners.delete(member.kv);
    };
    return { ...member, ring, run, crash, tasks: run() };
  };
  const start = (...args) => runtime.settle(open(...args));
  const grow = async (count) => {
    const all = await runtime.settle(open(1).then((first) => [first]));
    for (let at = 2; at <= count; at++) all.push(await start(at, 1));
    await runtime.runFor(drainMs + 2000);
    return all;
  };
  const served = () => [...shards.values()].filter(({ runners }) => runners.size === 1).length;
  return { ...world, faults, gaps, open, start, grow, served };
}
