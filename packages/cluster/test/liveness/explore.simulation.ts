import { expect, test } from 'vitest';
import { explore } from './explore.ts';

/** `ML_EXPLORE_DEPTH=4` takes several minutes for each line. */
const DEPTH = Number(process.env['ML_EXPLORE_DEPTH'] ?? 3);

test.each([
  { size: 2, turnMs: 2500, depth: DEPTH },
  { size: 3, turnMs: 2500, depth: DEPTH },
  { size: 2, turnMs: 600, depth: DEPTH - 1 },
  { size: 3, turnMs: 8000, depth: DEPTH - 1 },
  { size: 3, turnMs: 2200, depth: DEPTH - 1, busyTimeoutMs: 2000 },
])('every schedule of faults is safe and live: %j', { timeout: 3_600_000 }, (options) => {
  const { problem, schedules } = explore(options);
  expect(problem).toBeUndefined();
  expect(schedules).toBeGreaterThan(10 ** options.depth);
});

/** Runs `then` after each call of a method, with its arguments. */
function after(target, method, then) {
  const original = target[method].bind(target);
  target[method] = (...args) => {
    const result = original(...args);
    then(...args);
    return result;
  };
}

function takeCloseForCrash(core) {
  after(core, 'onClosed', (_now, id) => {
    core.peer(id).verdict = () => undefined;
  });
  after(core, 'onJoin', (_now, id) => delete core.peer(id).verdict);
  // Neither does it look for its peers again.
  after(core, 'onLeave', () => {
    core.actions.length = 0;
    core.holder.onRediscovered();
  });
}

function capLeasesBelowOneTurn({ holder, actions }) {
  after(actions, 'push', ({ open }) => {
    if (open !== undefined) open.until = Math.min(open.until, open.sentAt + 2000);
  });
  // An expired lease is dropped, although calls have started within it.
  let [now, safeUntil] = [0, Infinity];
  after(holder, 'checkOwnLag', (at) => {
    now = at;
  });
  Object.defineProperty(holder, 'safeUntil', {
    get: () => (safeUntil > now ? safeUntil : -Infinity),
    set: (until) => {
      safeUntil = until;
    },
  });
}

const WRONG = /a revoked session is served|two members serve one key/;

test.each([
  ['a hung member is kept for 30 s', /not removed in time/, { busyTimeoutMs: 30_000 }],
  [
    'a member that wakes to a backlog takes its closed connections for a crash',
    WRONG,
    { faults: ['blocked', 'slow'], plant: takeCloseForCrash },
  ],
  [
    'connections that close in a spike count as a crash',
    WRONG,
    { size: 3, faults: ['slow', 'close'], plant: takeCloseForCrash },
  ],
  [
    'the lease is shorter than a turn',
    /never serves again/,
    { faults: ['slow'], busyTimeoutMs: 2000, turnMs: 2200, plant: capLeasesBelowOneTurn },
  ],
  [
    'a newcomer ignores the suspects of its peers',
    /a newcomer is ready/,
    { plant: ({ holder }) => Object.defineProperty(holder, 'unmet', { value: undefined }) },
  ],
])('the exploration finds a planted fault: %s', (_fault, expected, options) => {
  expect(explore({ size: 2, depth: 2, turnMs: 2500, ...options }).problem).toMatch(expected);
});
