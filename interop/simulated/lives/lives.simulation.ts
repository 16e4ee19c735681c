import { describe, expect, test } from 'vitest';
import { ROOT } from '../../../tools/packaging/workspace.ts';
import { builtRelease, PREVIOUS_RELEASE } from '../../harness/releases.ts';
import { RULES, UNDECIDABLE } from './ledger.ts';
import { loadLibrary } from './library.ts';
import { live } from './life.ts';
import { plainSetupOf, setupOf } from './setup.ts';

const RELEASE_0_11_0 = 'a3aef256';
/** A seed that finds each of its faults, in a life without strain. */
const FAULTS_OF_0_11_0 = [
  [57, `${RULES.absent}, in a full store, for good`],
  [1, `${RULES.undeleted}, for good`],
  [10, `${RULES.absent}, in a blocked rollout, for good`],
  [6, `${RULES.absent}, behind seeds without values`],
  [3, `${RULES.overlap}, when a deploy adds or drops a call`],
] as const;
const RELEASE_0_12_0 = '344f296f';
const FAULTS_OF_0_12_0 = [
  [31, `${RULES.absent}, if few pods are seeds`],
  [4, RULES.dropped],
  [9, `${RULES.undeleted}, for good`],
  [12, RULES.late],
] as const;
const SAMPLE = FAULTS_OF_0_12_0.map(([seed]) => seed);
const SEEDS = new Set([
  ...SAMPLE,
  ...FAULTS_OF_0_11_0.map(([seed]) => seed),
  ...Array.from({ length: 6 }, (_, at) => at + 1),
]);

const library = await loadLibrary({ tested: ROOT, previous: await builtRelease(PREVIOUS_RELEASE) });

test.each(process.env.ML_SAMPLE ? SAMPLE : [...SEEDS])(
  'a cluster keeps every acknowledged operation through its life: seed %i',
  async (seed) => {
    const { violations, operations } = await live(library, setupOf(seed));
    expect(Object.fromEntries(violations)).toEqual({});
    expect(operations).toBeGreaterThan(20);
  },
);

test('a blocked pod that hears of the running ones by gossip waits for their state', async () => {
  expect([...(await live(library, setupOf(73))).violations]).toEqual([]);
});

test('the last old pod hands its writes to new pods that its fellow has found', async () => {
  expect([...(await live(library, setupOf(1_799_556_384))).violations]).toEqual([]);
});

test('old pods hand their writes to a new sole seed that a DNS cache hides', async () => {
  expect([...(await live(library, setupOf(1_799_558_053))).violations]).toEqual([]);
});

test.each([
  [1_799_583_069, 'a restarted seed hangs through its wait'],
  [1_799_583_112, 'a restarted seed is cut off from its start'],
  [1_799_583_450, 'a rollout begins after minutes without a change'],
])('seed %i: %s', async (seed) => {
  expect([...(await live(library, setupOf(seed))).violations]).toEqual([]);
});

test('the only holder hangs behind seeds without values until it is declared dead', async () => {
  const { violations, undecidable } = await live(library, plainSetupOf(1010));
  expect([[...violations], undecidable]).toEqual([[], [UNDECIDABLE.hungHolders]]);
});

describe.each([
  ['0.11.0', RELEASE_0_11_0, FAULTS_OF_0_11_0, plainSetupOf],
  ['0.12.0', RELEASE_0_12_0, FAULTS_OF_0_12_0, setupOf],
] as const)('the search finds a fault of %s', async (_, commit, faults, setupOfSeed) => {
  const checkout = await builtRelease(commit);
  const release = await loadLibrary({ tested: checkout, previous: checkout });

  test.each(faults)('with seed %i: %s', async (seed, kind) => {
    expect([...(await live(release, setupOfSeed(seed))).violations.keys()]).toContain(kind);
  });
});

/** Replaces a method of an object with `change(original, ...arguments)`. */
function changed<T>(object: T, method: string, change): T {
  const original = object[method].bind(object);
  return Object.assign(object, { [method]: (...all) => change(original, ...all) });
}

const inStore = (method: string, change) => ({
  prepareMemberlistKv: (options) =>
    changed(library.tested.prepareMemberlistKv(options), method, change),
});

test.each([
  [
    RULES.counter,
    inStore('counter', (counter, key) =>
      changed(counter(key), 'add', (add, n) => add(Math.abs(n))),
    ),
  ],
  [
    RULES.ephemeral,
    inStore('ephemeral', (ephemeral, options) => ephemeral(options && { ttlMs: 3_600_000 })),
  ],
  [
    RULES.idle,
    {
      joinRing: async (options) =>
        changed(await library.tested.joinRing(options), 'runPerKey', (run, keys, task) =>
          run(keys.slice(1), task),
        ),
    },
  ],
])('the search finds a planted fault: %s', async (rule, fault) => {
  const faulty = { ...library, tested: { ...library.tested, ...fault } };
  const setup = { ...plainSetupOf(2), hasTasks: true, steps: ['stepClock' as const] };
  expect([...(await live(faulty, setup)).violations.keys()]).toContain(rule);
});

test('the search finds a newcomer that stops waiting for a hung holder before its death', async () => {
  const prepareMemberlistKv = (options) =>
    library.tested.prepareMemberlistKv({
      ...options,
      gossip: { suspicionMult: 1, suspicionMaxTimeoutMult: 1 },
    });
  const faulty = { ...library, tested: { ...library.tested, prepareMemberlistKv } };
  const { violations } = await live(faulty, plainSetupOf(1010));
  expect([...violations.keys()]).toContain(`${RULES.absent}, behind seeds without values`);
});
