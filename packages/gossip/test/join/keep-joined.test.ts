import { StaticResolver } from '@ml/dns-discovery/testing';
import { type Runtime, recordingLogger } from '@ml/runtime';
import { expect, test, vi } from 'vitest';
import { keepJoined } from '../../src/join/keep-joined.ts';
import { Seeds } from '../../src/join/seeds.ts';
import { Cluster } from '../cluster.ts';

function joining(runtime: Runtime, entry: string, defaultPort = 7946) {
  const resolver = new StaticResolver({ random: runtime.random });
  resolver.fail('silent', 'hang');
  const seeds = Seeds.detached({ entries: [entry], defaultPort, resolver, runtime });
  return { runtime, seeds, retransmitFactor: 4 };
}

test('it does not matter who starts first: a member that is alone tries again', async () => {
  await using cluster = new Cluster();
  const first = await cluster.add('first');
  const { memberlist, runtime } = first;
  const entry = '10.0.0.2:7946';
  await cluster.settled(keepJoined(async () => memberlist, joining(runtime, entry)));
  expect(memberlist.memberCount).toBe(1);
  const second = await cluster.add('second');
  await cluster.runFor(6000);
  expect(second.memberlist.memberCount).toBe(2);
});

test('a member that stays alone says so once a minute', async () => {
  await using cluster = new Cluster();
  const { memberlist, runtime } = await cluster.add('alone');
  const log = recordingLogger();
  const entry = '10.0.0.2:7946';
  await cluster.settled(keepJoined(async () => memberlist, joining({ ...runtime, log }, entry)));
  await cluster.runFor(599_000);
  expect(log.lines.filter(({ level }) => level === 'warn').map(({ message }) => message)).toEqual(
    Array.from({ length: 10 }, () => 'no member answered the join: trying again'),
  );
});

test('members that still have each other find a seed that has restarted', async () => {
  await using cluster = new Cluster();
  const seed = await cluster.add('seed');
  const entry = `${seed.host}:7946`;
  for (const name of ['a', 'b']) {
    const { memberlist, runtime } = await cluster.add(name);
    await cluster.settled(keepJoined(async () => memberlist, joining(runtime, entry)));
  }
  await cluster.settled(seed.memberlist.leave({ timeoutMs: 5000 }));
  await cluster.settled(seed.memberlist.close());
  await cluster.runFor(120_000);
  const restarted = await cluster.add('seed-again', { host: seed.host });
  await cluster.runFor(15_000);
  expect(restarted.memberlist.memberCount).toBe(3);
});

test('a seed without a port is sought at the default port, not at that of the member', async () => {
  await using cluster = new Cluster();
  const [a, b] = [await cluster.add('a'), await cluster.add('b')];
  await cluster.settled(
    keepJoined(async () => b.memberlist, joining(b.runtime, `${a.host}:7946,10.0.0.9`, 7000)),
  );
  await cluster.runFor(30_000);
  const join = vi.spyOn(b.memberlist, 'join');
  await cluster.runFor(30_000);
  expect(join.mock.calls[0]?.[0]).toEqual(['10.0.0.9:7000']);
});

test('silent DNS holds the start for at most 10 seconds', async () => {
  await using cluster = new Cluster();
  const { memberlist, runtime } = await cluster.add('alone');
  const entry = 'dns+silent:7946';
  const startedAt = cluster.now;
  await cluster.settled(keepJoined(async () => memberlist, joining(runtime, entry)));
  expect(cluster.now - startedAt).toBeLessThan(11_000);
});

test.each([1, 2, 3])(
  'the member that merges two clusters tells its own side at once (seed %i)',
  async (seed) => {
    await using cluster = new Cluster({ seed });
    const [far] = await cluster.grow(8);
    const fellow = await cluster.add('fellow');
    const host = '10.7.0.1';
    const options = joining(
      cluster.runtime.node('dialler'),
      `${far.host}:7946,${fellow.host}:7946`,
    );
    const create = async (hooks) =>
      (await cluster.add('dialler', { host, options: hooks })).memberlist;
    const cut = cluster.network.partition([host], [far.host]);
    const dialler = await cluster.settled(keepJoined(create, options));
    await cluster.runFor(30_000);
    cut[Symbol.dispose]();
    expect(fellow.memberlist.memberCount).toBe(2);
    await cluster.until(() => dialler.memberCount === 10);
    await cluster.runFor(20);
    expect(fellow.memberlist.memberCount).toBe(10);
  },
);
