import { StaticResolver } from '@ml/dns-discovery/testing';
import { recordingLogger } from '@ml/runtime';
import { expect, test } from 'vitest';
import { Cluster } from '../cluster.ts';

const counts = (cluster) => cluster.nodes.map(({ memberlist }) => memberlist.memberCount);
const add = (cluster, name, options) =>
  cluster.settled(cluster.add(name, { options: { resolveHost: undefined, ...options } }));

test.for(['10.0.0.1', 'seed:7946', 'dns+seed:7946', ['10.0.0.9', 'seed']].map((join) => [join]))(
  'members with the seeds %j merge after a long partition',
  async ([join]) => {
    const log = recordingLogger();
    await using cluster = new Cluster({ log });
    const resolver = new StaticResolver({ random: cluster.runtime.random });
    resolver.setAddresses('seed', ['10.0.0.1']);
    for (const name of 'abcd') await add(cluster, name, { join, resolver });
    await cluster.runFor(5000);
    expect(counts(cluster)).toEqual([4, 4, 4, 4]);
    {
      using _cut = cluster.network.partition(['10.0.0.1', '10.0.0.2'], ['10.0.0.3', '10.0.0.4']);
      await cluster.runFor(120_000);
      expect(counts(cluster)).toEqual([2, 2, 2, 2]);
    }
    await cluster.runFor(30_000);
    expect(counts(cluster)).toEqual([4, 4, 4, 4]);
    expect(log.lines.filter(({ message }) => message.includes('option'))).toEqual([]);
  },
);

test('a member without seeds dials nobody, and its join() uses the resolver', async () => {
  await using cluster = new Cluster();
  const resolver = new StaticResolver({ random: cluster.runtime.random });
  resolver.setAddresses('seed', ['10.0.0.1']);
  const [a, b] = [await add(cluster, 'a', {}), await add(cluster, 'b', { resolver })];
  await cluster.runFor(60_000);
  expect(counts(cluster)).toEqual([1, 1]);
  await expect(cluster.settled(a.memberlist.join('seed'))).rejects.toThrow('the option resolver');
  expect(await cluster.settled(b.memberlist.join('seed'))).toBe(1);
});

test('onEvent hears of the first join', async () => {
  await using cluster = new Cluster();
  await add(cluster, 'a', {});
  const joined = [];
  const onEvent = (event) => void (event.type === 'joined' && joined.push(event.member.name));
  await add(cluster, 'b', { join: '10.0.0.1', onEvent });
  expect(joined).toContain('a');
});

test('ready() waits for a seed that is down', async () => {
  await using cluster = new Cluster();
  const { memberlist } = await add(cluster, 'a', { join: '10.0.0.2' });
  await expect(cluster.settled(memberlist.ready())).rejects.toThrow('no member has answered');
  await add(cluster, 'b', {});
  await cluster.settled(memberlist.ready());
});

test.for([
  [{ join: 'dns+seed:7946' }, 'the seed "dns+seed:7946" needs the option resolver'],
  [{ join: '10.0.0.1, seed' }, 'the seed "seed" needs the option resolver'],
  [{ join: 'dnssrv+seed', resolveHost: async () => [] }, 'needs the option resolver'],
  [{ join: '10.0.0.2:99999' }, 'not a port'],
  [{ join: 'http://10.0.0.2:7946' }, 'it is a URL'],
  [{ signal: AbortSignal.abort() }, 'the start was aborted'],
  [{ join: () => [] }, 'join is a function'],
  [{ join: [undefined] }, 'addresses such as'],
])('%o is refused', async ([options, message]) => {
  await using cluster = new Cluster();
  await expect(add(cluster, 'a', options)).rejects.toThrow(message);
});

test('a start that is aborted during the first join closes the port', async () => {
  await using cluster = new Cluster();
  const stop = new AbortController();
  const starting = add(cluster, 'a', { join: '10.0.0.99', signal: stop.signal });
  stop.abort();
  await expect(starting).rejects.toMatchObject({ name: 'AbortedError' });
  const { memberlist } = await add(cluster, 'b', {});
  await expect(cluster.settled(memberlist.join('10.0.0.1'))).rejects.toThrow('nobody listens');
});

test('a signal that aborts after the start has no effect', async () => {
  await using cluster = new Cluster();
  const stop = new AbortController();
  await add(cluster, 'a', { join: '10.0.0.2', signal: stop.signal });
  stop.abort();
  await add(cluster, 'b', {});
  await cluster.runFor(10_000);
  expect(counts(cluster)).toEqual([2, 2]);
});
