import { BroadcastQueue } from '@ml/gossip';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { Broadcasts, type Message } from '../../src/store/broadcasts.ts';
import { utf8 } from '../support/bytes.ts';

const OVERHEAD = 3;
const LIMIT = 1400;

function message(text: string, more: Partial<Message> = {}): Message {
  return { key: text, version: 1, items: [text], bytes: utf8(text), ...more };
}

function make(options: { members?: number; maxQueued?: number; maxMessageBytes?: number } = {}) {
  return new Broadcasts({
    retransmitFactor: 1,
    members: () => options.members ?? 1,
    maxMessageBytes: options.maxMessageBytes ?? 1000,
    maxQueued: options.maxQueued ?? 100,
  });
}

const texts = (taken: readonly Uint8Array[]) =>
  taken.map((bytes) => new TextDecoder().decode(bytes));

describe('the broadcast queues', () => {
  test('send own changes before forwarded ones, and long ones before short ones', () => {
    const queues = make();
    queues.queue('gossip', message('forwarded, and long'));
    queues.queue('local', message('own'));
    queues.queue('local', message('own, longer'));
    expect(texts(queues.take(OVERHEAD, LIMIT))).toEqual([
      'own, longer',
      'own',
      'forwarded, and long',
    ]);
  });

  test('send each change more often in a larger cluster', () => {
    const queues = make({ members: 10 });
    queues.queue('local', message('twice'));
    expect(texts(queues.take(OVERHEAD, LIMIT))).toEqual(['twice']);
    expect(texts(queues.take(OVERHEAD, LIMIT))).toEqual(['twice']);
    expect(queues.take(OVERHEAD, LIMIT)).toEqual([]);
  });

  test('keep the size limit, with the overhead of each message', () => {
    const queues = make();
    for (const text of ['1234567890', 'abcdefghij']) queues.queue('local', message(text));
    queues.queue('gossip', message('ABCDEFGHIJ'));
    expect(queues.take(OVERHEAD, 13 * 2)).toHaveLength(2);
    expect(queues.take(OVERHEAD, 12)).toEqual([]);
    expect(queues.take(OVERHEAD, 13)).toHaveLength(1);
  });

  test('count messages for each queue and bytes for both', () => {
    const queues = make();
    queues.queue('local', message('12345'));
    queues.queue('gossip', message('123'));
    queues.queue('gossip', message('12'));
    expect([queues.size('local'), queues.size('gossip'), queues.bytes]).toEqual([1, 2, 10]);
  });

  test('refuse a change that fits in no packet', () => {
    const queues = make({ maxMessageBytes: 4 });
    expect(queues.queue('local', message('12345'))).toEqual({ type: 'tooLarge' });
    expect(queues.size('local')).toBe(0);
  });

  test('drop the messages that were sent most often when there are too many', () => {
    const queues = make({ maxQueued: 2, members: 10 });
    queues.queue('gossip', message('old'));
    queues.take(OVERHEAD, LIMIT);
    queues.queue('gossip', message('new 1'));
    expect(queues.queue('gossip', message('new 2'))).toEqual({ type: 'full', dropped: 1 });
    expect(new Set(texts(queues.take(OVERHEAD, LIMIT)))).toEqual(new Set(['new 1', 'new 2']));
  });
});

describe('a new change', () => {
  const cases: readonly {
    readonly claim: string;
    readonly older: Partial<Message>;
    readonly newer: Partial<Message>;
    readonly left: number;
  }[] = [
    {
      claim: 'replaces one with the same items and an older version',
      older: { items: ['a'], version: 1 },
      newer: { items: ['a'], version: 2 },
      left: 1,
    },
    {
      claim: 'replaces one with fewer items',
      older: { items: ['a'], version: 1 },
      newer: { items: ['b', 'a'], version: 2 },
      left: 1,
    },
    {
      claim: 'replaces one with the same version',
      older: { items: ['a'], version: 2 },
      newer: { items: ['a'], version: 2 },
      left: 1,
    },
    {
      claim: 'replaces one without items',
      older: { items: [], version: 1 },
      newer: { items: ['a'], version: 1 },
      left: 1,
    },
    {
      claim: 'keeps one with a newer version',
      older: { items: ['a'], version: 3 },
      newer: { items: ['a'], version: 2 },
      left: 2,
    },
    {
      claim: 'keeps one with an item that is not in the new change',
      older: { items: ['a', 'c'], version: 1 },
      newer: { items: ['a', 'b'], version: 2 },
      left: 2,
    },
    {
      claim: 'keeps one of another key',
      older: { items: ['a'], version: 1, key: 'other' },
      newer: { items: ['a'], version: 2 },
      left: 2,
    },
  ];
  test.each(cases)('$claim', ({ older, newer, left }) => {
    const queues = make();
    queues.queue('local', message('x', { key: 'key', ...older }));
    queues.queue('local', message('y', { key: 'key', ...newer }));
    expect(queues.size('local')).toBe(left);
  });

  test('keeps those in the other queue', () => {
    const queues = make();
    queues.queue('local', message('x', { key: 'key', items: ['a'] }));
    queues.queue('gossip', message('y', { key: 'key', items: ['a'], version: 2 }));
    expect([queues.size('local'), queues.size('gossip')]).toEqual([1, 1]);
  });
});

test('the indexed queue sends the same packets as a linear scan', async () => {
  const step = fc.record({
    key: fc.constantFrom('x', 'y'),
    version: fc.nat(3),
    items: fc.shuffledSubarray(['a', 'b', 'c']),
    packetBytes: fc.constantFrom(0, 0, 10, LIMIT),
  });
  const property = fc.property(fc.array(step, { minLength: 40 }), (steps) => {
    const queues = make({ members: 100, maxQueued: 6 });
    const model = new BroadcastQueue({ retransmitFactor: 1, members: () => 100 });
    for (const [at, { packetBytes, ...change }] of steps.entries()) {
      const newer = message(String(at), change);
      queues.queue('local', newer);
      model.queue({
        ...newer,
        invalidates: (older: Message) =>
          older.key === newer.key &&
          older.version <= newer.version &&
          older.items.every((item) => newer.items.includes(item)),
      });
      model.prune(6);
      expect(queues.take(OVERHEAD, packetBytes)).toEqual(model.take(OVERHEAD, packetBytes));
    }
  });
  await fc.assert(property);
});
