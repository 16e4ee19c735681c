import { describe, expect, test } from 'vitest';
import { Rebalance } from '../../../src/sharded/core/rebalance.ts';
import { replicasOf, unionOf, viewOf } from '../../../src/sharded/core/view.ts';

const KEYS = Array.from({ length: 200 }, (_, at) => `key-${at}`);
const ROLES = {
  isOwner: () => true,
  isTooSmall: () => false,
  placeOf: (id) => ({ zone: id, host: id }),
};

/** The rebalances of members with single letters as ids. The test delivers their statuses. */
class Script {
  readonly members = new Map<string, Rebalance>();
  readonly backups: number;

  /** They have synced, and have taken a write. */
  constructor(ids: string, backups = 1) {
    this.backups = backups;
    for (const id of ids) this.meet(id, ids);
    this.of(ids[0]).divergence.recordWrite();
    this.advance(ids, 'synced');
  }

  of(id: string): Rebalance {
    if (!this.members.has(id)) this.members.set(id, new Rebalance(id, this.backups));
    return this.members.get(id);
  }

  meet(id: string, others: string): void {
    for (const other of others) if (other !== id) this.of(id).meet(other);
    this.#review(id);
  }

  join(id: string, others: string): void {
    this.meet(id, others);
    for (const other of others) this.meet(other, id);
  }

  drop(id: string, gone: string): void {
    this.of(id).drop(gone, false);
    this.#review(id);
  }

  advance(ids: string, progress, among = ids): void {
    this.exchange(among);
    for (const id of ids) this.of(id).advance(progress);
    this.exchange(among);
  }

  exchange(ids: string, knowsAll = true): void {
    for (const from of ids.repeat(3)) {
      for (const to of ids) this.of(from).repeat(to);
      for (const [to, status] of this.of(from).changedStatuses())
        if (ids.includes(to)) this.of(to).hear(from, status);
      for (const id of ids) this.of(id).recompute(knowsAll);
    }
  }

  /** How many keys the member serves, and how many it owns. */
  served(id: string): [number, number] {
    const own = KEYS.filter((key) => this.of(id).view.owners.first(key).id === id);
    return [own.filter((key) => this.of(id).mayServe(key, () => true)).length, own.length];
  }

  #review(id: string): void {
    this.of(id).review(ROLES);
    this.of(id).recompute(true);
  }
}

const all = ([served, owned]) => served === owned && owned > 0;

test('a newcomer serves when all have its view and have sent their entries, and the others serve throughout', () => {
  const script = new Script('ab');
  script.meet('c', 'ab');
  script.meet('a', 'c');
  script.advance('ac', 'clean');
  expect([script.of('c').hasReached('agreed'), all(script.served('a'))]).toEqual([false, true]);
  script.meet('b', 'c');
  script.exchange('abc');
  expect([script.of('c').hasReached('agreed'), script.served('c')[0]]).toEqual([true, 0]);
  script.advance('b', 'clean', 'abc');
  expect(all(script.served('c'))).toBe(true);
});

test('a member does not serve the keys of one that is gone before the others have dropped it too', () => {
  const script = new Script('abc');
  const [before] = script.served('a');
  script.drop('a', 'c');
  script.advance('a', 'synced', 'ab');
  expect(script.served('a')[0]).toBe(before);
  script.drop('b', 'c');
  script.advance('b', 'clean', 'ab');
  expect(all(script.served('a'))).toBe(true);
});

test('keys that a newcomer may have served are not served again before the members have settled without it', () => {
  const script = new Script('ab');
  script.join('c', 'ab');
  script.drop('a', 'c');
  expect(all(script.served('a'))).toBe(false);
});

test('a member that was too small serves nothing until it has been sent its entries', () => {
  const script = new Script('ab');
  for (const id of 'ab') script.of(id).review({ ...ROLES, isTooSmall: (each) => each === 'b' });
  script.advance('ab', 'synced');
  for (const id of 'ab') script.of(id).review(ROLES);
  script.exchange('ab');
  expect([all(script.served('a')), script.served('b')[0]]).toEqual([true, 0]);
  script.advance('ab', 'clean');
  expect(all(script.served('b'))).toBe(true);
});

test('a newcomer is a backup only when all know it', () => {
  const script = new Script('ab');
  script.join('c', 'a');
  script.exchange('ac');
  expect([...'bc'].map((id) => script.of('a').isKnownToAll(id))).toEqual([true, false]);
  script.join('c', 'b');
  script.exchange('abc');
  expect(script.of('a').isKnownToAll('c')).toBe(true);
});

test('a member that has not answered the handshake holds up newcomers, but not those that have the keys', () => {
  const script = new Script('ab');
  script.join('c', 'd');
  script.advance('cd', 'synced');
  for (const ids of ['ab', 'cd']) script.exchange(ids, false);
  expect([all(script.served('a')), script.served('c')[0]]).toEqual([true, 0]);
});

describe('after an exclusion', () => {
  test('a member serves nothing until its peers have answered', () => {
    const script = new Script('ab');
    script.of('a').divergence.markExcluded();
    script.of('a').recompute(true);
    expect(script.served('a')[0]).toBe(0);
    script.exchange('ab');
    expect(all(script.served('a'))).toBe(true);
  });

  test('in which it was dropped, it waits for their entries and sends all of its own', () => {
    const script = new Script('ab');
    script.drop('b', 'a');
    script.advance('b', 'synced');
    script.of('a').divergence.markExcluded();
    script.meet('b', 'a');
    script.exchange('ab');
    expect([script.served('a')[0], script.of('a').progress]).toEqual([0, 'none']);
    expect(KEYS.some((key) => script.of('a').hasCopy('b', key))).toBe(false);
  });
});

test.each([
  [1, true],
  [2, false],
])('with %i backups, a crash leaves the other replicas trusted: %s', (backups, isTrusted) => {
  const script = new Script('abcd', backups);
  script.drop('a', 'd');
  expect(KEYS.some((key) => script.of('a').hasCopy('b', key))).toBe(isTrusted);
});

describe('backups', () => {
  /** An id is a zone, a host and a process. */
  const view = (ids) =>
    viewOf(
      ids,
      ids.map((id) => ({ id, zone: id[0], host: id.slice(0, 2) })),
    );

  test.each([
    [['a11', 'a12', 'a21', 'b11'], 1],
    [['a11', 'a12', 'a13', 'a21'], 2],
    [['a11', 'a12'], 3],
  ])('of %j differ from their owner in the widest unit', (ids, length) => {
    for (const key of KEYS) {
      const [owner, backup] = replicasOf(view(ids), key, 1);
      expect(backup.slice(0, length)).not.toBe(owner.slice(0, length));
    }
  });

  test('in a union of views are replicas in each view that has them', () => {
    const ids = ['a11', 'a12', 'a21', 'b11', 'b12', 'c11'];
    for (let subset = 1; subset < 64; subset++) {
      const part = view(ids.filter((_, at) => subset & (1 << at)));
      for (const [at, key] of KEYS.slice(0, 60).entries()) {
        const inUnion = replicasOf(unionOf(part, view(ids)), key, 1 + (at % 4));
        const staying = inUnion.filter((id) => part.ownersById.has(id));
        expect(replicasOf(part, key, 1 + (at % 4))).toEqual(expect.arrayContaining(staying));
      }
    }
  });
});
