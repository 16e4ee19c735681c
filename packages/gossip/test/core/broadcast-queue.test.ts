import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { type Broadcast, BroadcastQueue } from '../../src/core/broadcast-queue.ts';

const encoder = new TextEncoder();
const decoder = new TextDecoder();

function queueOf(members = 1, retransmitFactor = 4): BroadcastQueue {
  return new BroadcastQueue({ retransmitFactor, members: () => members });
}

function plain(text: string): Broadcast {
  return { bytes: encoder.encode(text) };
}

function take(queue: BroadcastQueue, overhead: number, limit: number): readonly string[] {
  return queue.take(overhead, limit).map((bytes) => decoder.decode(bytes));
}

describe('the messages for a packet', () => {
  test('are those sent least often, then the longest, then the newest, as long as there is room', () => {
    const queue = queueOf();
    for (const text of ['aa1', 'b', 'aa2', 'cccc']) queue.queue(plain(text));
    expect(take(queue, 2, 10)).toEqual(['cccc', 'b']);
    expect(take(queue, 2, 10)).toEqual(['aa2', 'aa1']);
    expect(take(queue, 2, 10)).toEqual(['cccc', 'b']);
  });

  test('are sent as many times as the cluster size requires, and then removed', () => {
    const queue = queueOf(10);
    queue.queue(plain('x'));
    for (let i = 0; i < 8; i++) expect(take(queue, 2, 100)).toEqual(['x']);
    expect(take(queue, 2, 100)).toEqual([]);
    expect(queue.size).toBe(0);
    expect(queue.bytes).toBe(0);
  });

  test('are sent at least once, even if there are no members', () => {
    const queue = queueOf(0);
    queue.queue(plain('x'));
    expect(take(queue, 2, 100)).toEqual(['x']);
    expect(queue.size).toBe(0);
  });

  test('do not include a message that is too long; it waits for a larger packet', () => {
    const queue = queueOf();
    queue.queue(plain('long message'));
    queue.queue(plain('s'));
    expect(take(queue, 2, 5)).toEqual(['s']);
    expect(take(queue, 2, 2)).toEqual([]);
    expect(take(queue, 2, 14)).toEqual(['long message']);
  });

  test('never include the same message twice', () => {
    const queue = queueOf();
    queue.queue(plain('x'));
    expect(take(queue, 0, 1000)).toEqual(['x']);
  });
});

describe('a newer message', () => {
  test('replaces the waiting message with the same name, which is then finished', () => {
    const queue = queueOf();
    const finished: string[] = [];
    const named = (name: string, text: string): Broadcast => ({
      ...plain(text),
      name,
      finished: () => finished.push(text),
    });
    queue.queue(named('node', 'old'));
    queue.queue(named('other', 'kept'));
    queue.queue(named('node', 'new'));
    expect(finished).toEqual(['old']);
    expect(take(queue, 2, 100)).toEqual(['kept', 'new']);
  });

  test('without a name replaces only messages that it invalidates and that have no name either', () => {
    const queue = queueOf();
    const finished: string[] = [];
    const about = (text: string): Broadcast => ({
      ...plain(text),
      invalidates: (older) => text.startsWith(decoder.decode(older.bytes)),
      finished: () => finished.push(text),
    });
    queue.queue({ ...plain('ab'), name: 'ab' });
    queue.queue(about('a'));
    queue.queue(about('c'));
    queue.queue(about('abc'));
    expect(finished).toEqual(['a']);
    expect(queue.size).toBe(3);
  });

  test('does not remove a message with another name, even right after a replacement', () => {
    const queue = queueOf();
    const finished: string[] = [];
    const named = (name: string, text: string): Broadcast => ({
      ...plain(text),
      name,
      finished: () => finished.push(text),
    });
    queue.queue(named('a', 'a1'));
    queue.queue(named('a', 'a2'));
    queue.queue(named('b', 'b1'));
    expect(finished).toEqual(['a1']);
    expect(take(queue, 2, 100)).toEqual(['b1', 'a2']);
  });
});

