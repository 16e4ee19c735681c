import { recordingLogger } from '@ml/runtime';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { type AutoForgetOptions, createAutoForget } from '../../src/lifecycle/auto-forget.ts';
import { InstanceDesc, RingDesc } from '../../src/model/index.ts';

const startUnixS = 10_000;

function forget(more: Partial<AutoForgetOptions> = {}) {
  const log = recordingLogger();
  let nowS = 0;
  const clock = { now: () => nowS * 1000, unixMs: () => (startUnixS + nowS) * 1000 };
  const autoForget = createAutoForget({
    instanceId: 'me',
    heartbeatTimeoutMs: 60_000,
    replicationFactor: 1,
    runtime: { clock, log },
    ...more,
  });
  /** Looks at a ring of these instances and heartbeats `atS` seconds after the start. Returns who is left. */
  const look = (atS: number, heartbeats: Readonly<Record<string, number>>): readonly string[] => {
    nowS = atS;
    const instances = Object.entries(heartbeats).map(([id, heartbeatUnixS]) =>
      InstanceDesc.of({ id, heartbeatUnixS }),
    );
    return autoForget.forget(RingDesc.of(instances), clock.unixMs()).instances.map(({ id }) => id);
  };
  return { log, autoForget, look };
}

describe('an instance', () => {
  test('is forgotten after ten timeouts without a new heartbeat, not before', () => {
    const { look } = forget();
    look(0, { me: 0, b: startUnixS });
    expect(look(600, { me: 600, b: startUnixS })).toEqual(['b', 'me']);
    expect(look(601, { me: 601, b: startUnixS })).toEqual(['me']);
  });

  test('that was silent for long before the first look is forgotten one timeout after it', () => {
    const { look } = forget();
    look(0, { me: 0, b: startUnixS - 600 });
    expect(look(60, { me: 60, b: startUnixS - 600 })).toEqual(['b', 'me']);
    expect(look(61, { me: 61, b: startUnixS - 600 })).toEqual(['me']);
  });

  test('is forgotten after as many timeouts as configured', () => {
    const { look } = forget({ timeouts: 2 });
    look(0, { me: 0, b: 5 });
    expect(look(121, { me: 121, b: 5 })).toEqual(['me']);
  });

  test.each([
    ['hours behind', 1],
    ['right', startUnixS],
    ['years ahead', 100_000_000],
  ])(
    'stays while its heartbeats change, and goes when they end, with a clock that is %s',
    (_name, first) => {
      const { look } = forget();
      for (let s = 0; s <= 3000; s += 60) {
        expect(look(s, { me: s, b: first + s })).toEqual(['b', 'me']);
      }
      expect(look(3600, { me: 3600, b: first + 3000 })).toEqual(['b', 'me']);
      expect(look(3601, { me: 3601, b: first + 3000 })).toEqual(['me']);
    },
  );

  test('never forgets itself', () => {
    const { look } = forget();
    look(0, { me: 0, b: 0 });
    expect(look(5000, { me: 0, b: 5000 })).toEqual(['b', 'me']);
  });
});

describe('nothing is forgotten', () => {
  test('while fewer instances than replicas are healthy', () => {
    const { look, autoForget } = forget({ replicationFactor: 3 });
    look(0, { me: 0, b: 0, c: 0, d: 0 });
    expect(look(700, { me: 700, b: 700, c: 0, d: 0 })).toHaveLength(4);
    expect(autoForget.events).toMatchObject([{ type: 'held-back', reason: 'too-few-healthy' }]);
  });

  test('while more than a third of the ring would have to go at once', () => {
    const { look, autoForget, log } = forget();
    const silent = { d: 0, e: 0, f: 0 };
    look(0, { me: 0, a: 0, b: 0, c: 0, ...silent });
    expect(look(700, { me: 1, a: 1, b: 1, c: 1, ...silent })).toHaveLength(7);
    expect(autoForget.events).toMatchObject([
      { type: 'held-back', reason: 'too-many', instances: [{ id: 'd' }, { id: 'e' }, { id: 'f' }] },
    ]);
    expect(log.lines).toMatchObject([{ level: 'warn', fields: { reason: 'too-many' } }]);
    expect(look(701, { me: 2, a: 2, b: 2, c: 2, ...silent, d: 1 })).toEqual([
      'a',
      'b',
      'c',
      'd',
      'me',
    ]);
  });

  test('in a dry run, which records what would have been', () => {
    const { look, autoForget } = forget({ dryRun: true });
    look(0, { me: 0, b: 0 });
    expect(look(700, { me: 700, b: 0 })).toEqual(['b', 'me']);
    const unixMs = (startUnixS + 700) * 1000;
    expect(autoForget.events).toMatchObject([
      { type: 'forgotten', dryRun: true, unixMs, instances: [{ id: 'b' }] },
    ]);
  });
});

