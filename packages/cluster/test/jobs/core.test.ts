import { seededRandom } from '@ml/runtime';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { OnceEffect } from '../../src/jobs/core/context.ts';
import { OnceCore, type OnceInput } from '../../src/jobs/core/core.ts';
import { type OnceMessage, readMessage } from '../../src/jobs/core/messages.ts';
import { NEVER } from '../../src/jobs/core/voters.ts';

const DUE = 1_000_000;
const OPTIONS = { voters: 3, atMostOnce: false, noOverlap: false, random: seededRandom(1) };

/** A member `a` in a cluster with `b` and `c`. All three have a vote. */
function member(): (seconds: number, input: OnceInput) => readonly OnceEffect[] {
  const core = new OnceCore({ ...OPTIONS, self: 'a' });
  const handle = (seconds: number, input: OnceInput): readonly OnceEffect[] =>
    core.handle({ now: seconds * 1000, unixMs: DUE + seconds * 1000 }, input);
  const voters = ['a', 'b', 'c'].map((id) => {
    return { id, since: 0, until: NEVER, admitted: true, missedBy: [] };
  });
  for (const from of ['b', 'c']) {
    handle(0, { type: 'message', from, message: { type: 'voters', voters } });
  }
  handle(0, { type: 'members', living: ['a', 'b', 'c'] });
  return handle;
}

const question = { job: 'backup', at: DUE, attempt: 0, votersAt: DUE, round: 1 } as const;

/** The answer to a question for the vote. */
function voteIn(effects: readonly OnceEffect[]): string | undefined {
  for (const effect of effects) {
    if (effect.type === 'send' && effect.message.type === 'vote') return effect.message.vote;
  }
  return undefined;
}

const ask = (from: string, more: Partial<typeof question> | object = {}): OnceInput => {
  return { type: 'message', from, message: { type: 'ask', ...question, ...more } };
};

test('a member votes for one candidate, until that one releases the vote', () => {
  const handle = member();
  expect(voteIn(handle(1, ask('b')))).toBe('yes');
  expect(voteIn(handle(1, ask('c')))).toBe('later');
  expect(voteIn(handle(1, ask('b', { round: 2 })))).toBe('yes');
  const release = { type: 'release', job: 'backup', at: DUE } as const;
  handle(1, { type: 'message', from: 'b', message: { ...release, round: 1 } });
  expect(voteIn(handle(1, ask('c')))).toBe('later');
  handle(1, { type: 'message', from: 'b', message: { ...release, round: 2 } });
  expect(voteIn(handle(1, ask('c')))).toBe('yes');
});

test('a member votes for a second attempt only after its own candidate has been gone for a while', () => {
  const handle = member();
  const again = { attempt: 1, votersAt: DUE + 2000 };
  expect(voteIn(handle(1, ask('b')))).toBe('yes');
  expect(voteIn(handle(2, ask('c', again)))).toBe('later');
  handle(2, { type: 'members', living: ['a', 'c'] });
  expect(voteIn(handle(2.1, ask('c', again)))).toBe('later');
  expect(voteIn(handle(3, ask('c', again)))).toBe('yes');
});

test('a member does not vote on an old fire that it knows nothing of: it may have forgotten it', () => {
  const handle = member();
  expect(voteIn(handle(61, ask('b')))).toBe('never');
  expect(voteIn(handle(61, ask('b', { attempt: 1, votersAt: DUE + 61_000 })))).toBe('never');
});

test('votes that come after a pause do not count', () => {
  const handle = member();
  const asked = [
    ...handle(0, { type: 'call', job: 'backup', at: DUE, again: undefined }),
    ...handle(0.7, { type: 'timeout' }),
  ].flatMap((effect) => (effect.type === 'send' ? [effect.message] : []));
  const [message] = asked.filter(({ type }) => type === 'ask');
  const round = message?.type === 'ask' ? message.round : 0;
  expect(round).toBeGreaterThan(0);
  const vote: OnceMessage = { ...question, type: 'vote', round, vote: 'yes', news: [], voters: [] };
  const effects = handle(2, { type: 'message', from: 'b', message: vote });
  expect(effects.filter(({ type }) => type === 'answer')).toEqual([]);
});

/** Members in one program. Their messages take 20 ms. */
class Cores {
  readonly answers: string[] = [];
  readonly #options: Partial<typeof OPTIONS>;
  readonly #cores = new Map<string, OnceCore>();
  #queue: (readonly [string, OnceInput])[] = [];
  #now = 0;

  constructor(ids: readonly string[], options: Partial<typeof OPTIONS> = {}) {
    this.#options = options;
    this.connect(ids);
    this.pass(5000);
  }

