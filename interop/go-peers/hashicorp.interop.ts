// Ten members of ours and ten of hashicorp/memberlist in one encrypted, labelled cluster. G-70 to G-72, T-60
import { randomBytes } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';

import { afterAll, beforeAll, describe, expect, test } from 'vitest';

import { BUILD_LIMIT_MS } from '../harness/build.ts';
import { eventually } from '../harness/eventually.ts';
import { Namespace } from '../harness/netns.ts';
import { Host } from './hashicorp/host.ts';
import type { HostEvent } from './hashicorp/protocol.ts';

const LABEL = 'mixed';
const FIRST_PORT = 7000;
const [OLD_KEY, NEXT_KEY] = [32, 16].map((bytes) => randomBytes(bytes).toString('base64'));
/** Longer than two push/pull intervals, which repair what gossip has missed. */
const withinMs = 100_000;
/** All that either side may log: what a member says of a peer that is gone or cut off, or as it is shut down itself. */
const EXPECTED_LINES =
  /Suspect \S+ has failed|Marking \S+ as failed|Refuting a suspect|this member was declared dead|use of closed network connection|Was able to connect to .* over TCP|answers on streams but not to packets|connection refused|nobody listens there|member (is suspect|died)|large UDP packets/;

let namespace: Namespace;
let ours: Host;
let go: Host;
/** The live members. */
const live = new Map<string, { host: Host; port: number; meta: string }>();
const stoppedPorts: number[] = [];
/** The ports that got no UDP for a while. After about 7 s of that, a member of ours says that it is unreachable. */
const portsWithoutUdp: number[] = [];
const events: HostEvent[] = [];
let serial = 0;

const namesOn = (host: Host) =>
  [...live].filter(([, at]) => at.host === host).map(([name]) => name);
const detail = () => `${ours.process.tail()}\n${go.process.tail()}`;

async function pollEvents(): Promise<readonly HostEvent[]> {
  for (const host of [ours, go]) events.push(...(await host.run('events', {})));
  return events;
}

async function allAgree(): Promise<void> {
  const view = Object.fromEntries([...live].map(([name, { meta }]) => [name, meta]));
  const wanted = Object.fromEntries([...live.keys()].map((name) => [name, view]));
  const views = async () => ({ ...(await ours.run('views', {})), ...(await go.run('views', {})) });
  const check = async () => expect(await views()).toEqual(wanted);
  await eventually(check, { what: 'equal views', withinMs, everyMs: 200, detail });
}

/** Changes the metadata of one member on each side, and sends messages between the sides. */
async function exercise({ losesPackets = false } = {}): Promise<void> {
  const [a, b] = [ours, go].map((host) => namesOn(host)[serial++ % 3]);
  const directions = [
    [a, b],
    [b, a],
  ];
  await Promise.all(
    directions.map(async ([name, to]) => {
      const member = live.get(name);
      member.meta = `meta ${serial++} é`.padEnd(200, '.');
      await member.host.run('meta', { name, text: member.meta });
      for (const reliable of [true, false]) {
        const text = `message ${serial++} `.repeat(reliable ? 10_000 : 20);
        const send = () => member.host.run('send', { name, to, text, reliable });
        await send();
        const arrived = async () => {
          if (losesPackets && !reliable) await send();
          const found = (await pollEvents()).some((at) => at.by === to && at.subject === text);
          expect(found).toBe(true);
        };
        await eventually(arrived, { what: `a message from ${name} to ${to}`, detail });
      }
    }),
  );
  await allAgree();
}

/** Drops the UDP packets that match an nftables expression. */
async function dropUdp(match: string): Promise<AsyncDisposable & { dropped(): Promise<number> }> {
  const chain = 'chain in { type filter hook input priority 0; meta l4proto udp';
  await namespace.exec('nft', `table inet faults { ${chain} ${match} counter drop; }; }`);
  return {
    dropped: async () =>
      Number(/packets (\d+)/.exec(await namespace.exec('nft', 'list ruleset'))[1]),
    [Symbol.asyncDispose]: async () => void (await namespace.exec('nft', 'flush ruleset')),
  };
}

beforeAll(async () => {
  namespace = await Namespace.create();
  go = await Host.start('go', namespace);
  ours = await Host.start('ours', namespace);
}, BUILD_LIMIT_MS);

afterAll(async () => {
  for (const part of [ours, go, namespace]) await part?.[Symbol.asyncDispose]();
});

