import { describe, expect, test } from 'vitest';
import type { JournalEntryView } from '../../src/contract/schema/history.ts';
import { journalViews } from '../../src/verdicts/views/journal-view.ts';
import {
  entriesOfKey,
  lastTrouble,
  linesOf,
  rangeOf,
  troubleOver,
  withoutRolling,
} from '../../web/model/journal.ts';

const entry = (
  t: number,
  kind: string,
  id: string,
  more: Partial<JournalEntryView> = {},
): JournalEntryView => {
  return { t, kind, id, text: `${id} ${kind}`, ...more };
};

/** An instance that left at `t` and came back half a minute later. */
const restart = (t: number, id: string): readonly JournalEntryView[] => [
  entry(t, 'instanceChanged', id, { state: 'moving' }),
  entry(t + 30_000, 'instanceChanged', id, { state: 'ok' }),
];
const newestFirst = (entries: readonly JournalEntryView[]): readonly JournalEntryView[] =>
  entries.toSorted((a, b) => b.t - a.t);

describe('the journal', () => {
  test('tells the same thing of several instances in one line', () => {
    const died = (t: number, id: string): JournalEntryView =>
      entry(t, 'died', id, { state: 'gone', confirmedBy: ['x'] });
    const lines = linesOf([died(3000, 'i-10'), died(2000, 'i-9'), died(1000, 'i-8')]);
    expect(lines).toMatchObject([
      { subject: '3 members', predicate: 'declared dead', note: 'i-8 to 10, confirmed by x' },
    ]);
  });

  test.each([
    ['joined', '2 members'],
    ['instanceJoined', '2 instances'],
    ['keyDeleted', '2 keys'],
  ])('counts entries of the kind %s as %s', (kind, subject) => {
    expect(linesOf([entry(2, kind, 'a'), entry(1, kind, 'b')])).toMatchObject([{ subject }]);
  });

  test('leaves out of a line what is not true of all its instances', () => {
    const refuted = (id: string, note: string, confirmedBy: string[]): JournalEntryView =>
      entry(1, 'refuted', id, { note, confirmedBy });
    const [line] = linesOf([refuted('a', '0.3 s later', ['x']), refuted('b', '17 s later', ['y'])]);
    expect(line?.note).toBe('a, b');
  });

  test('says how instances are now, and not only that they changed', () => {
    const [line] = linesOf([
      entry(2, 'instanceChanged', 'a', { state: 'ok' }),
      entry(1, 'instanceChanged', 'b', { state: 'ok' }),
    ]);
    expect(line).toMatchObject({ subject: '2 instances', predicate: 'became active' });
  });

  test('tells what is rare in its own sentence, which has the subject in it', () => {
    const lines = linesOf([
      entry(3, 'updated', 'a', { text: 'a has new metadata' }),
      entry(2, 'updated', 'b', { text: 'b has new metadata' }),
      entry(1, 'accused', 'c', { by: 'd' }),
    ]);
    expect(lines.map(({ subject, predicate, by }) => [subject, predicate, by])).toEqual([
      ['', 'a has new metadata', undefined],
      ['', 'b has new metadata', undefined],
      ['c', 'refuted a false suspicion', 'd'],
    ]);
  });

  test('does not count a summary of many instances as one of them', () => {
    const lines = linesOf([
      entry(3, 'instanceUnhealthy', 'a'),
      entry(2, 'instanceUnhealthy', '', { text: '7 more instances fell silent' }),
      entry(1, 'instanceUnhealthy', 'b'),
    ]);
    expect(lines.map(({ subject, predicate }) => `${subject} ${predicate}`.trim())).toEqual([
      '2 instances unhealthy in the ring',
      '7 more instances fell silent',
    ]);
  });

  test('does not mix what happened at different times', () => {
    expect(linesOf([entry(60_000, 'died', 'a'), entry(1000, 'died', 'b')])).toHaveLength(2);
  });

  test('takes a rolling restart out, but no restart of a single instance', () => {
    const rolled = ['a', 'b', 'c'].flatMap((id, i) => restart(i * 60_000, id));
    const single = restart(7_200_000, 'd');
    const { rest, rolling } = withoutRolling(newestFirst([...rolled, ...single]));
    expect(rolling).toMatchObject([{ ids: ['a', 'b', 'c'], from: 0, to: 150_000 }]);
    expect(rest).toEqual(newestFirst(single));
  });

  test('leaves a restart that ended in trouble where it is', () => {
    const entries = newestFirst([
      ...['a', 'b'].flatMap((id, i) => restart(i * 60_000, id)),
      entry(120_000, 'instanceChanged', 'c', { state: 'moving' }),
      entry(150_000, 'died', 'c', { state: 'gone' }),
    ]);
    expect(withoutRolling(entries).rest).toEqual(entries);
  });

  test('shows a stop that made requests fail, although it follows a rolling restart', () => {
    const rolled = ['a', 'b', 'c'].flatMap((id, i) => restart(i * 60_000, id));
    const outage = [
      entry(200_000, 'died', 'a', { state: 'gone' }),
      ...restart(210_000, 'c'),
      entry(211_000, 'verdictFail', 'writes'),
      entry(241_000, 'verdictWork', 'writes'),
    ];
    const { rest, rolling } = withoutRolling(newestFirst([...rolled, ...outage]));
    expect([rolling, rest]).toMatchObject([[{ to: 150_000 }], newestFirst(outage)]);
  });

  /** As a node of a ring restarts. Its member has another name each time. */
  const restartOfNode = (t: number, id: string, hex: string): readonly JournalEntryView[] => [
    entry(t, 'instanceChanged', id, { ring: 'r', state: 'moving' }),
    entry(t + 100, 'instanceLeft', id, { ring: 'r', state: 'gone' }),
    entry(t + 200, 'left', `${id}-${hex}4`, { by: `${id}-${hex}4`, state: 'gone' }),
    entry(t + 2000, 'joined', `${id}-${hex}5`, { state: 'ok' }),
    entry(t + 2100, 'instanceJoined', id, { ring: 'r', state: 'moving' }),
    entry(t + 2200, 'instanceChanged', id, { ring: 'r', state: 'ok' }),
  ];

  test('knows that members with other random letters are the same instance', () => {
    const first = ['n-1', 'n-2', 'n-3'].flatMap((id, t) => [
      entry(t, 'joined', `${id}-145c68d3`, { state: 'ok' }),
      entry(t + 10, 'instanceJoined', id, { ring: 'r', state: 'moving' }),
      entry(t + 20, 'instanceChanged', id, { ring: 'r', state: 'ok' }),
    ]);
    const restarts = ['n-1', 'n-2', 'n-3'].map((id, i) =>
      restartOfNode(60_000 * (i + 1), id, '145c68d'),
    );
    const { rest, rolling } = withoutRolling(newestFirst([...first, ...restarts.flat()]));
    expect(rolling).toMatchObject([{ ids: ['n-1', 'n-2', 'n-3'], from: 60_000, to: 182_200 }]);
    expect(rest).toEqual(newestFirst(first));
    const twice = linesOf(newestFirst([...(restarts[0] ?? []), ...(restarts[1] ?? [])]));
    expect(twice.find(({ predicate }) => predicate === 'left the cluster')).toMatchObject({
      subject: 'n-2-145c68d4',
      by: undefined,
    });
  });

  test('counts a node once, and not after it has come back under another name', () => {
    const entries = newestFirst([
      entry(1, 'died', 'n-3-6d6d8e34', { state: 'gone' }),
      entry(2, 'instanceUnhealthy', 'n-3', { ring: 'r', state: 'unhealthy' }),
      entry(3, 'joined', 'n-3-40bb9171', { state: 'ok' }),
      entry(4, 'instanceHealthy', 'n-3', { ring: 'r', state: 'ok' }),
    ]);
    expect(troubleOver(entries).map(({ bad }) => bad)).toEqual([1, 1, 0, 0]);
  });

  test('remembers the last trouble, also of a node that is back before its heartbeats were missed', () => {
    expect(lastTrouble([], 90_000)).toBe('This node has seen no incident since it started.');
    const died = [entry(31_000, 'joined', 'n-2'), entry(30_000, 'died', 'n-2', { state: 'gone' })];
    expect(lastTrouble(died, 90_000)).toBe('The last incident was the death of n-2 1m 00s ago.');
    const refuted = [entry(60_000, 'refuted', 'n-3'), ...died];
    expect(lastTrouble(refuted, 90_000)).toBe(
      'The last incident was a suspicion of n-3, which it refuted, 30 s ago.',
    );
  });

  test('counts who is not well, and forgets who left on purpose', () => {
    const entries = newestFirst([
      entry(1, 'suspected', 'a', { state: 'suspected' }),
      entry(2, 'died', 'a', { state: 'gone' }),
      entry(3, 'instanceChanged', 'b', { state: 'moving' }),
      entry(4, 'instanceForgotten', 'a', { state: 'gone' }),
    ]);
    expect(troubleOver(entries).map(({ bad, notActive }) => [bad, notActive])).toEqual([
      [0, 1],
      [1, 1],
      [1, 2],
      [0, 1],
    ]);
  });
});

