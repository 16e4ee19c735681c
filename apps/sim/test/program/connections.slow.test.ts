import { expect, test } from 'vitest';
import { simulate } from '../../src/test/index.ts';
import { internalsOf } from '../../src/world/program/simulation.ts';
import { program } from './program.ts';

/** Echoes on port 7, and keeps one connection to each host that it is told to. */
const ECHO = `
  import { connect, createServer } from 'node:net';
  import { setTimeout as sleep } from 'node:timers/promises';
  const [sockets, heard] = [new Map(), []];
  createServer((socket) => socket.on('error', () => {}).on('data', (bytes) => heard.push(String(bytes)) && socket.write(bytes))).listen(7);
  export const received = () => heard.splice(0);
  export const close = (name) => void sockets.get(name).destroy();
  export function ask(host, name) {
    if (!sockets.has(name)) sockets.set(name, connect(7, host));
    const socket = sockets.get(name);
    socket.write(name);
    const answer = new Promise((resolve) => socket.once('data', () => resolve('answered')).once('error', ({ code }) => resolve(code)));
    return Promise.race([answer, sleep(3000, 'silent')]);
  }`;

async function pair() {
  const sim = await simulate({ program: program(ECHO), replicas: 2 });
  const [a, b] = sim.replicas;
  await a.call('ask', b.address, 'old');
  await b.call('received');
  return { sim, a, b };
}

test.each([
  ['send', []],
  ['receive', ['old']],
  ['both', []],
])(
  'a connection that is silenced in the direction %s hangs, and a new one works',
  async (direction, arrived) => {
    const { sim, a, b } = await pair();
    sim.silenceConnections(a, { direction });
    sim.heal();
    expect([await a.call('ask', b.address, 'old'), await b.call('received')]).toEqual([
      'silent',
      arrived,
    ]);
    expect(await a.call('ask', b.address, 'new')).toBe('answered');
  },
);

test('two replicas have a silent connection from its silencing until it is closed', async () => {
  const { sim, a, b } = await pair();
  const isSilent = () => internalsOf(sim).world.network.hasSilentConnection('node-1', 'node-0');
  expect(isSilent()).toBe(false);
  sim.silenceConnections(a, { direction: 'send' });
  await a.call('ask', b.address, 'new');
  await sim.advance('1m');
  expect(isSilent()).toBe(true);
  await a.call('close', 'old');
  expect(isSilent()).toBe(false);
});

test.each([
  ['drop', 'silent', 'silent'],
  ['reject', 'ECONNRESET', 'ECONNREFUSED'],
])('a host that blocks inbound connections with %s can still dial', async (mode, old, fresh) => {
  const { sim, a, b } = await pair();
  const fault = sim.blockInbound(b, { mode });
  const answers = [
    a.call('ask', b.address, 'old'),
    a.call('ask', b.address, 'new'),
    b.call('ask', a.address, 'out'),
  ];
  expect(await Promise.all(answers)).toEqual([old, fresh, 'answered']);
  fault.heal();
  expect(await a.call('ask', b.address, 'later')).toBe('answered');
});

test('a wrong mode or direction is refused', async () => {
  const { sim, a } = await pair();
  expect(() => sim.blockInbound(a, { mode: 'one-way' })).toThrow(/drop.*reject/);
  expect(() => sim.silenceConnections(a, { direction: 'up' })).toThrow(/send.*receive.*both/);
});
