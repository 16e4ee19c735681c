import { describe, expect, test } from 'vitest';
import { type LwwItem, LwwMap } from '../../src/index.ts';
import { type Change, Entries, type WriteResult } from '../../src/store/entries.ts';

const NOW = 1_700_000_000_000;
const TIMEOUT_MS = 300_000;
const KEY = 'key';

function map(items: Readonly<Record<string, number | { readonly left: number }>>): LwwMap<string> {
  return new LwwMap(
    new Map(
      Object.entries(items).map(([name, at]): [string, LwwItem<string>] => [
        name,
        typeof at === 'number'
          ? { type: 'value', value: 'v', updatedUnixMs: at }
          : { type: 'tombstone', updatedUnixMs: at.left },
      ]),
    ),
  );
}

function makeStore(tombstoneTimeoutMs = TIMEOUT_MS) {
  const counted: (readonly [string, number, number])[] = [];
  const clock = { now: 0 };
  const store = new Entries({
    now: () => clock.now,
    tombstoneTimeoutMs,
    deletedKeyTimeoutMs: 30_000,
    onTombstones: ({ key }, ...numbers) => counted.push([key, ...numbers]),
  });
  const purgeAfter = (ms: number) => {
    clock.now = ms;
    return store.purge();
  };
  return { store, counted, purgeAfter };
}

interface Write {
  readonly value: LwwMap<string>;
  readonly deleted?: boolean;
  readonly updateUnixMs?: number;
  readonly casVersion?: number;
  readonly codecId?: string;
  readonly key?: string;
}

function write(store: Entries, w: Write, now = NOW): WriteResult {
  return store.write(
    {
      key: w.key ?? KEY,
      value: w.value,
      codecId: w.codecId ?? 'map',
      deleted: w.deleted ?? false,
      updateUnixMs: w.updateUnixMs,
    },
    w.casVersion ?? 0,
    now,
  );
}

/** Marks {@link KEY} as deleted, as the store does: it writes the value that is there. */
function remove(store: Entries, now: number): WriteResult {
  const value = store.get(KEY)?.value;
  const stored = value instanceof LwwMap ? value : map({});
  return write(store, { value: stored, deleted: true, updateUnixMs: now }, now);
}

function changed(result: WriteResult): Change {
  if (result.type !== 'changed') throw new RangeError(`the write was ${result.type}`);
  return result.change;
}

describe('the entries', () => {
  test('the first value of a key is stored unchanged, as version 1', () => {
    const { store } = makeStore();
    const value = map({ a: NOW });
    const update = changed(write(store, { value }));
    expect(update.value).toBe(value);
    expect(store.get(KEY)).toEqual({
      value,
      version: 1,
      codecId: 'map',
      deleted: false,
      updateUnixMs: undefined,
    });
  });

  test('a later value is merged, gets the next version, and only the new part is reported', () => {
    const { store } = makeStore();
    write(store, { value: map({ a: NOW }) });
    const update = changed(write(store, { value: map({ a: NOW, b: NOW }) }));
    expect(update.items).toEqual(['b']);
    expect(update.entry.version).toBe(2);
  });

  test('a value that is already known changes nothing', () => {
    const { store } = makeStore();
    write(store, { value: map({ a: NOW }) });
    const before = store.get(KEY);
    expect(write(store, { value: map({ a: NOW }) })).toEqual({ type: 'unchanged' });
    expect(store.get(KEY)).toBe(before);
  });

  test('an empty value does not create a key', () => {
    const { store } = makeStore();
    expect(write(store, { value: map({}) }).type).toBe('unchanged');
    expect(store.size).toBe(0);
  });

  test('an item that a CAS leaves out becomes a tombstone, which readers do not see', () => {
    const { store } = makeStore();
    write(store, { value: map({ a: NOW, b: NOW }) });
    const update = changed(write(store, { value: map({ a: NOW }), casVersion: 1 }, NOW + 5));
    expect(update.items).toEqual(['b']);
    expect(store.get(KEY)?.value.mergeContent()).toEqual(['a', 'b']);
    expect(store.visible(KEY)?.mergeContent()).toEqual(['a']);
  });

  test('an item that a peer leaves out stays', () => {
    const { store } = makeStore();
    write(store, { value: map({ a: NOW, b: NOW }) });
    write(store, { value: map({ a: NOW + 1 }) });
    expect(store.visible(KEY)?.mergeContent()).toEqual(['a', 'b']);
  });

  test('a CAS that has read another version is a conflict', () => {
    const { store } = makeStore();
    write(store, { value: map({ a: NOW }) });
    write(store, { value: map({ b: NOW }) });
    expect(write(store, { value: map({ c: NOW }), casVersion: 1 }).type).toBe('conflict');
    expect(write(store, { key: 'gone', value: map({ c: NOW }), casVersion: 1 }).type).toBe(
      'conflict',
    );
  });

  test('a value of another codec than the stored one is refused', () => {
    const { store } = makeStore();
    write(store, { value: map({ a: NOW }) });
    expect(write(store, { value: map({ b: NOW }), codecId: 'other' })).toEqual({
      type: 'codecMismatch',
      storedCodecId: 'map',
    });
  });

  test('new keys that are not admitted are refused, but existing ones can be written', () => {
    const { store } = makeStore();
    const guard = { check: () => {}, admit: () => store.size < 2, admitChange: () => true };
    const put = (key: string, name: string) =>
      store.write(
        {
          key,
          value: map({ [name]: NOW }),
          codecId: 'map',
          deleted: false,
          updateUnixMs: undefined,
        },
        0,
        NOW,
        guard,
      ).type;
    expect(['one', 'two', 'three'].map((key) => put(key, 'a'))).toEqual([
      'changed',
      'changed',
      'full',
    ]);
    expect(put('one', 'b')).toBe('changed');
    expect(store.keys('')).toEqual(['one', 'two']);
  });

  test('readers get the same object until the entry changes', () => {
    const { store } = makeStore();
    write(store, { value: map({ a: NOW, b: { left: NOW } }) });
    const first = store.visible(KEY);
    expect(store.visible(KEY)).toBe(first);
    write(store, { value: map({ c: NOW }) });
    expect(store.visible(KEY)).not.toBe(first);
  });
});

