import { describe, expect, test } from 'vitest';
import { alive, dead, Harness, type HarnessOptions, left, suspect } from './harness.ts';

const HOUR_MS = 3_600_000;
const PERSISTENT = { versions: Uint8Array.of(2, 5, 2, 0, 0, 0) };
const DELEGATE = {
  localMeta: () => new Uint8Array(0),
  broadcasts: () => [],
  reconcile: async () => true,
};

/** A member whose cycle of neighbours is b, c, d. No scheduled push/pull is near. */
function member({ config, ...options }: HarnessOptions = {}, more = {}): Harness {
  const one = new Harness({
    config: {
      gossipIntervalMs: 200,
      pushPullIntervalMs: HOUR_MS,
      probeIntervalMs: HOUR_MS,
      ...config,
    },
    delegates: { delegate: DELEGATE },
    ...options,
  });
  one.receive(...['b', 'c', 'd'].map((letter) => alive(letter, 1, more)));
  one.advance(40_000);
  return one;
}

/** With whom it has started push/pulls, a second from now. */
function exchanges(one: Harness): string[] {
  one.advance(1000);
  return one
    .effects()
    .flatMap((effect) => (effect.type === 'pushPull' ? effect.to : []))
    .map(({ host }) => String.fromCharCode(96 + Number(host.split('.')[3])));
}

function suspectedAndBack(one: Harness, letter: string, ...between): string[] {
  one.receive(suspect(letter));
  one.advance(1000);
  if (between.length > 0) one.receive(...between);
  expect(exchanges(one)).toEqual([]);
  one.receive(alive(letter, 2));
  return exchanges(one);
}

describe('a member exchanges states with a neighbour that is back (G-94)', () => {
  test('after a suspicion or a death, and with no other member', () => {
    expect(suspectedAndBack(member(), 'b')).toEqual(['b']);
    expect(suspectedAndBack(member(), 'b', dead('b'))).toEqual(['b']);
    expect(suspectedAndBack(member(), 'c')).toEqual([]);
  });

  test('but not after a leave, without reconcile(), or when it gossips as Go members do', () => {
    expect(suspectedAndBack(member(), 'b', left('b'))).toEqual([]);
    expect(suspectedAndBack(member({ delegates: {} }), 'b')).toEqual([]);
    expect(suspectedAndBack(member({ config: { newsAtOnce: false } }), 'b')).toEqual([]);
  });

  test('among the members that can hold its state', () => {
    const delegates = { delegate: { ...DELEGATE, holdsState: ({ name }) => name !== 'node-b' } };
    expect(suspectedAndBack(member({ delegates }), 'b')).toEqual([]);
    expect(suspectedAndBack(member({ delegates }), 'c')).toEqual(['c']);
  });

  test('after the packets of a broadcast have failed, once it has heard the neighbour again', () => {
    const link = { isFailing: false, heardAt: 0 };
    const one = member(
      { keepsConnections: true, isFailing: () => link.isFailing, heardAt: () => link.heardAt },
      PERSISTENT,
    );
    one.core.notifyBroadcasts(one.now);
    one.advance(2000);
    link.isFailing = true;
    expect(exchanges(one)).toEqual([]);
    link.isFailing = false;
    expect(exchanges(one)).toEqual([]);
    link.heardAt = one.now;
    expect(exchanges(one)).toEqual(['b']);
    expect(exchanges(one)).toEqual([]);
  });
});
