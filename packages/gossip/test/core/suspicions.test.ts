import { describe, expect, test } from 'vitest';
import { Suspicion } from '../../src/core/suspicions.ts';
import { NODE_STATE } from '../../src/wire/index.ts';
import { ack, alive, dead, Harness, left, suspect } from './harness.ts';

const PLAN = { confirmations: 3, minMs: 2000, maxMs: 30_000 };

test('each new accuser makes the suspicion shorter, counted from its start', () => {
  const suspicion = new Suspicion(PLAN, 'me', 1000);
  expect(suspicion.deadline).toBe(31_000);
  expect(suspicion.confirm('first')).toBe(true);
  expect(suspicion.deadline).toBe(17_000);
  expect(suspicion.confirm('second')).toBe(true);
  expect(suspicion.confirm('third')).toBe(true);
  expect(suspicion.deadline).toBe(3000);
});

test('a member can confirm a suspicion only once, and not its own', () => {
  const suspicion = new Suspicion(PLAN, 'me', 0);
  expect(suspicion.confirm('me')).toBe(false);
  expect(suspicion.confirm('other')).toBe(true);
  expect(suspicion.confirm('other')).toBe(false);
  expect(suspicion.confirmations).toBe(1);
});

test('more accusers than wanted are ignored', () => {
  const suspicion = new Suspicion(PLAN, 'me', 0);
  for (const name of ['a', 'b', 'c']) suspicion.confirm(name);
  expect(suspicion.confirm('d')).toBe(false);
  expect(suspicion.confirmations).toBe(3);
});

test('a suspicion has the shortest time from the start if it waits for no confirmations', () => {
  expect(new Suspicion({ ...PLAN, confirmations: 0 }, 'me', 500).deadline).toBe(2500);
});

/**
 * A core that knows node-b to node-e. Without confirmations, a suspicion takes 24 probe intervals, with two it takes 4.
 */
function amongFive(config = {}): Harness {
  const harness = new Harness({ config: { suspicionMult: 4, probeIntervalMs: 1000, ...config } });
  harness.receive(...[...'bcde'].map((letter) => alive(letter)));
  return harness;
}

/** Lets time pass, and answers all pings. */
function advanceAnswering(harness: Harness, ms: number): void {
  for (const end = harness.now + ms; harness.now < end;) {
    harness.advance(10);
    for (const { messages } of harness.sent()) {
      for (const message of messages) {
        if (message.type === 'ping') harness.receive(ack(message.seqNo));
      }
    }
  }
}

// G-87
test.each([
  ['leaves the suspect a probe interval to refute', {}, 15_000, 16_000],
  ['does not exceed the longest timeout', {}, 23_500, 24_000],
  ['ends the suspicion at once, as in memberlist', { newsAtOnce: false }, 15_000, 15_000],
])('a late first confirmation %s', (_what, config, confirmedMs, suspectMs) => {
  const harness = amongFive(config);
  harness.receive(suspect('b', 1, 'node-c'));
  advanceAnswering(harness, confirmedMs);
  harness.receive(suspect('b', 1, 'node-d'), suspect('b', 1, 'node-e'));
  advanceAnswering(harness, 2000);
  expect(harness.history.filter(({ type }) => type === 'died')).toMatchObject([{ suspectMs }]);
});

describe('the events of a suspicion', () => {
  test('say who accused, who confirmed, and how long it took until the death', () => {
    const harness = amongFive();
    harness.receive(suspect('b', 1, 'node-c'));
    advanceAnswering(harness, 500);
    harness.receive(suspect('b', 1, 'node-d'), suspect('b', 1, 'node-d'));
    advanceAnswering(harness, 12_000);
    const member = { name: 'node-b' };
    expect(harness.history.slice(-3)).toMatchObject([
      { type: 'suspected', member, by: 'node-c', reason: 'accused', confirmationsWanted: 2 },
      { type: 'confirmed', member, by: 'node-d', confirmations: 1, confirmationsWanted: 2 },
      {
        type: 'died',
        member: { name: 'node-b', state: 'dead' },
        by: undefined,
        suspectMs: 11_381,
        confirmations: 1,
        confirmationsWanted: 2,
      },
    ]);
  });

  test('say that a suspicion was refuted, or who declared the member dead', () => {
    const harness = amongFive();
    harness.events();
    harness.receive(suspect('b', 1, 'node-c'), alive('b', 2), suspect('c', 1, 'node-d'));
    harness.now += 100;
    harness.receive(dead('c', 1, 'node-d'), dead('e', 1, 'node-d'), left('d'));
    expect(harness.events()).toMatchObject([
      { type: 'suspected', member: { name: 'node-b', state: 'suspect' } },
      { type: 'refuted', member: { name: 'node-b', state: 'alive', incarnation: 2 } },
      { type: 'suspected', member: { name: 'node-c' } },
      { type: 'died', member: { name: 'node-c' }, by: 'node-d', suspectMs: 100 },
      { type: 'died', member: { name: 'node-e' }, by: 'node-d', suspectMs: 0 },
      { type: 'left', member: { name: 'node-d', state: 'left' } },
    ]);
  });

  test('say why the member is suspected', () => {
    const harness = amongFive();
    const record = { ...alive('c'), name: 'node-c', state: NODE_STATE.dead, incarnation: 1 };
    harness.run((core, now) =>
      core.handlePushPull(
        now,
        { type: 'pushPull', join: false, records: [record], userState: new Uint8Array(0) },
        { join: false, from: { host: '10.0.0.2', port: 7946 } },
      ),
    );
    harness.advance(2000);
    const reasons = harness.events().flatMap((event) => {
      return event.type === 'suspected' ? [`${event.reason} by ${event.by}`] : [];
    });
    expect(reasons.slice(0, 2)).toEqual(['pushPull by node-a', 'noAnswer by node-a']);
  });
});

test('events are logged with their type, and counted', () => {
  const harness = amongFive();
  harness.receive(suspect('b', 1, 'node-c'), suspect('b', 1, 'node-d'), alive('b', 2));
  harness.receive(dead('c', 1, 'node-d'), left('d'));
  expect(harness.log.lines.map(({ fields }) => fields)).toMatchObject([
    { event: 'suspected', member: 'node-b' },
    { event: 'confirmed', member: 'node-b' },
    { event: 'refuted', member: 'node-b' },
    { event: 'died', member: 'node-c' },
    { event: 'left', member: 'node-d' },
  ]);
  expect(harness.count('suspectMessages')).toBe(1);
  expect(harness.count('deadMessages')).toBe(2);
});

test('a member that is heard is not declared dead but asked for its state, in case its refutation is lost', () => {
  let heardAt: number | undefined;
  const harness = new Harness({
    config: { suspicionMult: 4, suspicionMaxTimeoutMult: 1, probeIntervalMs: 1000 },
    heardAt: () => heardAt,
  });
  harness.receive(alive('b'), suspect('b'));
  harness.effects();
  heardAt = 3000;
  harness.advance(4000);
  const exchange = { type: 'pushPull', to: [{ host: '10.0.0.2', port: 7946 }] };
  expect(
    harness.effects().filter(({ type, isPullOnly }) => type === 'pushPull' && !isPullOnly),
  ).toEqual([exchange]);
  expect(harness.core.member('node-b')?.state).toBe('suspect');
  harness.advance(3000);
  expect(harness.core.member('node-b')?.state).toBe('dead');
});
