import { expect, test } from 'vitest';
import { LockGrants } from '../../../src/locks/core/grants.ts';
import { LockTable } from '../../../src/locks/core/lock-table.ts';

const LEASE_MS = 10_000;

/** The leader of the group `g` with the members `a`, `b` and `c`. All claims are for the lock `doc`. */
function leader(group = 'g') {
  const table = new LockTable();
  const time = { now: 0 };
  const refusals: string[] = [];
  table.setEpoch({ group, isRecovering: false });
  const peers = { peers: [{ id: 'a' }, { id: 'b' }], isDead: () => false, outsiders: () => [] };
  const grants = new LockGrants({
    consensus: { group: 'g', time, peers, options: { id: 'c' } },
    table,
    leaseMs: LEASE_MS,
    reply: (to, reply) => refusals.push(...reply.refusals.map(({ reason }) => `${to} ${reason}`)),
    onWritten: () => {},
  });
  const configuration = { members: [...'abc'].map((id) => ({ id })), outsiders: [] };
  const round = { index: 1, configuration, isReview: true, mayGrant: true, isLeaving: () => false };
  const holder = (more = {}) => {
    grants.propose({ ...round, ...more });
    return table.queue('doc')?.holder?.member;
  };
  const hear = (from, type?, more = {}, isMember = true) => {
    const intents = type ? [{ type, name: 'doc', id: 1 }] : [];
    grants.receive(from, { sequence: 1, leaseMs: LEASE_MS, intents, ...more }, isMember);
  };
  return { time, refusals, holder, hear };
}

test('a lock passes to its waiters in order, and a try is refused meanwhile', () => {
  const { holder, hear, refusals } = leader();
  for (const id of 'abcb') hear(id, 'acquire');
  hear('d', 'try');
  const holders = [holder()];
  for (const id of 'abc') {
    hear(id, 'release');
    holders.push(holder());
  }
  expect([holders, refusals]).toEqual([['a', 'b', 'c', undefined], ['d taken']]);
});

test('a silent holder keeps its lock for its lease and a margin', () => {
  const { holder, hear, time } = leader();
  hear('a', 'acquire');
  hear('b', 'acquire');
  holder();
  time.now = LEASE_MS + 900;
  hear('b');
  expect(holder()).toBe('a');
  time.now += 200;
  expect(holder()).toBe('b');
});

test('nothing is granted to a non-member, or without a quorum', () => {
  const { holder, hear } = leader();
  hear('x', 'acquire', {}, false);
  expect(holder()).toBeUndefined();
  hear('a', 'acquire');
  expect([holder({ mayGrant: false }), holder()]).toEqual([undefined, undefined]);
});

test('a new group grants nothing until all have declared their locks, and accepts no later declaration', () => {
  const { holder, hear, refusals } = leader('earlier');
  holder();
  for (const id of 'ab') hear(id, 'acquire', { declaredIn: 'g' });
  expect(holder()).toBeUndefined();
  hear('a', 'acquire');
  expect(holder()).toBeUndefined();
  hear('c', 'declare', { declaredIn: 'g' });
  expect(holder()).toBe('c');
  hear('c', 'release');
  hear('b', 'declare');
  expect([holder(), refusals]).toEqual([undefined, ['b taken']]);
});

test('without all declarations, a new group waits for one lease', () => {
  const { holder, hear, time } = leader('earlier');
  const holders = [LEASE_MS, LEASE_MS + 1100, LEASE_MS + 1200].map((now) => {
    time.now = now;
    hear('a', 'acquire');
    return holder();
  });
  expect(holders).toEqual([undefined, undefined, 'a']);
});