describe('tombstones in the entries', () => {
  test('an old tombstone does not create a key', () => {
    const { store } = makeStore();
    expect(write(store, { value: map({ a: { left: NOW - TIMEOUT_MS - 1 } }) }).type).toBe(
      'unchanged',
    );
    expect(store.size).toBe(0);
  });

  test('a recent tombstone creates a key and is passed on', () => {
    const { store } = makeStore();
    expect(changed(write(store, { value: map({ a: { left: NOW - 1 } }) })).items).toEqual(['a']);
  });

  test('a tombstone changes something only if it is newer than the stored one', () => {
    const { store } = makeStore();
    write(store, { value: map({ a: { left: NOW - 10 } }) });
    expect(write(store, { value: map({ a: { left: NOW - 20 } }) }).type).toBe('unchanged');
    expect(changed(write(store, { value: map({ a: { left: NOW - 5 } }) })).items).toEqual(['a']);
  });

  test('an old tombstone is removed from a change that also has something new', () => {
    const { store } = makeStore();
    write(store, { value: map({ a: NOW }) });
    const value = map({ b: NOW, c: { left: NOW - TIMEOUT_MS - 1 } });
    expect(changed(write(store, { value })).items).toEqual(['b']);
    expect(store.get(KEY)?.value.mergeContent()).toEqual(['a', 'b']);
  });

  test('a change with only old tombstones is neither passed on nor kept', () => {
    const { store } = makeStore();
    write(store, { value: map({ a: NOW }) });
    const value = map({ b: { left: NOW - TIMEOUT_MS - 1 } });
    expect(write(store, { value }).type).toBe('unchanged');
    expect(store.get(KEY)?.version).toBe(1);
    expect(store.get(KEY)?.value.mergeContent()).toEqual(['a']);
  });

  test('old tombstones are removed with the next change, and counted', () => {
    const { store, counted } = makeStore();
    write(store, { value: map({ a: NOW, b: { left: NOW } }) });
    write(store, { value: map({ a: NOW + 1 }) }, NOW + TIMEOUT_MS + 1);
    expect(counted).toEqual([
      [KEY, 1, 0],
      [KEY, 0, 1],
    ]);
    expect(store.get(KEY)?.value.mergeContent()).toEqual(['a']);
  });

  test('tombstones stay forever when the timeout is 0', () => {
    const { store, counted } = makeStore(0);
    expect(changed(write(store, { value: map({ a: { left: 1 } }) })).items).toEqual(['a']);
    expect(counted).toEqual([]);
  });
});

