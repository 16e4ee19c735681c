import { StaticResolver } from '@ml/dns-discovery/testing';
import type { Transport } from '@ml/transport';
import { expect, test } from 'vitest';
import { prepareCluster } from '../src/base/cluster-node.ts';
import type { Cluster, ClusterEvent } from '../src/index.ts';
import { changedTransport, changedWrites } from './support/changed-transport.ts';
import { RejectingFirewall } from './support/rejecting-firewall.ts';
import { World } from './support/world.ts';

const namesOf = (cluster: Cluster): readonly string[] =>
  cluster.members.map(({ name }) => name).sort();

/** The events of a cluster from now on, as `leave b dead`. */
function record(cluster: Cluster): readonly string[] {
  const seen: string[] = [];
  const textOf = (event: ClusterEvent): string => {
    if (event.type === 'dropped') return event.type;
    if (event.type !== 'leave') return `${event.type} ${event.member.name}`;
    return `leave ${event.member.name} ${event.reason}${event.refused ? ' refused' : ''}`;
  };
  void (async () => {
    for await (const event of cluster.events()) seen.push(textOf(event));
  })();
  return seen;
}

test('members find each other, with what they say about themselves', async () => {
  const world = new World();
  const [a, b] = await world.start(['a', 'b'], { meta: { http: 3000 } });
  expect(namesOf(a.cluster)).toEqual(['a', 'b']);
  expect(a.cluster.members).toEqual(b.cluster.members);
  expect(a.cluster.members).toContainEqual(b.cluster.self);
  expect(b.cluster.self).toMatchObject({ name: 'b', host: '10.0.0.2', meta: { http: 3000 } });
});

test('the log says who joins and who leaves', async () => {
  const world = new World();
  const [a, b] = await world.start(['a', 'b']);
  const member = b.cluster.self.id;
  await world.runtime.settle(b.cluster.leave());
  await world.runtime.runFor(1000);
  const lines = a.log.lines.filter(({ level }) => level === 'info').map(({ message }) => message);
  expect(a.log.lines).toContainEqual({
    level: 'info',
    fields: { member, address: '10.0.0.2:7946' },
    message: 'member joined',
  });
  expect(lines.at(-1)).toBe('member left');
});

test('a member that finds only itself says so, and warns if that does not change', async () => {
  const world = new World();
  const [a] = await world.start(['a'], { join: ['10.0.0.1:7946'] });
  const messages = () => a.log.lines.map(({ message }) => message);
  expect(messages()).toEqual([
    'reached members at startup',
    'no other members yet',
    'waiting to join',
    'still no other members; if some run, check the addresses to join',
    'the wait to join is over',
  ]);
});

test('two members can have one name, and still have their own ids', async () => {
  const world = new World();
  const [a, b] = await world.start(['web', 'web']);
  expect(namesOf(a.cluster)).toEqual(['web', 'web']);
  expect(a.cluster.self.id).not.toBe(b.cluster.self.id);
});

test('a killed process is known to be dead within 0.1 s, if its machine lives', async () => {
  const world = new World();
  const [a, b, c] = await world.start(['a', 'b', 'c']);
  const events = [record(a.cluster), record(c.cluster)];
  b.kill();
  await world.runtime.runFor(100);
  for (const seen of events) expect(seen.at(-1)).toBe('leave b dead refused');
  expect(namesOf(a.cluster)).toEqual(['a', 'c']);
});

test('a closed port on loopback proves that the process has ended', async () => {
  const world = new World();
  const start = (name: string, host: string) =>
    world.runtime.settle(world.startOne(name, { join: ['127.0.0.1:7946'] }, host));
  const [a, b] = [await start('a', '127.0.0.1'), await start('b', '127.0.0.2')];
  await world.runtime.runFor(3000);
  const events = record(a.cluster);
  b.kill();
  await world.runtime.runFor(100);
  expect(events).toEqual(['leave b ended']);
});

test('a firewall that rejects does not make a live member count as ended', async () => {
  const world = new World();
  const firewall = new RejectingFirewall(world.network);
  const [a] = await world.start(['a'], { transport: firewall.transport('10.0.1.1') });
  await world.start(['b'], { join: ['10.0.1.1:7946'], transport: firewall.transport('10.0.1.2') });
  const events = record(a.cluster);
  const rule = firewall.reject('10.0.1.1', '10.0.1.2');
  await world.runtime.runFor(10_000);
  rule[Symbol.dispose]();
  await world.runtime.runFor(10_000);
  expect(events).toEqual(['leave b dead refused', 'excluded a', 'join b', 'dropped']);
});

