import { afterEach, beforeEach, expect, test } from 'vitest';
import { counterCodec } from '../../src/codecs/counter.ts';
import { parseValuesFile } from '../../src/values/file-format.ts';
import { TestCluster } from '../support/cluster.ts';

let cluster: TestCluster;
beforeEach(() => {
  cluster = new TestCluster();
});
afterEach(() => cluster.close());

function appendingFile(text?: string) {
  const file = {
    path: '/data/values',
    text,
    writes: 0,
    appended: [] as string[],
    read: async () => file.text,
    write: async (whole: string) => {
      file.text = whole;
      file.writes++;
    },
    append: async (more: string) => {
      file.text += more;
      if (more !== '') file.appended.push(more);
      return true;
    },
  };
  return file;
}

const start = async (valuesFile) => (await cluster.start({ more: { valuesFile } })).kv;
const parse = (text: string) => parseValuesFile(text, { path: 'f' });
const valuesIn = (text: string) => Object.fromEntries(parse(text).values.entries());
const durable = { durable: true };

test('a durable write appends only its change, and concurrent ones share a save', async () => {
  const file = appendingFile();
  const values = (await start(file)).values();
  for (let n = 0; n < 1000; n++) await values.set(`key-${n}`, n, { durable: n === 999 });
  await values.set('key-1', 'new', durable);
  await Promise.all(['a', 'b', 'c'].map((key) => values.set(key, 1, durable)));
  expect([file.writes, file.appended.length]).toEqual([1, 2]);
  expect(file.appended[0].length).toBeLessThan(300);
  expect(valuesIn(file.text)).toMatchObject({ 'key-0': 0, 'key-1': 'new', a: 1, c: 1 });
});

test('a kill at any byte of a save loses nothing that was acknowledged', async () => {
  const file = appendingFile();
  const values = (await start(file)).values();
  await values.set('first', 1, durable);
  const writes = [
    () => values.set('text', 'ä\t\n\u2028😀', durable),
    () => values.delete('first', durable),
    () => values.set('first', { again: [true] }, durable),
  ];
  for (const write of writes) {
    const before = file.text;
    await write();
    const bytes = Buffer.from(file.text);
    expect(valuesIn(file.text)).not.toEqual(valuesIn(before));
    for (let end = Buffer.byteLength(before); end < bytes.length - 1; end++)
      expect(valuesIn(bytes.subarray(0, end).toString())).toEqual(valuesIn(before));
    expect(valuesIn(`${before}${'\0'.repeat(20)}}\n`)).toEqual(valuesIn(before));
  }
});

test('the next process drops a cut save before it appends', async () => {
  const file = appendingFile();
  await (await start(file)).values().set('first', 1, durable);
  const next = appendingFile(`${file.text}123\t{"li`);
  const values = (await start(next)).values();
  for (const key of ['second', 'third']) await values.set(key, 1, durable);
  expect(valuesIn(next.text)).toEqual({ first: 1, second: 1, third: 1 });
});

test('a torn save is logged, and zeros that can be several saves fail the start', async () => {
  const file = appendingFile();
  const values = (await start(file)).values();
  for (const key of ['a', 'b', 'c', 'd']) await values.set(key, 1, durable);
  const zeroed = (bytes) => appendingFile(file.text.slice(0, -bytes) + '\0'.repeat(bytes));
  const last = file.appended.at(-1).length;
  expect(await (await start(zeroed(last))).values().list()).toHaveLength(3);
  expect(cluster.log.lines).toMatchObject([{ message: expect.stringContaining('incomplete') }]);
  for (const bytes of [last + 1, 2 * last, 3 * last + 1])
    await expect(start(zeroed(bytes))).rejects.toThrow(/is damaged/);
});

test('the file of a stopped member has one save, so a lost end is never taken for a torn one', async () => {
  const file = appendingFile();
  const kv = await start(file);
  for (const key of ['a', 'b', 'c']) await kv.values().set(key, 1, durable);
  await cluster.settle(kv.close());
  for (let end = file.text.indexOf('\n'); end < file.text.length - 1; end++)
    expect(() => parse(file.text.slice(0, end))).toThrow('is damaged');
});

test('the part of an append that found no room is not blamed on another process', async () => {
  const file = appendingFile();
  const values = (await start(file)).values();
  await values.set('a', 1, durable);
  const { append } = file;
  file.append = async (more) => {
    file.text += more.slice(0, 20);
    throw new Error('ENOSPC');
  };
  await expect(values.set('b', 1, durable)).rejects.toThrow('ENOSPC');
  file.append = append;
  await values.set('c', 1, durable);
  expect(valuesIn(file.text)).toEqual({ a: 1, b: 1, c: 1 });
  expect(cluster.log.lines.filter(({ message }) => /another process/.test(message))).toEqual([]);
});

test('a durable change of a counter appends only that counter, whatever else the store has', async () => {
  const file = appendingFile();
  const kv = await start(file);
  for (let n = 0; n < 500; n++) await kv.counter(`other/${n}`).add(1, { durable: n === 499 });
  await kv.counter('orders').add(3, durable);
  expect(parse(file.text).counters.get('orders').total).toBe(3);
  await kv.counter('orders').delete(durable);
  expect(parse(file.text).counters.get('orders').total).toBe(0);
  expect([file.writes, file.appended.join().includes('other/')]).toEqual([1, false]);
});

test('damage in an acknowledged save is an error, also in the last one', async () => {
  const file = appendingFile();
  const values = (await start(file)).values();
  for (const key of ['a', 'b', 'c']) await values.set(key, 1, durable);
  for (const [at, key] of ['a', 'b', 'c'].entries())
    expect(() => parse(file.text.replace(`"${key}"`, '"x"'))).toThrow(`wrong in line ${at + 2}`);
  expect(valuesIn(`\ufeff${file.text.replaceAll('\n', '\r\n')}`)).toEqual({ a: 1, b: 1, c: 1 });
});

test('the file does not grow with the number of writes', async () => {
  const file = appendingFile();
  const values = (await start(file)).values();
  for (let n = 0; n < 300; n++) await values.set('key', `${n}`.padEnd(1000), durable);
  expect(file.text.length).toBeLessThan(70_000);
  expect(file.writes).toBe(6);
});

test('counters are appended, and a deleted one stays deleted', async () => {
  const file = appendingFile();
  const kv = await start(file);
  for (const name of ['kept', 'gone', 'kept']) {
    await kv.counter(name).add(2);
    await cluster.runtime.runFor(500);
  }
  expect(file.appended).toHaveLength(2);
  await kv.client(counterCodec).delete('gone');
  await cluster.runtime.runFor(500);
  const next = await start(appendingFile(file.text));
  expect([await next.counter('kept').value(), await next.counter('gone').value()]).toEqual([4, 0]);
});