// The steps build on each other, so none can be retried alone.
describe('a mixed cluster', { timeout: 4 * withinMs }, () => {
  test('forms when each member joins one of the other side', async () => {
    for (let index = 0; index < 20; index++) {
      const host = index % 2 === 0 ? go : ours;
      const port = FIRST_PORT + index;
      const join = index === 0 ? [] : [`127.0.0.1:${port - 1}`];
      const args = { name: host.process.name, port, join, keys: [OLD_KEY], label: LABEL };
      live.set(await host.run('add', args), { host, port, meta: '' });
    }
    await allAgree();
    await exercise();
  });

  test("hands Go's piggybacked user messages to our members", async () => {
    const heard = async () => {
      await go.run('broadcast', { name: namesOn(go)[0], text: 'to whoever listens' });
      const by = (await pollEvents()).filter(({ subject }) => subject === 'to whoever listens');
      expect(by.some((event) => live.get(event.by).host === ours)).toBe(true);
    };
    await eventually(heard, { what: 'a broadcast', everyMs: 300 });
  });

  test.each([
    ['ours', 'go'],
    ['go', 'ours'],
  ])('relays a broadcast from %s to the members of %s', async (from, to) => {
    const hosts = { ours, go };
    // Go's own members miss one now and then, so a miss is followed by a new message.
    const reachesAll = async () => {
      const text = `relay ${serial++}`;
      await hosts[from].run('broadcast', { name: namesOn(hosts[from])[0], text });
      const heard = async () => {
        const by = (await pollEvents())
          .filter(({ subject }) => subject === text)
          .map(({ by }) => by);
        expect(by).toEqual(expect.arrayContaining(namesOn(hosts[to])));
      };
      await eventually(heard, { what: text, withinMs: 5000, everyMs: 200 });
    };
    await eventually(reachesAll, { what: 'a relayed broadcast', withinMs: 20_000, detail });
  });

  test('names a path that drops large packets, and no other', async () => {
    const [name] = namesOn(ours);
    const broadcastLarge = () =>
      ours.run('broadcast', { name, text: randomBytes(975).toString('base64') });
    const isNamed = (line) => /large UDP packets are dropped/.test(line);
    // Go answers the padded pings, or the warning would come within 3 s.
    for (const sender of namesOn(ours).slice(1)) {
      await ours.run('broadcast', { name: sender, text: randomBytes(975).toString('base64') });
    }
    await delay(4000);
    expect(ours.process.lines('stderr').filter(isNamed)).toEqual([]);
    await using _fault = await dropUdp('meta length > 1280');
    const named = async () => {
      await broadcastLarge();
      expect(ours.process.lines('stderr').some(isNamed)).toBe(true);
    };
    await eventually(named, { what: 'a warning', withinMs, everyMs: 1000, detail });
  });

  test('rotates its key while it runs', async () => {
    for (const keys of [[OLD_KEY, NEXT_KEY], [NEXT_KEY, OLD_KEY], [NEXT_KEY]]) {
      await ours.run('keys', { keys });
      if (keys[0] === NEXT_KEY && keys.length === 2) await exercise();
      await go.run('keys', { keys });
      await exercise();
    }
  });

  test('agrees through 5% packet loss', async () => {
    await using fault = await dropUdp('numgen random mod 100 < 5');
    while ((await fault.dropped()) < 50) await exercise({ losesPackets: true });
  });

  test('keeps members that get no UDP, by the fallback ping', async () => {
    const ports = [ours, go].map((host) => live.get(namesOn(host)[5]).port);
    portsWithoutUdp.push(...ports);
    {
      await using _fault = await dropUdp(`udp dport { ${ports.join(', ')} }`);
      await ours.process.line(/answers on streams but not to packets.*go-/, withinMs);
      await go.process.line(/Was able to connect to ours-\S+ over TCP/, withinMs);
    }
    await exercise();
    expect((await pollEvents()).filter(({ type }) => type === 'gone')).toEqual([]);
  });

  test.each(['leave', 'kill'] as const)('agrees after a %s on each side', async (command) => {
    for (const host of [ours, go]) {
      const name = namesOn(host).at(-1);
      stoppedPorts.push(live.get(name).port);
      live.delete(name);
      await host.run(command, { name });
    }
    await allAgree();
    await exercise();
  });

  test('logs nothing that it cannot read', () => {
    const lines = [ours, go].flatMap((host) => host.process.lines('stderr'));
    const isToStopped = (line) =>
      stoppedPorts.includes(Number(/Failed fallback TCP ping.*->\S+:(\d+):/.exec(line)?.[1]));
    const isWithoutUdp = (line) =>
      portsWithoutUdp.includes(Number(/can reach this node.*:(\d+)"/.exec(line)?.[1]));
    const isExpected = (line) =>
      EXPECTED_LINES.test(line) || isToStopped(line) || isWithoutUdp(line);
    expect(lines.filter((line) => !isExpected(line))).toEqual([]);
  });

  test.each([
    ['another key', { keys: [OLD_KEY] }, /no key decrypts it/],
    ['no key', { keys: [] }, /it is encrypted, but this member has no keys/],
    ['another label', { label: 'other' }, /compare the label/],
  ])('refuses a member of ours with %s, which logs why', async (_name, change, reason) => {
    const join = [`127.0.0.1:${FIRST_PORT}`];
    const args = { name: 'stranger', port: 0, join, keys: [NEXT_KEY], label: LABEL, ...change };
    const name = await ours.run('add', args);
    await ours.process.line(reason);
    await ours.run('kill', { name });
    await allAgree();
  });
});
