import { MemberPool } from '@ml/gossip/internal';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { TestCluster } from '../support/cluster.ts';

let cluster: TestCluster;
beforeEach(() => {
  cluster = new TestCluster(1, { link: { latencyMs: [5, 5] } });
});
afterEach(() => cluster.close());

test('an empty name is refused, although a random suffix would hide it', () => {
  const more = { name: '', randomizeName: true };
  expect(() => cluster.prepare({ more })).toThrow('the name of this member is empty');
});

test.each([true, false])(
  'a hung seed delays the start unless startAfterFirstAnswer is set: %s',
  async (startAfterFirstAnswer) => {
    const seeds = [await cluster.start(), await cluster.start()];
    using _hung = cluster.network.pause(seeds[0].ip);
    const before = cluster.runtime.now;
    const { kv } = await cluster.start({
      config: { join: seeds.map(({ ip }) => ip) },
      more: { startAfterFirstAnswer },
    });
    expect(kv.memberlist.member(seeds[1].kv.name).state).toBe('alive');
    expect(cluster.runtime.now - before < 1000).toBe(startAfterFirstAnswer);
  },
);

test('ping gets the round trip to each peer, and its payload', async () => {
  const answers = new Map();
  const ping = {
    ackPayload: () => Uint8Array.of(7),
    onPingComplete: ({ name }, ms, [byte]) => answers.set(name, [ms >= 10, byte]),
  };
  const nodes = await cluster.startMany(2, { more: { ping } });
  await cluster.runtime.runFor(15_000);
  for (const { kv } of nodes) expect(answers.get(kv.name)).toEqual([true, 7]);
});

test('alive keeps the members that it refuses off the list', async () => {
  const alive = {
    refuseAlive: ({ address }) => (address.host === '10.0.0.2' ? 'barred' : undefined),
  };
  const { kv } = await cluster.start({ more: { alive } });
  await cluster.startMany(2);
  await cluster.runtime.runFor(2000);
  const hosts = kv.memberlist.members().map(({ address }) => address.host);
  expect(new Set(hosts)).toEqual(new Set(['10.0.0.1', '10.0.0.3']));
});

test.each([true, false])(
  'stores share their data about a member only with a pool: %s',
  async (isShared) => {
    const [seed, ...others] = await cluster.startMany(3, {
      more: isShared ? { pool: new MemberPool() } : {},
    });
    const [a, b] = others.map(({ kv }) => kv.memberlist.member(seed.kv.name).address);
    expect(a === b).toBe(isShared);
  },
);
