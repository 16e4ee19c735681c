import { expect, test } from 'vitest';
import * as z from 'zod';
import { MapValueError, type StandardSchema } from '../../src/index.ts';
import { World } from '../support/world.ts';

test('all members share a map, and see changes and deletions', async () => {
  const world = new World();
  const [a, b] = await world.start(['a', 'b']);
  const own = a.cluster.map('flags', z.object({ on: z.boolean() }));
  const other = b.cluster.map('flags');
  const seen: object[] = [];
  void (async () => {
    for await (const entries of other.watch()) seen.push(Object.fromEntries(entries));
  })();
  await own.set('beta', { on: true });
  await own.set('dark', { on: false });
  expect(await own.get('beta')).toEqual({ on: true });
  await world.runtime.runFor(1000);
  expect(await other.entries()).toEqual(
    new Map([
      ['beta', { on: true }],
      ['dark', { on: false }],
    ]),
  );
  await other.delete('beta');
  await world.runtime.runFor(1000);
  expect(await own.get('beta')).toBeUndefined();
  await own.set('beta', { on: false });
  await world.runtime.runFor(1000);
  expect(seen[0]).toEqual({});
  expect(seen.at(-1)).toEqual({ beta: { on: false }, dark: { on: false } });
});

test('all twelve members have a new entry within 0.1 s, also with 40 of them a second', async () => {
  const world = new World();
  const names = Array.from({ length: 12 }, (_, at) => `server-${at}`);
  const maps = (await world.start(names)).map(({ cluster }) => cluster.map('sessions'));
  const missing: string[] = [];
  for (let time = 0; time < 80; time += 1) {
    const id = `session-${time}`;
    await maps[time % maps.length]?.set(id, 'ann');
    world.runtime.timers.after(100, async () => {
      const values = await Promise.all(maps.map((map) => map.get(id)));
      if (values.includes(undefined)) missing.push(id);
    });
    await world.runtime.runFor(25);
  }
  await world.runtime.runFor(200);
  expect(missing).toEqual([]);
});

test('a value that does not fit the schema is not written', async () => {
  const world = new World();
  const [a] = await world.start(['a']);
  const limits = a.cluster.map('limits', z.object({ perSecond: z.int().min(1) }));
  await expect(limits.set('api', { perSecond: 0 })).rejects.toThrow(MapValueError);
  await expect(limits.set('api', { perSecond: 0 })).rejects.toThrow(
    /the value of "api" does not fit the map "limits": perSecond: /,
  );
  expect(await limits.entries()).toEqual(new Map());
});

test('a value that JSON cannot hold is not written, and the error says so', async () => {
  const world = new World();
  const [a] = await world.start(['a']);
  const any = a.cluster.map('any');
  await expect(any.set('x', undefined)).rejects.toThrow(
    'the value of "x" does not fit the map "any": undefined is not JSON',
  );
  await expect(any.set('x', 1n)).rejects.toThrow('it cannot be written as JSON');
  expect(await any.entries()).toEqual(new Map());
});

test('the writer reads what all others read', async () => {
  const world = new World();
  const [a, b] = await world.start(['a', 'b']);
  const value = { since: new Date(0), tags: ['new'] };
  await a.cluster.map('any').set('x', value);
  value.tags.push('changed later');
  await world.runtime.runFor(1000);
  const read = { since: '1970-01-01T00:00:00.000Z', tags: ['new'] };
  expect(await a.cluster.map('any').get('x')).toEqual(read);
  expect(await b.cluster.map('any').get('x')).toEqual(read);
});

test('a schema can take its time, and can change the value', async () => {
  const world = new World();
  const [a] = await world.start(['a']);
  const trimmed: StandardSchema<string> = {
    '~standard': {
      version: 1,
      vendor: 'test',
      validate: async (value) =>
        typeof value === 'string' ? { value: value.trim() } : { issues: [{ message: 'no text' }] },
    },
  };
  const notes = a.cluster.map('notes', trimmed);
  await notes.set('one', ' text ');
  expect(await notes.get('one')).toBe('text');
});