test('prune drops the messages sent most often first, then the shortest, then the oldest', () => {
  const queue = queueOf();
  const finished: string[] = [];
  const noted = (text: string): Broadcast => ({
    ...plain(text),
    finished: () => finished.push(text),
  });
  queue.queue(noted('sent'));
  take(queue, 2, 100);
  for (const text of ['o1', 'n1', 'long']) queue.queue(noted(text));
  queue.prune(1);
  expect(finished).toEqual(['sent', 'o1', 'n1']);
  expect(take(queue, 2, 100)).toEqual(['long']);
  queue.prune(0);
  expect(finished).toEqual(['sent', 'o1', 'n1', 'long']);
  queue.prune(0);
  expect(queue.size).toBe(0);
});

test('a message is finished exactly once, whether it was sent, replaced or dropped', () => {
  const queue = queueOf(1, 1);
  const finished: string[] = [];
  const named = (name: string): Broadcast => ({
    ...plain(name),
    name,
    finished: () => finished.push(name),
  });
  queue.queue(named('sent'));
  take(queue, 2, 100);
  queue.queue(named('replaced'));
  queue.queue(named('replaced'));
  queue.queue(named('dropped'));
  queue.prune(0);
  queue.prune(0);
  expect(finished).toEqual(['sent', 'replaced', 'dropped', 'replaced']);
});

/** A simple queue with the same rules (G-16): it sorts all messages each time. */
class NaiveQueue {
  #entries: { text: string; name: string | undefined; transmits: number; id: number }[] = [];
  #nextId = 0;
  readonly #limit: number;

  constructor(limit: number) {
    this.#limit = limit;
  }

  queue(text: string, name: string | undefined): void {
    if (name !== undefined) this.#entries = this.#entries.filter((entry) => entry.name !== name);
    this.#entries.push({ text, name, transmits: 0, id: this.#nextId++ });
  }

  take(overhead: number, limit: number): string[] {
    this.#sort();
    const taken: string[] = [];
    const tiers = this.#entries.map((entry) => entry.transmits);
    let used = 0;
    const out = new Set<number>();
    for (let tier = Math.min(...tiers); tier <= Math.max(...tiers);) {
      const free = limit - used - overhead;
      if (free <= 0) break;
      const next = this.#entries.find(
        (entry) => !out.has(entry.id) && entry.transmits === tier && entry.text.length <= free,
      );
      if (next === undefined) {
        tier += 1;
        continue;
      }
      out.add(next.id);
      used += overhead + next.text.length;
      taken.push(next.text);
    }
    for (const entry of this.#entries) if (out.has(entry.id)) entry.transmits += 1;
    this.#entries = this.#entries.filter((entry) => entry.transmits < this.#limit);
    return taken;
  }

  prune(max: number): void {
    this.#sort();
    this.#entries.length = Math.min(max, this.#entries.length);
  }

  get size(): number {
    return this.#entries.length;
  }

  #sort(): void {
    this.#entries.sort(
      (a, b) => a.transmits - b.transmits || b.text.length - a.text.length || b.id - a.id,
    );
  }
}

test('the queue returns the same messages as a simple sorted list', async () => {
  const step = fc.oneof(
    fc.record({
      type: fc.constant('queue' as const),
      text: fc.string({ maxLength: 6, unit: 'grapheme-ascii' }),
      name: fc.option(fc.constantFrom('a', 'b', 'c'), { nil: undefined }),
    }),
    fc.record({
      type: fc.constant('take' as const),
      overhead: fc.nat({ max: 3 }),
      limit: fc.nat({ max: 30 }),
    }),
    fc.record({ type: fc.constant('prune' as const), max: fc.nat({ max: 10 }) }),
  );
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 60 }), (steps) => {
      const queue = queueOf(1);
      const model = new NaiveQueue(4);
      for (const given of steps) {
        if (given.type === 'queue') {
          const { text, name } = given;
          queue.queue(name === undefined ? plain(text) : { ...plain(text), name });
          model.queue(text, name);
        } else if (given.type === 'take') {
          const { overhead, limit } = given;
          expect(take(queue, overhead, limit)).toEqual(model.take(overhead, limit));
        } else {
          queue.prune(given.max);
          model.prune(given.max);
        }
        expect(queue.size).toBe(model.size);
      }
    }),
    { numRuns: 300 },
  );
});