  /** From now on, these members see each other and no others. New ones start. */
  connect(ids: readonly string[]): void {
    for (const id of ids) {
      const core = new OnceCore({ ...OPTIONS, ...this.#options, self: id });
      if (!this.#cores.has(id)) this.#cores.set(id, core);
      this.handle(id, { type: 'members', living: ids });
    }
  }

  handle(id: string, input: OnceInput): void {
    const moment = { now: this.#now, unixMs: DUE + this.#now };
    for (const effect of this.#cores.get(id)?.handle(moment, input) ?? []) {
      if (effect.type === 'answer') this.answers.push(effect.verdict.type);
      if (effect.type !== 'send') continue;
      const { to, message } = effect;
      for (const target of to) this.#queue.push([target, { type: 'message', from: id, message }]);
    }
  }

  pass(ms: number): void {
    for (const end = this.#now + ms; this.#now < end; this.#now += 20) {
      const arrived = this.#queue;
      this.#queue = [];
      for (const [id, input] of arrived) this.handle(id, input);
      for (const id of this.#cores.keys()) this.handle(id, { type: 'timeout' });
    }
  }

  /** These members are asked to run a job. Returns how they answered. */
  call(ids: readonly string[]): readonly string[] {
    this.answers.length = 0;
    const at = DUE + this.#now;
    for (const id of ids) this.handle(id, { type: 'call', job: 'a', at, again: undefined });
    this.pass(5000);
    return [...this.answers].sort((a, b) => a.localeCompare(b));
  }
}

test('of many members that start at once only some become voters, and the others do not count', () => {
  const ids = Array.from({ length: 40 }, (_, i) => `m${10 + i}`);
  const answers = new Cores(ids).call(ids);
  expect(answers).toEqual(['run', ...ids.slice(1).map(() => 'skip')]);
});

test('equal halves that are cut off for long do not forget each other', () => {
  const cores = new Cores(['a', 'b', 'c', 'd']);
  cores.connect(['a', 'b']);
  cores.connect(['c', 'd']);
  cores.pass(300_000);
  expect(new Set(cores.call(['a', 'b', 'c', 'd']))).toEqual(new Set(['noMajority']));
});

test('when all machines but one are lost, new members take over after a minute', () => {
  const cores = new Cores(['a', 'b', 'c']);
  const now = ['a', 'd', 'e'];
  cores.connect(now);
  cores.pass(20_000);
  expect(new Set(cores.call(now))).toEqual(new Set(['noMajority']));
  cores.pass(50_000);
  expect(cores.call(now)).toEqual(['run', 'skip', 'skip']);
});

test('with atMostOnce they wait until they are told that the lost ones have ended', () => {
  const cores = new Cores(['a', 'b', 'c'], { atMostOnce: true });
  const now = ['a', 'd', 'e'];
  cores.connect(now);
  cores.pass(300_000);
  expect(new Set(cores.call(now))).toEqual(new Set(['noMajority']));
  for (const id of ['b', 'c']) cores.handle('a', { type: 'ended', id });
  cores.pass(10_000);
  expect(cores.call(now)).toEqual(['run', 'skip', 'skip']);
});

test('no message of another process breaks a member', () => {
  const handle = member();
  const id = fc.constantFrom('a', 'b', 'c', 'd');
  const time = fc.constantFrom(0, DUE, DUE + 1000, NEVER, -1, 0.5);
  const count = fc.constantFrom(0, 1, 2);
  const run = fc.record({ job: id, at: time, attempt: count, runner: id, done: fc.boolean() });
  const voter = fc.record({
    id,
    since: time,
    until: time,
    admitted: fc.boolean(),
    missedBy: fc.array(id),
  });
  const message = fc.record({
    type: fc.constantFrom('ask', 'vote', 'release', 'runs', 'join', 'joined', 'voters', 'other'),
    job: id,
    at: time,
    attempt: count,
    votersAt: time,
    round: count,
    vote: fc.constantFrom('yes', 'later', 'never', 'maybe'),
    known: fc.boolean(),
    news: fc.array(run),
    runs: fc.array(run),
    voters: fc.array(fc.oneof(voter, fc.anything())),
  });
  let seconds = 1;
  fc.assert(
    fc.property(fc.oneof(message, fc.anything()), id, (data, from) => {
      const read = readMessage(data);
      seconds += 0.1;
      handle(seconds, { type: 'timeout' });
      handle(seconds, { type: 'call', job: from, at: DUE + seconds * 1000, again: undefined });
      if (read !== undefined) handle(seconds, { type: 'message', from, message: read });
    }),
    { numRuns: 300 },
  );
});
