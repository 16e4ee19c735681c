import { afterEach, beforeEach, expect, test } from 'vitest';
import { counterCodec } from '../../src/codecs/counter.ts';
import { valuesCodec } from '../../src/values/codec.ts';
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
const parse = (text: string) => parseValuesFile(text, { path: 'f', codec: valuesCodec });
const valuesIn = (text: string) => Object.fromEntries(parse(text).values.entries());
const durable = { durable: true };

test('a durable write appends only its change, and concurrent ones share a save', async () => {
  const file = appendingFile();
  const values = (await start(file)).values();
  for (let n = 0; n < 1000; n++) await values.set(`key-${n}`, n, { durable: n === 999 });
  await values.set('key-1', 'new', durable);
  await Promise.all(['a', 'b', 'c'].map((key) => values.set(key, 1, durable)));
  expect([file.writes, file.appended.length]).toEqual([1, 2]);
  expect(file.appended[0].length).toBeLessThan(100);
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
  expect(file.writes).toBe(5);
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