test('a process that is started again at once replaces the old one at the same address', async () => {
  const world = new World();
  const [a, b] = await world.start(['a', 'b', 'c']);
  const events = record(a.cluster);
  b.kill();
  await world.runtime.settle(world.startOne('again', {}, b.host));
  await world.runtime.runFor(1000);
  expect(events).toContain('join again');
  expect(events.findLast((event) => event.startsWith('leave'))).toBe('leave b ended');
});

test('at the pace of Grafana a killed process is suspected first, and declared dead later', async () => {
  const world = new World();
  const [a, b] = await world.start(['a', 'b', 'c'], { detector: 'grafana' });
  const events = record(a.cluster);
  b.kill();
  await world.runtime.runFor(10_000);
  expect(events).toEqual([]);
  await world.runtime.runFor(120_000);
  expect(events).toEqual(['leave b dead refused']);
});

test('a lost machine is known to be dead within 3 s', async () => {
  const world = new World();
  const [a, b, c] = await world.start(['a', 'b', 'c']);
  const events = [record(a.cluster), record(c.cluster)];
  world.network.kill(b.host);
  await world.runtime.runFor(3000);
  for (const seen of events) expect(seen).toEqual(['leave b dead']);
});

test('five of twenty members that are lost at once are known to be dead within 5 s', async () => {
  const world = new World();
  const names = Array.from({ length: 20 }, (_, at) => `member-${at}`);
  const members = await world.start(names);
  const lost = members.filter((_, at) => at % 4 === 0);
  const left = members.filter((member) => !lost.includes(member));
  for (const { host } of lost) world.network.kill(host);
  await world.runtime.runFor(5000);
  for (const { cluster } of left) {
    expect(namesOf(cluster)).toEqual(left.map(({ cluster }) => cluster.self.name).sort());
  }
});

test('a pause of 1.5 s kills nobody', async () => {
  const world = new World();
  const [a, b, c] = await world.start(['a', 'b', 'c']);
  const events = [record(a.cluster), record(c.cluster)];
  for (let time = 0; time < 20; time += 1) {
    const frozen = b.freeze();
    await world.runtime.runFor(1500);
    frozen[Symbol.dispose]();
    await world.runtime.runFor(3000 + 37 * time);
  }
  for (const seen of events) expect(seen).toEqual([]);
});

test('a frozen member is dead after 6 s, comes back when it wakes, and refuses connections when it is killed', async () => {
  const world = new World();
  const [a, b] = await world.start(['a', 'b', 'c']);
  const events = record(a.cluster);
  const frozen = b.freeze();
  await world.runtime.runFor(6000);
  expect(events).toEqual([]);
  await world.runtime.runFor(1500);
  expect(events).toEqual(['leave b dead']);
  frozen[Symbol.dispose]();
  await world.runtime.runFor(3000);
  expect(events).toEqual(['leave b dead', 'join b']);
  expect(b.cluster.members).toHaveLength(3);
  b.freeze();
  await world.runtime.runFor(35_000);
  b.kill();
  await world.runtime.runFor(60_000);
  expect(events.slice(2)).toEqual(['leave b dead', 'leave b dead refused']);
});

test.each([5, 20, 31, 45, 300])(
  'members that were cut off for %i s find each other again',
  async (seconds) => {
    const world = new World();
    const [a, b, c] = await world.start(['a', 'b', 'c']);
    const cut = world.network.partition([a.host, c.host], [b.host]);
    await world.runtime.runFor(seconds * 1000);
    expect(namesOf(a.cluster)).toEqual(['a', 'c']);
    expect(namesOf(b.cluster)).toEqual(['b']);
    cut[Symbol.dispose]();
    await world.runtime.runFor(seconds > 60 ? 35_000 : 5000 + 200 * seconds);
    for (const { cluster } of [a, b, c]) expect(namesOf(cluster)).toEqual(['a', 'b', 'c']);
  },
);

test('a member that leaves is told from one that dies, and other data is news', async () => {
  const world = new World();
  const [a, b] = await world.start(['a', 'b']);
  const events = record(a.cluster);
  b.cluster.setMeta({ busy: true });
  await world.runtime.runFor(1000);
  expect(a.cluster.members[1 - a.cluster.members.indexOf(a.cluster.self)]?.meta).toEqual({
    busy: true,
  });
  await world.runtime.settle(b.cluster.leave());
  await world.runtime.settle(b.cluster.close());
  await world.runtime.runFor(10_000);
  expect(events).toEqual(['update b', 'leave b left']);
});

