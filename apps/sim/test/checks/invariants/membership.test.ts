import { describe, expect, test } from 'vitest';
import { incarnationsGrow } from '../../../src/checks/invariants/incarnations-grow.ts';
import { labelsStayApart } from '../../../src/checks/invariants/labels-apart.ts';
import { nobodyStaysDead } from '../../../src/checks/invariants/nobody-stays-dead.ts';
import { queuesAreBounded } from '../../../src/checks/invariants/queues-bounded.ts';
import { comesToRest } from '../../../src/checks/invariants/quiescence.ts';
import { viewsConverge } from '../../../src/checks/invariants/views-converge.ts';
import { seenNode, snapshot } from './checks.ts';

const withState = (state: 'alive' | 'suspect' | 'dead', incarnation = 1) => ({
  members: [
    { name: 'c-0', state, incarnation },
    { name: 'c-1', state: 'alive' as const, incarnation: 1 },
  ],
});

describe('running members are seen as alive', () => {
  test('holds while every node sees all others as alive', () => {
    expect(nobodyStaysDead().atEnd?.(snapshot())).toBeUndefined();
  });

  test('catches a node that takes a running member for dead', () => {
    expect(nobodyStaysDead().atEnd?.(snapshot(withState('dead')))).toMatch(
      /c-1 does not see c-0 alive/,
    );
  });

  test('catches a node that has forgotten another', () => {
    expect(nobodyStaysDead().atEnd?.(snapshot({ members: [] }))).toMatch(/does not see c-0/);
  });
});

describe('all nodes see the same members', () => {
  test('holds for equal views', () => {
    expect(viewsConverge().atEnd?.(snapshot())).toBeUndefined();
  });

  test('catches a member that only one node sees', () => {
    const ghost = { name: 'c-9', state: 'alive' as const, incarnation: 1 };
    const { members } = seenNode('c-1');
    expect(viewsConverge().atEnd?.(snapshot({ members: [...members, ghost] }))).toMatch(/c-9/);
  });
});

describe('incarnations never fall', () => {
  test('holds when they stay the same or rise', () => {
    const check = incarnationsGrow();
    expect(check.during?.(snapshot(withState('alive', 3)))).toBeUndefined();
    expect(check.during?.(snapshot(withState('suspect', 3)))).toBeUndefined();
    expect(check.during?.(snapshot(withState('alive', 4)))).toBeUndefined();
  });

  test('catches a lower one', () => {
    const check = incarnationsGrow();
    check.during?.(snapshot(withState('alive', 3)));
    expect(check.during?.(snapshot(withState('alive', 2)))).toMatch(
      /incarnation of c-0 fall from 3 to 2/,
    );
  });

  test('allows a lower one after a death and after a restart', () => {
    const check = incarnationsGrow();
    check.during?.(snapshot(withState('dead', 3)));
    expect(check.during?.(snapshot(withState('alive', 1)))).toBeUndefined();
    check.during?.(snapshot(withState('alive', 3)));
    expect(check.during?.(snapshot({ ...withState('alive', 1), lives: 2 }))).toBeUndefined();
  });
});

describe('clusters with different labels stay apart', () => {
  test('catches a member of another cluster', () => {
    expect(labelsStayApart().during?.(snapshot())).toBeUndefined();
    const foreign = [{ name: 'd-0', state: 'dead' as const, incarnation: 1 }];
    expect(labelsStayApart().during?.(snapshot({ members: foreign }))).toMatch(/knows d-0/);
  });
});

describe('queues stay short', () => {
  test('catches more broadcasts than members, too many changes and too many events', () => {
    const check = queuesAreBounded();
    expect(check.during?.(snapshot({ queuedBroadcasts: 2 }))).toBeUndefined();
    expect(check.during?.(snapshot({ queuedBroadcasts: 3 }))).toMatch(/3 broadcasts/);
    expect(check.during?.(snapshot({ queuedChanges: 10_000 }))).toMatch(/10000 changes/);
    expect(check.during?.(snapshot({}, { pendingEvents: 1_000_000 }))).toMatch(/1000000 events/);
  });
});

test('news about members that a node has forgotten can wait while it is alone', () => {
  const check = queuesAreBounded();
  expect(check.during?.(snapshot())).toBeUndefined();
  expect(check.during?.(snapshot({ members: [], queuedBroadcasts: 2 }))).toBeUndefined();
});

describe('no suspicion or broadcast is left at the end', () => {
  test('catches a suspicion that never ends and a broadcast that is never sent', () => {
    expect(comesToRest().atEnd?.(snapshot())).toBeUndefined();
    expect(comesToRest().atEnd?.(snapshot(withState('suspect')))).toMatch(/still suspects c-0/);
    expect(comesToRest().atEnd?.(snapshot({ queuedBroadcasts: 1 }))).toMatch(/1 broadcasts/);
  });
});