describe('holding back', () => {
  const named = (prefix: string, count: number, unixS: number) =>
    Object.fromEntries(Array.from({ length: count }, (_, i) => [`${prefix}${i}`, unixS]));

  test('ends after ten more timeouts, however many crashed and however few are left', async () => {
    const counts = [fc.integer({ min: 1, max: 30 }), fc.nat(6)] as const;
    const forgetsTheDead = (dead: number, alive: number) => {
      const { look } = forget({ replicationFactor: 3 });
      for (let s = 0; s <= 1320; s += 30) {
        const now = startUnixS + s;
        const crashed = named('dead', dead, startUnixS + Math.min(s, 60));
        const left = look(s, { me: now, ...named('alive', alive, now), ...crashed });
        if (s <= 660) expect(left).toHaveLength(1 + alive + dead);
        if (s === 1320) expect(left).toEqual([...Object.keys(named('alive', alive, 0)), 'me']);
      }
    };
    await fc.assert(fc.property(...counts, forgetsTheDead), { numRuns: 30 });
  });

  test('lasts its whole time for a newcomer to which the heartbeats look old', () => {
    const { look } = forget();
    for (const s of [0, 61, 660]) expect(look(s, { me: s, b: 0, c: 0 })).toHaveLength(3);
    expect(look(661, { me: 661, b: 0, c: 0 })).toEqual(['me']);
  });

  test('goes on while our clock is ahead of all others, until another instance confirms it', () => {
    const { look } = forget();
    look(0, { me: 0, b: 0, c: 0 });
    for (const s of [1, 700, 9000]) expect(look(s, { me: s, b: 1, c: 1 })).toHaveLength(3);
    look(9001, { me: 9001, b: 1, c: 1, d: startUnixS + 9001 });
    expect(look(9002, { me: 9002, b: 1, c: 1, d: startUnixS + 9002 })).toEqual(['d', 'me']);
  });

  test('can be without limit', () => {
    const { look } = forget({ holdTimeouts: Number.POSITIVE_INFINITY });
    for (const s of [0, 700, 1e6]) expect(look(s, { me: s, b: 0, c: 0 })).toHaveLength(3);
  });
});

test('a larger share goes at once when told so', () => {
  const { look } = forget({ maxShare: 1 });
  look(0, { me: 0, b: 0, c: 0, d: 0 });
  expect(look(700, { me: 700, b: 0, c: 0, d: 0 })).toEqual(['me']);
});

test('a decision that is repeated, as in a retried write, is recorded once', () => {
  const { look, autoForget, log } = forget();
  look(0, { me: 0, b: 0 });
  for (let i = 0; i < 5; i++) look(700, { me: 700, b: 0 });
  expect(autoForget.events).toHaveLength(1);
  expect(log.lines).toHaveLength(1);
});

test('only the latest hundred decisions are kept', () => {
  const { look, autoForget } = forget();
  for (let i = 0; i < 250; i++) {
    look(1000 * i, { me: i, b: i });
    look(1000 * i + 700, { me: i, b: i });
  }
  expect(autoForget.events).toHaveLength(100);
  expect(autoForget.events.at(-1)).toMatchObject({ instances: [{ heartbeatUnixS: 249 }] });
});

test.each([
  [{ heartbeatTimeoutMs: 0 }, /heartbeatTimeoutMs is 0/],
  [{ timeouts: 0.5 }, /timeouts is 0.5/],
  [{ replicationFactor: 0 }, /replicationFactor is 0/],
  [{ holdTimeouts: -1 }, /holdTimeouts is -1/],
  [{ maxShare: 1.5 }, /maxShare is 1.5/],
])('options %j are refused', (options, message) => {
  expect(() => forget(options)).toThrow(message);
});
