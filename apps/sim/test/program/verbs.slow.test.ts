import { describe, expect, test } from 'vitest';
import { type Simulation, simulate } from '../../src/test/index.ts';
import { program, SERVICE } from './program.ts';

const service = (more = ''): Promise<Simulation> =>
  simulate({ program: program(SERVICE + more), hostnames: ['shop'] });
const names = (sim: Simulation): string[] => sim.replicas.map(({ name }) => name);
const get = (sim: Simulation, from: string, to: string) => sim.replica(from).call('get', to);
const answer = async (sim: Simulation): Promise<string> => (await sim.fetch('/')).text();

/** The fewest and the most replicas that run during some work. */
async function sizesDuring(sim: Simulation, work: () => Promise<void>): Promise<number[]> {
  const sizes: number[] = [];
  const watch = sim.every(100, () => sizes.push(sim.replicas.length));
  await work();
  await watch.stop();
  return [Math.min(...sizes), Math.max(...sizes)];
}

describe('deploys', () => {
  test.each([
    [{}, [3, 4]],
    [{ surge: 2 }, [3, 5]],
    [{ surge: 0 }, [2, 3]],
  ])('a rolling deploy with %j keeps %j replicas running', async (options, sizes) => {
    const sim = await service();
    expect(await sizesDuring(sim, () => sim.deploy(options))).toEqual(sizes);
    expect(names(sim)).toEqual(['node-3', 'node-4', 'node-5']);
  });

  test('another version serves beside the old one, and no request fails', async () => {
    const sim = await service();
    const versions = new Set<string>();
    const traffic = sim.every(200, async () => versions.add((await answer(sim)).slice(6)));
    await sim.deploy({ program: program(SERVICE.replace("= ''", "= ' v2'")) });
    await sim.deploy({ env: { VERSION: ' v3' }, inPlace: true });
    await traffic.stop();
    expect([...versions]).toEqual(['', ' v2', ' v3']);
    expect(names(sim)).toEqual(['node-3', 'node-4', 'node-5']);
  });

  test('a replica that ignores SIGTERM gets SIGKILL after the grace period', async () => {
    const sim = await simulate({ program: program('process.on("SIGTERM", () => {});') });
    await sim.deploy({ grace: '7s' });
    const { end, endMs = 0, stoppingMs = 0 } = sim.record().lives[0] ?? {};
    expect([end, Math.round(endMs - stoppingMs)]).toEqual(['SIGKILL', 7000]);
  });

  test('blue/green runs both sets, and scaling removes the newest', async () => {
    const sim = await service();
    expect(await sizesDuring(sim, () => sim.blueGreen())).toEqual([3, 6]);
    await sim.scale(1);
    await sim.scale(2);
    expect(names(sim)).toEqual(['node-3', 'node-6']);
  });
});

describe('machines and processes', () => {
  test('a killed process refuses connections, and a lost machine is silent', async () => {
    const sim = await service();
    sim.kill('node-1');
    await sim.replaceMachine('node-2');
    expect(await get(sim, 'node-0', '10.0.0.2')).toBe('ECONNREFUSED');
    expect(await get(sim, 'node-0', '10.0.0.3')).toBe('TimeoutError');
    expect(await get(sim, 'node-0', '10.0.0.4')).toBe('node-3');
  });

  test('a crash loop backs off, at the same address', async () => {
    const sim = await service();
    await sim.crashLoop('node-0', { times: 3 });
    const lives = sim.record().lives.filter(({ address }) => address === '10.0.0.1');
    const gaps = lives
      .slice(1)
      .map(({ startMs }, at) => Math.round(startMs - (lives[at]?.endMs ?? 0)));
    expect(gaps).toEqual([1000, 2000, 4000]);
  });

  test('a blocked event loop delays requests, and its timers do not catch up', async () => {
    const sim = await service('setInterval(() => console.log("tick"), 1000);');
    const from = sim.now;
    const blocked = sim.blockEventLoop('node-0', '10s');
    await sim.fetch('/', { replica: 'node-0' });
    expect(Math.round((sim.now - from) / 100)).toBe(100);
    await blocked;
    const ticks = sim.logs().filter(({ replica, atMs }) => replica === 'node-0' && atMs > from);
    expect(ticks).toHaveLength(1);
  });

  test('a slow CPU serves requests one after the other, also after a restart', async () => {
    const sim = await service();
    const tookMs = async (): Promise<number> => {
      const from = sim.now;
      await Promise.all([1, 2, 3].map(() => sim.fetch('/', { replica: 'node-0' })));
      return sim.now - from;
    };
    const slow = sim.slowCpu('node-0', { turn: '100ms' });
    await sim.restart('node-0');
    expect(await tookMs()).toBeGreaterThan(600);
    slow.heal();
    await sim.advance('1s');
    expect(await tookMs()).toBeLessThan(10);
  });

  test('a clock step moves one wall clock', async () => {
    const sim = await service();
    sim.stepClock('node-1', '-90s');
    const [a = 0, b = 0] = await Promise.all(sim.replicas.map((each) => each.call<number>('now')));
    expect(b - a).toBe(-90_000);
  });
});

