import { describe, expect, test } from 'vitest';
import { MemoryBudget } from '../../../src/memory/budget.ts';
import { NOT_NOW, Operations } from '../../../src/sharded/core/operations.ts';
import { Table } from '../../../src/sharded/core/table.ts';
import { toStored } from '../../../src/sharded/core/value.ts';
import { decodeEntries, encodeEntry } from '../../../src/sharded/protocol.ts';

/** One member that owns the key `k`. */
class Owner {
  readonly table = new Table({
    maxBytes: 1e9,
    memory: new MemoryBudget(),
    evicts: false,
    keepsTombstones: true,
    onEvicted: () => {},
  });
  readonly changes: string[] = [];
  readonly cluster = { has: () => true, hasEntriesOf: () => false, mayBePartitioned: () => false };
  readonly operations: Operations;
  now = 1000;
  isOverdue = false;

  constructor(self = 'a') {
    this.operations = new Operations({
      self,
      table: this.table,
      clock: { read: () => this.now },
      countsOnce: true,
      cluster: this.cluster,
      onChange: (_id, change) => this.changes.push(change),
    });
  }

  get entry() {
    return this.table.peek('k', this.now);
  }

  apply(operation, attempt = 0) {
    return this.operations.apply(
      'k',
      operation,
      { member: 'c', attempt, isOverdue: this.isOverdue },
      this.now,
    );
  }

  /** Sends the entry over the wire to another member, by default a new one. */
  sendTo(other = new Owner(`${this.now}`)): Owner {
    const [[id, entry]] = decodeEntries([encodeEntry('k', this.entry, this.now)], this.now);
    other.now = Math.max(other.now, this.now + 1);
    other.table.merge(id, entry, other.now);
    return other;
  }
}

const call = (caller, sequence = 1) => ({ stamp: 1000, call: { caller, sequence } });
const set = (value, from, more = {}) => ({ type: 'set', value, ttlMs: 0, ...from, ...more });
const take = (from) => ({ type: 'take', ...from });
const GET = { type: 'get' };
const HIT = { type: 'increment', by: 1, ttlMs: 0 };

describe('a repeated write', () => {
  test('gets its first result at the next owner, after the writes of other callers', () => {
    const first = new Owner();
    first.apply(set('code', call('p')));
    expect(first.apply(take(call('q')))).toBe('code');
    first.apply(set('other', call('r')));
    const next = first.sendTo();
    expect([next.apply(set('code', call('p'))), next.apply(take(call('q')))]).toEqual([
      true,
      'code',
    ]);
    expect(next.apply(GET)).toBe('other');
  });

  test('is sent to the backups again', () => {
    const owner = new Owner();
    owner.apply(set(1, call('p')));
    owner.apply(set(1, call('p')));
    expect(owner.changes).toEqual(['write', 'write']);
  });

  test('is recognised after its value has expired', () => {
    const owner = new Owner();
    owner.apply(set(1, call('p'), { ttlMs: 5 }));
    owner.now += 10;
    owner.apply(set(1, call('p'), { ttlMs: 5 }));
    expect(owner.apply(GET)).toBeUndefined();
  });

  test('is not carried out after a later write of its caller, or after its acknowledgement', () => {
    const owner = new Owner();
    owner.apply(set(2, call('p', 2)));
    expect(owner.apply(set(1, call('p', 1)))).toBe(NOT_NOW);
    owner.table.acknowledge({ caller: 'p', sequence: 2 }, owner.now);
    owner.apply(take(call('q')));
    expect([owner.apply(set(2, call('p', 2))), owner.apply(GET)]).toEqual([NOT_NOW, undefined]);
  });

  test('is carried out if its first attempt lost against a write of the next owner', () => {
    const paused = new Owner();
    paused.apply(set('code', call('p')));
    const next = paused.sendTo();
    expect(paused.apply({ ...take(call('q')), stamp: 1500 })).toBe('code');
    next.now = 4000;
    next.operations.beginTerm();
    expect(next.apply(take(call('r')))).toBe('code');
    expect(next.sendTo(paused).apply(take(call('q')))).toBeUndefined();
  });
});

test('a key holds one record for each caller, until that acknowledges it or 90 s have passed', () => {
  const owner = new Owner();
  for (let sequence = 1; sequence <= 100; sequence++)
    for (const caller of 'pq') owner.apply(set(sequence, call(caller, sequence)));
  expect(owner.entry.completions).toHaveLength(2);
  owner.table.acknowledge({ caller: 'p', sequence: 100 }, owner.now);
  expect(owner.entry.completions).toMatchObject([{ caller: 'q' }]);
  owner.table.sweep(owner.now + 90_000);
  expect(owner.entry.completions).toBeUndefined();
});

test('a write waits while it would not fit into a message beside a value that was taken', () => {
  const owner = new Owner();
  const large = new Uint8Array(9_000_000);
  owner.apply(set(large, call('p')));
  owner.apply(take(call('q')));
  expect(owner.apply(set(large, call('p', 2)))).toBe(NOT_NOW);
  owner.table.acknowledge({ caller: 'q', sequence: 1 }, owner.now);
  expect(owner.apply(set(large, call('p', 2)))).toBe(true);
});