test('return() ends a watch while next() waits', async () => {
  const world = new World();
  const [a] = await world.start(['a']);
  const watch = a.cluster.map('flags').watch()[Symbol.asyncIterator]();
  await world.runtime.settle(watch.next());
  const pending = watch.next();
  await world.runtime.runFor(1000);
  const results = await world.runtime.settle(Promise.all([pending, watch.return()]));
  expect(results.map(({ done }) => done)).toEqual([true, true]);
});

test('a program that changes a value it has read changes nothing for others', async () => {
  const world = new World();
  const [a, b] = await world.start(['a', 'b']);
  const schema = z.object({ perSecond: z.int(), except: z.array(z.object({ user: z.string() })) });
  const limits = a.cluster.map('limits', schema);
  const limit = { perSecond: 1, except: [{ user: 'ann' }] };
  await limits.set('api', limit);
  const read = [await limits.get('api'), (await limits.entries()).get('api')];
  for await (const entries of limits.watch()) {
    read.push(entries.get('api'));
    break;
  }
  expect(read).toEqual([limit, limit, limit]);
  for (const each of read) {
    Object.assign(each ?? {}, { perSecond: 2 });
    Object.assign(each?.except[0] ?? {}, { user: 'bob' });
    each?.except.push({ user: 'eve' });
  }
  await world.runtime.runFor(100_000);
  expect(await limits.get('api')).toEqual(limit);
  expect(await b.cluster.map('limits').get('api')).toEqual(limit);
});

test.each([
  [z.date(), new Date(0)],
  [z.instanceof(Uint8Array), new Uint8Array(1)],
  [z.array(z.number().optional()), [undefined]],
  [undefined, { roles: new Set([1]) }],
  [undefined, [new Map([[1, 2]])]],
  [undefined, { cause: Object.assign(new Error('x'), { code: 1 }) }],
  [undefined, { pattern: /x/ }],
  [undefined, { user: Promise.resolve('ann') }],
])('a value that loses data as JSON is refused: %#', async (schema, value) => {
  const [a] = await new World().start(['a']);
  const map = a.cluster.map<unknown>('any', schema);
  await expect(map.set('x', value)).rejects.toThrow('does not fit the map "any"');
  expect(await map.size()).toBe(0);
});

test('a write after leave() is refused', async () => {
  const world = new World();
  const [a] = await world.start(['a', 'b']);
  await world.runtime.settle(a.cluster.leave());
  await expect(a.cluster.map('any').set('x', 1)).rejects.toMatchObject({ code: 'ML_KV_CLOSED' });
});

test("a schema's output need not be valid as its input", async () => {
  const [a] = await new World().start(['a']);
  const schema = z
    .string()
    .transform((text) => ({ length: text.length, note: undefined, at: new Date(0) }));
  const lengths = a.cluster.map<unknown>('lengths', schema);
  await lengths.set('x', 'four');
  expect(await lengths.get('x')).toEqual({ length: 4, at: '1970-01-01T00:00:00.000Z' });
});

test('any string is a key', async () => {
  const world = new World();
  const [a, b] = await world.start(['a', 'b']);
  const keys = ['', '__proto__', `${'long '.repeat(100)}\ud800`, '😀'];
  const map = a.cluster.map('');
  for (const key of keys) await map.set(key, JSON.parse('{"__proto__":"\\ud800"}'));
  await expect(map.set(undefined as never, 1)).rejects.toThrow('the key is undefined');
  await world.runtime.runFor(100);
  expect([...(await map.entries()).keys()]).toEqual(keys);
  expect(await b.cluster.map('').entries()).toEqual(await map.entries());
});

test('writes take effect in the order of their calls, awaited or not', async () => {
  const [a] = await new World().start(['a']);
  const map = a.cluster.map('flags', z.boolean());
  await Promise.all([map.set('x', true), map.delete('x'), map.delete('y'), map.set('y', false)]);
  expect(await map.entries()).toEqual(new Map([['y', false]]));
});

test.each([
  [{ ttl: 5 }, 'unknown option "ttl"'],
  [60_000, 'the options are a number'],
  [{ ttlMs: 0 }, 'ttlMs is 0'],
  [{ ttlMs: Number.NaN }, 'ttlMs is NaN'],
  [{ ttlMs: '5' }, 'ttlMs is the string 5'],
  [{ timeoutMs: 5 }, 'timeoutMs needs waitForReplicas'],
  [{ waitForReplicas: 2 }, 'use true or false'],
  [{ signal: AbortSignal.abort(new RangeError('too late')) }, 'too late'],
])('a write with the options %o is refused', async (options, message) => {
  const [a] = await new World().start(['a']);
  const map = a.cluster.map('any');
  await expect(map.set('x', 1, options as never)).rejects.toThrow(message);
  expect(await map.size()).toBe(0);
});

