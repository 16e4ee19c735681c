import { noMetrics } from '@ml/metrics';
import { silentLogger } from '@ml/runtime';
import { expect, test } from 'vitest';
import { Inbound } from '../../src/tcp/inbound.ts';
import { tcpTransportMetrics } from '../../src/tcp/metrics.ts';
import { tcpTransportDefaults } from '../../src/tcp/options.ts';

/** Runs turns of one second. In each the listener accepts a `p`acket, a `s`tream or nothing. */
function run(turns, handler = { toleratesLoss: true }, { sockets = 1, perTurn = 1 } = {}) {
  let now = 0;
  const [immediates, shedAt] = [[], []];
  const runtime = {
    log: silentLogger,
    clock: { now: () => now },
    timers: { after: (_, next) => immediates.push(next) },
  };
  const inbound = new Inbound({
    settings: tcpTransportDefaults,
    runtime,
    metrics: tcpTransportMetrics(noMetrics),
    shed: () => shedAt.push(now),
    sockets: () => sockets,
  });
  inbound.start(handler);
  const { queue } = inbound;
  for (const turn of turns) {
    for (let at = 0; at < perTurn && turn !== '-'; at++) queue.onAccept();
    if (turn === 's') queue.onStream();
    now += 1000;
    for (const next of immediates.splice(0)) next();
  }
  return { since: queue.backlogSince, shedAt };
}

test.each([
  ['-p', undefined],
  ['-pp', 1000],
  ['ppp-', undefined],
  ['pp-sp', 3000],
])('after the turns %s, connections have been queueing since %s', (turns, since) => {
  expect(run(turns).since).toBe(since);
});

test('a queue of packets that never drains is shed every 30 s, and no other is, T-54', () => {
  expect(run('pps'.repeat(25)).shedAt).toEqual([30_000, 60_000]);
  expect(run('pss'.repeat(25)).shedAt).toEqual([]);
  expect(run('ppppp-'.repeat(15)).shedAt).toEqual([]);
});

test.each([
  [45, []],
  [100, [30_000, 60_000]],
])('128 sockets that give %i connections in each turn are shed at %j, T-54', (perTurn, shedAt) => {
  expect(run('p'.repeat(75), undefined, { sockets: 128, perTurn }).shedAt).toEqual(shedAt);
});

test('a queue that may hold reliable messages is never shed, T-54', () => {
  expect(run('pps'.repeat(25), {}).shedAt).toEqual([]);
});