test.each([
  [{ a: 1, b: [new Date(5), null] }, { b: [new Date(5), null], a: 1 }, true],
  [{ a: 1, b: 2 }, { a: 2, b: 1 }, false],
  [{ a: new Date(5) }, { a: new Date(6) }, false],
  [{ a: null }, { b: null }, false],
  [Buffer.from('ab'), Buffer.from('ac'), false],
  [Number.NaN, Number.NaN, true],
  [1, '1', false],
])('comparing %j with %j gives %s', (value, expected, isEqual) => {
  const owner = new Owner();
  owner.apply(set(toStored(value), call('p')));
  expect(owner.apply(set(0, call('q'), { condition: { expected: toStored(expected) } }))).toBe(
    isEqual,
  );
});

describe('a lease', () => {
  const lease = (token, replaces = '') => ({ type: 'lease', token, replaces });
  const fill = (token) => ({ type: 'fill', stamp: 2000, token, value: 'loaded', ttlMs: 0 });

  test('has one holder, moves with its key, and ends with a write', () => {
    const first = new Owner();
    first.apply(lease('p 1'));
    const [next, other] = [first.sendTo(), first.sendTo()];
    expect([next.apply(lease('q 1')), next.apply(fill('p 1'))]).toEqual(['p 1', true]);
    other.apply({ type: 'delete', ...call('q') });
    expect(other.apply(fill('p 1'))).toBe(false);
  });

  test('does not delete a value from the other side of a partition', () => {
    const [here, there] = [new Owner(), new Owner('b')];
    there.apply(set('kept', call('p')));
    here.now = 9000;
    here.apply(lease('q 1'));
    expect(here.sendTo(there).apply(GET)).toBe('kept');
  });
});

describe('a counter', () => {
  function afterOwners(count, prepare = (_owner) => {}) {
    let owner = new Owner();
    owner.apply(HIT);
    const first = owner;
    for (let at = 1; at < count; at++) {
      owner = owner.sendTo();
      prepare(owner);
      owner.apply(HIT);
    }
    return { first, last: owner };
  }
  const partitioned = ({ cluster }) => Object.assign(cluster, { mayBePartitioned: () => true });

  test('keeps one share however many owners it has had, and old copies add nothing', () => {
    const { first, last } = afterOwners(50);
    expect([first.sendTo(last).apply(GET), last.entry.shares.length]).toEqual([50, 1]);
  });

  test.each([
    ['may be behind a partition', partitioned],
    ['has not handed over yet', (owner) => Object.assign(owner, { isOverdue: true })],
  ])('keeps the share of an owner that %s', (_name, prepare) => {
    const { first, last } = afterOwners(4, prepare);
    first.apply(HIT);
    expect(first.sendTo(last).apply(GET)).toBe(5);
  });

  test('stays small through crash after crash', () => {
    const { last } = afterOwners(50, partitioned);
    expect([last.apply(GET), last.entry.shares.length <= 4]).toEqual([50, true]);
  });

  test('counts an increment whose answer was lost only if the backup lacks it', () => {
    const owner = new Owner();
    owner.apply(HIT, 7);
    const backup = owner.sendTo();
    partitioned(backup);
    const again = (number) => backup.apply({ ...HIT, lost: [{ owner: 'a', number }] }, 20)[0];
    expect([again(8), again(7)]).toEqual([2, 2]);
  });
});

describe('an increment that is repeated at the backup', () => {
  const repeated = (number) => ({ ...HIT, lost: [{ owner: 'a', number }] });

  /** The owner has counted attempts 6 and 7, and its backup only knows of 6. */
  function failover() {
    const owner = new Owner();
    owner.apply(HIT, 6);
    const backup = owner.sendTo();
    owner.apply(HIT, 7);
    for (const { cluster } of [owner, backup]) cluster.mayBePartitioned = () => true;
    return { owner, backup };
  }

  test('is cancelled once if the owner has counted it, however often they merge', () => {
    const { owner, backup } = failover();
    for (const number of [7, 8]) backup.apply(repeated(number), 20);
    const stale = backup.sendTo();
    for (const from of [backup, backup, stale]) from.sendTo(owner);
    owner.sendTo(backup);
    expect([owner.apply(GET), backup.apply(GET), owner.sendTo(stale).apply(GET)]).toEqual([
      3, 3, 3,
    ]);
  });

  test('leaves a bounded number of records, of the earliest attempts', () => {
    const { owner, backup } = failover();
    for (let number = 1006; number >= 7; number -= 1) backup.apply(repeated(number), 2000);
    expect(backup.entry.shares[1].repeats).toHaveLength(256);
    expect(backup.sendTo(owner).apply(GET)).toBe(1001);
  });

  test('leaves no record when the owner is back', () => {
    const { owner, backup } = failover();
    backup.apply(repeated(8), 20);
    backup.sendTo(owner).cluster.hasEntriesOf = () => true;
    expect(owner.apply(HIT)[0]).toBe(4);
    expect(owner.entry.shares.flatMap(({ repeats = [] }) => repeats)).toEqual([]);
  });
});