test('what changed a key: its deletion, and the instances if it is a ring', () => {
  const rings = [{ name: 'r', key: 'collectors/r' }];
  const left = entry(5, 'instanceLeft', 'a', { ring: 'r' });
  const deleted = entry(4, 'keyDeleted', 'collectors/r');
  const others = [
    entry(3, 'instanceLeft', 'a', { ring: 'other' }),
    entry(2, 'keyDeleted', 'other'),
    entry(1, 'died', 'collectors/r'),
  ];
  const entries = [left, deleted, ...others];
  expect(entriesOfKey(entries, 'collectors/r', rings)).toEqual([left, deleted]);
  expect(entriesOfKey(entries, 'other', rings)).toEqual([others[1]]);
});

test('names that follow each other are given as a range, and no other name is left out', () => {
  const many = [
    ['b', 'a'],
    ['i-10', 'i-9', 'i-8'],
    ['i-1', 'i-2', 'i-9'],
    ['vm', 'i-3', 'i-2', 'i-1', 'i-7'],
    ['a-1', 'a-2', 'b-3'],
  ];
  expect(many.map(rangeOf)).toEqual([
    'a, b',
    'i-8 to 10',
    'i-1, i-2, i-9',
    'i-1 to 3, i-7, vm',
    'a-1, a-2, b-3',
  ]);
  const pods = Array.from({ length: 300 }, (_, i) => `pod-${i * 2}`);
  expect(rangeOf(pods)).toMatch(/^pod-0, pod-2, .{30,70} and more$/);
});

test('an ended process that a thawed member announces again does not stand for its instance', () => {
  const entries = [
    ['joined', 'f-old', 'alive'],
    ['left', 'f-old', 'left'],
    ['joined', 'f-new', 'alive'],
    ['joined', 'f-old', 'alive'],
    ['died', 'f-old', 'dead'],
  ].map(([kind, subject, state], unixMs) => ({ unixMs, kind, subject, state, text: '' }));
  const views = journalViews(entries.toReversed(), { of: () => 'f' });
  expect(troubleOver(views).at(-1).bad).toBe(0);
  expect(lastTrouble(views, 5)).toContain('the death of an earlier process of f');
});