describe('the network', () => {
  test.each([
    ['drop', 'TimeoutError', 'TimeoutError'],
    ['reject', 'ECONNREFUSED', 'ECONNREFUSED'],
    ['one-way', 'TimeoutError', 'node-0'],
  ] as const)('a partition with mode %s covers later replicas too', async (mode, out, back) => {
    const sim = await service();
    const partition = sim.partition(['node-0', 'node-1'], { mode });
    await sim.scale(4);
    expect(await get(sim, 'node-0', 'node-3')).toBe(out);
    expect(await get(sim, 'node-3', 'node-0')).toBe(back);
    expect(await get(sim, 'node-0', 'node-1')).toBe('node-1');
    expect(await answer(sim)).toBe('node-0');
    partition.heal();
    expect(await get(sim, 'node-0', 'node-3')).toBe('node-3');
  });

  test('a broken link leaves the other links alone', async () => {
    const sim = await service();
    sim.breakLink('node-0', 'node-1');
    expect(await get(sim, 'node-1', 'node-0')).toBe('TimeoutError');
    expect(await get(sim, 'node-1', 'node-2')).toBe('node-2');
  });

  test('an open connection outlasts a partition, in order and with back-pressure', async () => {
    const sim = await service(`import net from 'node:net'; import { once } from 'node:events';
      net.createServer(async (socket) => {
        const all = Buffer.concat(await socket.toArray());
        console.log(all.length, all.every((byte, at) => byte === at >> 16));
      }).listen(9);
      let socket, written = 0;
      export const open = async () => void (await once((socket = net.connect(9, 'node-1')), 'connect'));
      export const progress = () => written;
      export async function send() {
        for (; written < 40; written++) if (!socket.write(Buffer.alloc(2 ** 16, written))) await once(socket, 'drain');
        socket.end();
      }`);
    const sender = sim.replica('node-0');
    await sender.call('open');
    sim.partition('node-0');
    const sent = sender.call('send');
    await sim.advance('10s');
    expect(await sender.call('progress')).toBe(16);
    sim.heal();
    await sent;
    await sim.advance('1s');
    expect(sim.logs().map(({ text }) => text)).toEqual([`${40 * 2 ** 16} true`]);
  });

  test.each([
    ['stale', ['10.0.0.1', '10.0.0.2', '10.0.0.3']],
    ['partial', ['10.0.0.1', '10.0.0.4']],
    ['down', 'EAI_AGAIN'],
  ] as const)('DNS can be %s', async (fault, expected) => {
    const sim = await service();
    sim.breakDns(fault);
    await sim.replaceMachine('node-2');
    const resolve = () => sim.replica('node-0').call('resolve', 'shop');
    expect(await resolve()).toEqual(expected);
    sim.heal();
    expect(await resolve()).toEqual(['10.0.0.1', '10.0.0.2', '10.0.0.4']);
  });

  test('an Express service gets requests with bodies from the test', async () => {
    const sim = await simulate({
      program: program(`import express from 'express';
        express().use(express.json()).post('/echo', (req, res) => res.status(201).json(req.body)).listen(3000);`),
    });
    const headers = { 'content-type': 'application/json' };
    const response = await sim.fetch('/echo', { method: 'POST', headers, body: '{"a":1}' });
    expect([response.status, await response.json()]).toEqual([201, { a: 1 }]);
    expect(response.headers.get('date')).toBe('Mon, 01 Jan 2024 00:00:01 GMT');
  });
});

test('a verb that would hit nobody fails', async () => {
  const sim = await simulate({ program: program('') });
  sim.kill('node-2');
  expect(() => sim.kill('node-2')).toThrow('node-2 is down');
  expect(() => sim.kill('node-9')).toThrow('there is no replica node-9');
  expect(() => sim.partition([])).toThrow('hits nobody');
  expect(() => sim.partition(['node-0', 'node-1', 'node-2'])).toThrow('separates nobody');
  expect(() => sim.breakLink('node-0', 'node-0')).toThrow('on both sides');
  expect(() => sim.breakDns('down')).toThrow('hits nobody');
  await expect(sim.scale(3)).rejects.toThrow('changes nothing');
  await expect(sim.start('node-0')).rejects.toThrow('running already');
  await expect(sim.advance('5 minutes')).rejects.toThrow('such as "30s"');
  await expect(sim.fetch('/')).rejects.toThrow('no replica listens for HTTP');
  await expect(sim.replica('node-0').call('missing')).rejects.toThrow('exports no function');
  await expect(sim.until(() => false, { within: '1s' })).rejects.toThrow('did not hold within 1s');
});

test('an invariant that throws fails the verb that is pending', async () => {
  const sim = await service();
  sim.every('1s', () => expect(sim.replicas).toHaveLength(3));
  await expect(sim.deploy()).rejects.toThrow('to have a length of 3');
});
