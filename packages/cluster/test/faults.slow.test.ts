import { assert, type Random, seededRandom } from '@ml/runtime';
import { expect, test } from 'vitest';
import { type Process, World } from './support/world.ts';

/** Does something to a cluster, and returns the processes that are left. */
type Fault = (world: World, processes: readonly Process[], random: Random) => Promise<Process[]>;

const kill: Fault = async (_world, [first, victim, ...others]) => {
  assert(first !== undefined && victim !== undefined, 'there are two processes');
  victim.kill();
  return [first, ...others];
};

const leave: Fault = async (world, [first, victim, ...others]) => {
  assert(first !== undefined && victim !== undefined, 'there are two processes');
  await world.runtime.settle(victim.cluster.leave());
  await world.runtime.settle(victim.cluster.close());
  return [first, ...others];
};

const start: Fault = async (world, processes) => [
  ...processes,
  await world.runtime.settle(world.startOne('new')),
];

const freeze: Fault = async (world, processes, random) => {
  using _frozen = processes.at(-1)?.freeze();
  await world.runtime.runFor(random.int(20_000));
  return [...processes];
};

const cut: Fault = async (world, processes, random) => {
  const hosts = random.shuffle(processes.map(({ host }) => host));
  const half = Math.floor(hosts.length / 2);
  using _cut = world.network.partition(hosts.slice(0, half), hosts.slice(half));
  await world.runtime.runFor(random.int(60_000));
  return [...processes];
};

test.each([1, 2, 3, 4, 5, 6])(
  'after any faults all members know each other, and all answer (seed %i)',
  async (seed) => {
    const world = new World(seed);
    const random = seededRandom(seed);
    let processes: readonly Process[] = await world.start(['a', 'b', 'c', 'd', 'e', 'f']);
    for (const fault of random.shuffle([
      kill,
      kill,
      leave,
      start,
      start,
      freeze,
      freeze,
      cut,
      cut,
    ])) {
      const [first, ...others] = processes;
      assert(first !== undefined, 'the first process always lives: all join it');
      processes = await fault(world, [first, ...random.shuffle(others)], random);
      await world.runtime.runFor(random.int(8000));
    }
    await world.runtime.runFor(60_000);
    const clusters = processes.map(({ cluster }) => cluster);
    const ids = new Set(clusters.map(({ self }) => self.id));
    for (const cluster of clusters) {
      expect(new Set(cluster.members.map(({ id }) => id))).toEqual(ids);
      cluster.handle('who', () => cluster.self.id);
    }
    const answers = clusters.flatMap((cluster) =>
      cluster.members.map((member) => cluster.request(member, 'who', undefined)),
    );
    expect(new Set(await world.runtime.settle(Promise.all(answers)))).toEqual(ids);
  },
);

test('every member hears of updates and lost machines, although most gossip goes to the dead', async () => {
  const world = new World();
  const processes = await world.start([...'abcdefghijklmn']);
  for (const process of processes.slice(5)) process.kill();
  await world.runtime.runFor(500);
  const living = processes.slice(0, 5);
  for (let round = 0; round < 20; round += 1) {
    living[0]?.cluster.setMeta({ round });
    await world.runtime.runFor(200);
    const known = living.map(({ cluster }) => cluster.members.find(({ meta }) => 'round' in meta));
    expect(known.map((member) => member?.meta)).toEqual(living.map(() => ({ round })));
  }
  for (const lost of living.splice(3)) {
    world.network.kill(lost.host);
    lost.kill();
  }
  await world.runtime.runFor(4500);
  expect(living.map(({ cluster }) => cluster.members.length)).toEqual([3, 3, 3]);
});