test("an old replica's read-modify-write keeps the fields of a newer schema, and adds none", async () => {
  const world = new World();
  const [a, b] = await world.start(['a', 'b']);
  const schema = z.object({ rate: z.int(), users: z.array(z.object({ id: z.int() })) });
  const users = [1, 2].map((id) => ({ id, role: `r${id}` }));
  const written = { rate: 1, burst: { max: 5 }, users };
  const modified = (read) => ({ ...read, rate: 2, users: read.users.slice(1), isAdmin: true });
  const wanted = { rate: 2, burst: { max: 5 }, users: users.slice(1) };

  const [map, oldMap] = [a.cluster.map('m'), b.cluster.map('m', schema)];
  const [sharded, oldSharded] = [a.cluster.shardedMap('s'), b.cluster.shardedMap('s', { schema })];
  await world.runtime.settle(Promise.all([map.set('k', written), sharded.set('k', written)]));
  await world.runtime.runFor(1000);
  await oldMap.set('k', modified(await oldMap.get('k')));
  const read = await world.runtime.settle(oldSharded.get('k'));
  await world.runtime.settle(oldSharded.compareAndSet('k', read, modified(read)));
  await world.runtime.runFor(1000);
  expect(await world.runtime.settle(Promise.all([map.get('k'), sharded.get('k')]))).toEqual([
    wanted,
    wanted,
  ]);
});

test("shardedMap.set() keeps a newer schema's fields, its value at the call and its order", async () => {
  const world = new World();
  const [a, b] = await world.start(['a', 'b']);
  const map = a.cluster.shardedMap('s');
  const old = b.cluster.shardedMap('s', { schema: z.object({ rate: z.int() }) });
  const settle = (promise) => world.runtime.settle(promise);
  await settle(map.set('k', { rate: 1, since: new Date(5), salt: Uint8Array.of(7) }));
  const read = await settle(old.get('k'));

  const value = { ...read, rate: 2, isAdmin: true };
  const calls = [old.set('k', value), old.get('k'), old.set('k', { rate: 3 })];
  value.since = new Date(6);
  expect(await settle(Promise.all(calls))).toEqual([true, { ...read, rate: 2 }, true]);
  expect(await settle(map.get('k'))).toEqual({ rate: 3 });

  const cyclic = { rate: 4, self: {} };
  cyclic.self = cyclic;
  await settle(old.set('k', cyclic));
  expect(await settle(map.get('k'))).toEqual({ rate: 4 });
});

test('a schema that converts a stored field again gets a warning', async () => {
  const [a] = await new World().start(['a']);
  const schema = z.object({ name: z.string().trim(), wait: z.number().transform((s) => s * 1000) });
  const map = a.cluster.map('m', schema);
  const warned = () => a.log.lines.filter(({ message }) => message.includes('converts'));
  await map.set('k', { name: ' a ', wait: 5 });
  await map.set('k', { name: 'a', wait: 5 });
  expect(warned()).toEqual([]);
  await map.set('k', { ...(await map.get('k')), name: 'b' });
  expect(warned()).toMatchObject([{ fields: { map: 'm', path: 'value.wait' } }]);
});

test('entries() of a large map lets other work run, and includes its writes', async () => {
  const world = new World();
  const [{ cluster }] = await world.start(['a']);
  const map = cluster.map('large');
  for (let n = 0; n < 30; n++) await map.set(`${n}`, 'x'.repeat(100_000));
  world.runtime.timers.after(0, () => {
    void Promise.all([map.set('0', 'changed'), map.delete('1'), map.set('new', 1)]);
  });
  const copying = map.entries();
  await world.runtime.runFor(10);
  const copy = await copying;
  expect([copy.get('0'), copy.has('1'), copy.get('new'), copy.size]).toEqual([
    'changed',
    false,
    1,
    30,
  ]);
});
