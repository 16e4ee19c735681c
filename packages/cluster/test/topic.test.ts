import { sleep } from '@ml/runtime';
import { expect, expectTypeOf, test } from 'vitest';
import * as z from 'zod';
import { MessageDataError, RemoteError } from '../src/index.ts';
import { World } from './support/world.ts';

const visit = z.object({ room: z.string(), guests: z.number().default(1) });

test('a topic is typed by its schemas, and its handler gets their output', async () => {
  const world = new World();
  const [a, b] = await world.start(['a', 'b']);
  for (const { cluster } of [a, b]) {
    cluster.topic('visit', visit, z.number()).handle((data) => {
      expectTypeOf(data).toEqualTypeOf<{ room: string; guests: number }>();
      return data.guests;
    });
  }
  const answer = a.cluster.topic('visit', visit, z.number()).ask('lobby', { room: 'lobby' });
  expectTypeOf(answer).toEqualTypeOf<Promise<number>>();
  expect(await world.runtime.settle(answer)).toBe(1);
});

test('data that does not fit is refused by the sender, and again by the receiver', async () => {
  const world = new World();
  const [a, b] = await world.start(['a', 'b']);
  const { self } = b.cluster;
  const seen: unknown[] = [];
  b.cluster.topic('visit', visit).handle((data) => seen.push(data));
  const topic = a.cluster.topic('visit', visit, z.string());
  // @ts-expect-error: the room is a number
  expect(() => topic.broadcast({ room: 1 })).toThrow(/"visit" does not fit its schema: room: /);
  // @ts-expect-error: the room is missing
  await expect(topic.request(self, {})).rejects.toThrow(MessageDataError);
  const untyped = a.cluster.request(self, 'visit', { room: 1 });
  await expect(world.runtime.settle(untyped)).rejects.toThrow(RemoteError);
  expect(seen).toEqual([]);
  const wrongAnswer = topic.request(self, { room: 'lobby' });
  await expect(world.runtime.settle(wrongAnswer)).rejects.toThrow('the answer for "visit"');
  // @ts-expect-error: no schema
  expect(() => a.cluster.topic('visit', {})).toThrow('needs a Standard Schema');
});

test('an asynchronous schema keeps messages in order', async () => {
  const world = new World();
  const [a, b] = await world.start(['a', 'b']);
  const slow = z
    .number()
    .refine(async (ms) => await sleep(world.runtime, ms).then(() => ms !== 20));
  const seen: number[] = [];
  b.cluster.topic('wait', slow).handle((ms) => seen.push(ms));
  for (const ms of [30, 20, 10, 1]) a.cluster.topic('wait', slow).broadcast(ms);
  await world.runtime.runFor(1000);
  expect(seen).toEqual([30, 10, 1]);
});