test('the fast detector complains about members of other software, the one for Grafana does not', async () => {
  const world = new World();
  const [fast] = await world.start(['fast']);
  const [slow] = await world.start(['slow'], { detector: 'grafana' });
  const runtime = world.runtime.node('pyroscope');
  const foreign = prepareCluster({
    name: 'pyroscope',
    join: ['10.0.0.1:7946'],
    runtime,
    transport: world.network.transport({ host: '10.0.0.9', port: 7946 }),
    resolver: new StaticResolver({ random: runtime.random }),
  });
  await world.runtime.settle(foreign.start());
  await world.runtime.runFor(2000);
  const errorsOf = ({ log }: typeof fast) => log.lines.filter(({ level }) => level === 'error');
  expect(errorsOf(fast)).toMatchObject([{ message: expect.stringContaining('"grafana"') }]);
  expect(errorsOf(slow)).toEqual([]);
  expect(fast.cluster.members).toContainEqual(
    expect.objectContaining({ name: foreign.kv.name, meta: {} }),
  );
});

test('a member can refute a suspicion even where new connections are slow, as with TLS under load', async () => {
  const world = new World();
  /** A transport that needs 2 s for each packet with a connection of its own. */
  const slow = (host: string): Transport => {
    const inner = world.network.transport({ host, port: 7946 });
    return changedTransport(inner, {
      sendPacket: (to, bytes) =>
        void world.runtime.timers.after(2000, () => inner.sendPacket(to, bytes)),
    });
  };
  const join = ['10.0.1.1:7946'];
  const a = await world.runtime.settle(
    world.startOne('a', { join, transport: slow('10.0.1.1') }, '10.0.2.1'),
  );
  await world.runtime.settle(
    world.startOne('b', { join, transport: slow('10.0.1.2') }, '10.0.2.2'),
  );
  await world.runtime.runFor(10_000);
  const events = record(a.cluster);
  for (let time = 0; time < 10; time += 1) {
    const paused = world.network.pause('10.0.1.2');
    await world.runtime.runFor(800);
    paused[Symbol.dispose]();
    await world.runtime.runFor(5000 + 37 * time);
  }
  expect(events).toEqual([]);
});

test('a member that was paused reads what the others said before it declares one of them dead', async () => {
  const world = new World();
  const [a, b] = await world.start(['a', 'b', 'c']);
  const events = record(a.cluster);
  for (let time = 0; time < 10; time += 1) {
    // Now a suspects b, and b refutes that while a stands still.
    const first = b.freeze();
    await world.runtime.runFor(800);
    first[Symbol.dispose]();
    const second = a.freeze();
    await world.runtime.runFor(1500);
    second[Symbol.dispose]();
    await world.runtime.runFor(5000 + 37 * time);
  }
  expect(events).toEqual([]);
});

test('members that run for an eighth of the time declare nobody dead', async () => {
  const world = new World();
  const processes = await world.start(['a', 'b', 'c']);
  const events = processes.map(({ cluster }) => record(cluster));
  const pauses = processes.map((process) => process.freeze());
  for (let round = 0; round < 100; round += 1) {
    for (const [at, process] of processes.entries()) {
      pauses[at]?.[Symbol.dispose]();
      await world.runtime.runFor(100);
      pauses[at] = process.freeze();
    }
    await world.runtime.runFor(500);
  }
  expect(events).toEqual([[], [], []]);
});

test('a member whose messages arrive is not declared dead, although its answers are late', async () => {
  const world = new World();
  const inner = world.network.transport({ host: '10.0.1.1', port: 7946 });
  let delayMs = 0;
  const late = changedWrites(inner, async (stream, bytes) => {
    world.runtime.timers.after(delayMs, () => void stream.write(bytes).catch(() => {}));
  });
  const transport = changedTransport(late, { sendPacket: () => {} });
  const [a] = await world.start(['a']);
  const b = await world.runtime.settle(world.startOne('b', { transport }));
  await world.runtime.runFor(3000);
  a.cluster.handle('news', () => {});
  const events = record(a.cluster);
  for (let time = 0; time < 300; time += 1) {
    delayMs = 10 * time;
    b.cluster.broadcast('news', time);
    await world.runtime.runFor(100);
  }
  expect(events).toEqual([]);
});

test('a process that exits right after leave() has left for all, also where gossip is too slow', async () => {
  const world = new World();
  const [leaving, ...others] = await world.start(['a', ...'bcdefghi']);
  const events = others.map(({ cluster }) => record(cluster));
  await world.runtime.settle(leaving.cluster.leave());
  leaving.kill();
  await world.runtime.runFor(1000);
  expect(events).toEqual(others.map(() => ['leave a left']));
});