describe('a deletion', () => {
  test('of an absent key does nothing', () => {
    const { store } = makeStore();
    expect(remove(store, NOW).type).toBe('unchanged');
    const deleted = { value: map({ a: NOW }), deleted: true, updateUnixMs: NOW };
    expect(write(store, deleted).type).toBe('unchanged');
    expect(store.size).toBe(0);
  });

  test('leaves the value readable, is sent with the whole value, and happens only once', () => {
    const { store } = makeStore();
    write(store, { value: map({ a: NOW }) });
    const update = changed(remove(store, NOW + 1));
    expect(update.items).toEqual(['a']);
    expect(update.entry).toMatchObject({ version: 2, deleted: true, updateUnixMs: NOW + 1 });
    expect(store.visible(KEY)?.mergeContent()).toEqual(['a']);
    expect(remove(store, NOW + 2).type).toBe('unchanged');
  });

  test('by a peer counts even if its value has nothing new', () => {
    const { store } = makeStore();
    write(store, { value: map({ a: NOW }) });
    const update = changed(
      write(store, { value: map({ a: NOW }), deleted: true, updateUnixMs: NOW }),
    );
    expect(update.entry.deleted).toBe(true);
    expect(update.items).toEqual(['a']);
  });

  test('by a peer counts even if only old tombstones in its value are new', () => {
    const { store } = makeStore();
    write(store, { value: map({ a: NOW }) });
    const value = map({ a: NOW, b: { left: NOW - TIMEOUT_MS - 1 } });
    expect(changed(write(store, { value, deleted: true, updateUnixMs: NOW })).entry.deleted).toBe(
      true,
    );
  });

  test('keeps its first time, and no write undoes it', () => {
    const { store } = makeStore();
    write(store, { value: map({ a: NOW }) });
    remove(store, NOW);
    const again = { value: map({ a: NOW }), deleted: true, updateUnixMs: NOW + 50 };
    expect(write(store, again).type).toBe('unchanged');
    const update = changed(write(store, { value: map({ b: NOW }) }));
    expect(update.entry).toMatchObject({ deleted: true, updateUnixMs: NOW });
  });

  test('without a time does not count, but its value is merged', () => {
    const { store } = makeStore();
    write(store, { value: map({ a: NOW }) });
    const update = changed(write(store, { value: map({ b: NOW }), deleted: true }));
    expect(update.entry.deleted).toBe(false);
    expect(update.items).toEqual(['b']);
    expect(write(store, { value: map({ a: NOW }), deleted: true, updateUnixMs: 0 }).type).toBe(
      'unchanged',
    );
  });

  test('with a negative time counts', () => {
    const { store } = makeStore();
    write(store, { value: map({ a: NOW }) });
    write(store, { value: map({ a: NOW }), deleted: true, updateUnixMs: -5 });
    expect(store.get(KEY)).toMatchObject({ deleted: true, updateUnixMs: -5 });
  });

  test('is purged once it is older than the timeout, not before', () => {
    const { store, purgeAfter } = makeStore();
    write(store, { value: map({ a: NOW }) });
    remove(store, NOW);
    expect(purgeAfter(30_000)).toEqual([]);
    expect(purgeAfter(30_001)).toEqual([KEY]);
    expect(store.get(KEY)).toBeUndefined();
  });

  test('with a time in the far future is purged by the time when it was accepted', () => {
    const { store, purgeAfter } = makeStore();
    write(store, { value: map({ a: NOW }) });
    write(store, { value: map({ a: NOW }), deleted: true, updateUnixMs: NOW + 1e12 });
    expect(purgeAfter(30_001)).toEqual([KEY]);
  });

  test('that was purged is undone by an old value of a peer, but not by its deletion', () => {
    const { store, purgeAfter } = makeStore();
    write(store, { value: map({ a: NOW }) });
    remove(store, NOW);
    purgeAfter(30_001);
    const deleted = { value: map({ a: NOW }), deleted: true, updateUnixMs: NOW };
    expect(write(store, deleted).type).toBe('unchanged');
    expect(changed(write(store, { value: map({ a: NOW }) })).entry.version).toBe(1);
  });

  test('leads to a purge only of deleted keys', () => {
    const { store, purgeAfter } = makeStore();
    write(store, { value: map({ a: 1 }) });
    expect(purgeAfter(NOW)).toEqual([]);
  });
});
