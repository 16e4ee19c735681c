// The rules for elections, replication and grants.
import { describe, expect, test } from 'vitest';
import { TICK_MS } from '../../../src/consensus/core/context.ts';
import type { GroupBody } from '../../../src/consensus/core/messages.ts';
import { decoder, encode } from '../../../src/consensus/protocol.ts';
import { RunTable } from '../../../src/jobs/core/run-table.ts';
import { PAYLOAD_CHECKS } from '../../../src/jobs/protocol.ts';
import { claim, EPOCH, member, run, Script, snapshot } from './script.ts';

const AT_5 = { term: 1, index: 5 };
const requestVote = (isPreVote: boolean, position = AT_5): GroupBody => ({
  type: 'requestVote',
  isPreVote,
  position,
});
const grant = (commitIndex: number, previous = AT_5): GroupBody => {
  const entry = { payload: { runs: [run()], pruned: [], floor: 0 } };
  return { type: 'append', previous, index: previous.index + 1, entry, commitIndex, late: [] };
};
const heartbeat = (index: number, late: string[] = []): GroupBody => {
  return { type: 'append', previous: { term: 1, index }, index, commitIndex: index, late };
};
const votersOf = ({ members }: { members: readonly { id: string; voter: boolean }[] }): string =>
  members.flatMap(({ id, voter }) => (voter ? id : [])).join('');

describe('a follower', () => {
  test('votes once in a term', () => {
    const a = Script.following(snapshot('abc'));
    a.hear('b', requestVote(false), { term: 2 });
    a.hear('c', requestVote(false), { term: 2 });
    expect(a.sent('vote')).toHaveLength(1);
  });

  test('votes for no document that is older than its own', () => {
    const a = Script.following(snapshot('abc'));
    a.hear('c', requestVote(false, { term: 1, index: 4 }), { term: 2 });
    expect(a.sent('vote')).toEqual([]);
  });

  test('refuses a pre-vote while it hears its leader', () => {
    const a = Script.following(snapshot('abc'));
    a.hear('c', requestVote(true));
    expect(a.sent('vote')).toEqual([]);
    a.wait(1600);
    a.hear('c', requestVote(true));
    expect(a.sent('vote')).toHaveLength(1);
  });

  test('ignores the leader of an older term, and tells it the new one', () => {
    const a = Script.following(snapshot('abc'));
    a.call();
    a.hear('c', requestVote(false), { term: 2 });
    a.hear('b', grant(6));
    expect(a.granted).toEqual([]);
    expect(a.sent('ack')).toMatchObject([{ term: 2, index: -1 }]);
  });

  test('applies no change after a gap', () => {
    const a = Script.following(snapshot('abc'));
    a.hear('b', grant(7, { term: 1, index: 6 }));
    expect(a.sent('ack')).toMatchObject([{ index: -1 }]);
  });

  test('lets no delayed snapshot take back an entry', () => {
    const a = Script.following(snapshot('abc'));
    a.hear('b', grant(5));
    a.hear('b', { type: 'snapshot', snapshot: snapshot('abc') });
    expect(a.core.history()).toHaveLength(1);
  });

  test('commits on arrival only as the incarnation that the leader counts on', () => {
    const grantedAs = (incarnation: number) => {
      const members = [{ ...member('a'), incarnation }, member('b'), member('c')];
      const a = Script.following(snapshot('abc', { members }));
      a.call();
      a.hear('b', grant(6));
      return a.granted.length;
    };
    expect([grantedAs(1), grantedAs(0)]).toEqual([1, 0]);
  });

  test('starts a run only once its grant is committed', () => {
    const a = Script.following(snapshot('abc'));
    a.call();
    a.hear('b', grant(5));
    expect(a.granted).toEqual([]);
    a.hear('b', heartbeat(6));
    expect(a.granted).toHaveLength(1);
  });

  test('does not start a run again while its report is on the way', () => {
    const a = Script.following(snapshot('abc'));
    a.call();
    a.hear('b', grant(6));
    a.report('succeeded');
    a.call();
    expect(a.granted).toHaveLength(1);
  });

  test('sends an atMostOnce claim no earlier than it is due', () => {
    const a = Script.following(snapshot('abc'));
    a.call({ at: EPOCH + 500, atMostOnce: true });
    expect(a.sent('request')).toEqual([]);
    a.wait(500);
    expect(a.sent('request')).toHaveLength(1);
  });

  test('stops reporting on a run that has ended elsewhere', () => {
    const a = Script.following(snapshot('abc'));
    a.call();
    a.hear('b', grant(6));
    const ended = snapshot('abc', {}, [run({ state: 'succeeded', runner: 'c', attempt: 2 })]);
    a.hear('b', { type: 'snapshot', snapshot: { ...ended, index: 8 } });
    a.hear('b', heartbeat(8));
    a.report('interrupted');
    a.take();
    a.wait(1100);
    expect(a.sent('request')).toEqual([]);
  });

  test('returns a grant that nobody waits for', () => {
    const a = Script.following(snapshot('abc'));
    a.hear('b', grant(6));
    expect(a.granted).toEqual([]);
    expect(a.sent('request')).toMatchObject([{ payload: { reports: [{ outcome: 'unused' }] } }]);
  });

  test('aborts its runs when the leader has not heard it for a lease', () => {
    const a = Script.following(snapshot('abc'), { leaseMs: 2000 });
    a.call();
    a.hear('b', grant(6));
    for (let i = 0; i < 8; i++) {
      expect(a.has('expired')).toBe(false);
      a.wait(250);
      a.hear('b', heartbeat(6, ['a']));
    }
    a.wait(TICK_MS);
    expect(a.has('expired')).toBe(true);
  });

  test('takes no heartbeat that has waited through a pause for a renewal', () => {
    const a = Script.following(snapshot('abc'));
    a.call();
    a.hear('b', grant(6));
    a.pause(60_000);
    a.hear('b', heartbeat(6));
    expect(a.has('expired')).toBe(true);
  });

  test('starts a run when the leader says that its entry is committed, but not after a gap', () => {
    const a = Script.following(snapshot('abc'));
    a.call();
    a.hear('b', grant(5));
    a.hear('b', { type: 'commit', index: 7 });
    expect(a.granted).toEqual([]);
    a.take();
    a.hear('b', { type: 'commit', index: 6 });
    expect(a.granted).toHaveLength(1);
    expect(a.sent('ack')).toEqual([]);
  });

  test('takes no word of a new leader about the entries of an old one', () => {
    const a = Script.following(snapshot('abc'));
    a.call();
    a.hear('b', grant(5));
    a.hear('c', { type: 'commit', index: 6 }, { term: 2 });
    expect(a.granted).toEqual([]);
  });

  test('counts no vote of a process that has since been in another group', () => {
    const a = Script.following(snapshot('abc'));
    a.hear('b', { type: 'timeoutNow' });
    a.hear('c', { type: 'vote', isPreVote: false }, { term: 2, incarnation: 3 });
    expect(a.sent('append')).toEqual([]);
  });

  test('counts no pre-vote as a vote', () => {
    const a = Script.following(snapshot('abc'));
    a.hear('b', { type: 'timeoutNow' });
    a.hear('c', { type: 'vote', isPreVote: true }, { term: 2 });
    expect(a.sent('append')).toEqual([]);
  });
});

describe('a leader', () => {
  test.each([
    ['abc', true, undefined, true],
    ['abc', false, undefined, false],
    ['abcd', true, undefined, false],
    ['abc', true, 5, false],
  ])(
    'of %s, canCommit %s, voters %s: lets a follower commit: %s',
    (ids, canCommit, voters, lets) => {
      const a = Script.leading(snapshot(ids), ids.slice(1), { voters });
      a.hear('b', { type: 'ack', index: 6, canCommit });
      a.take();
      a.request('b', claim());
      const [{ index, commitIndex }] = a.sent('append', 'b');
      expect(commitIndex === index).toBe(lets);
    },
  );

  test('starts a run only when a majority of the voters holds the grant', () => {
    const members = [...[...'abcde'].map((id) => member(id)), member('f', false)];
    const a = Script.leading(snapshot('', { members }), 'bc');
    a.followers = 'bf';
    a.call();
    expect(a.granted).toEqual([]);
    a.hear('c', { type: 'ack', index: 7 }, { incarnation: 2 });
    expect(a.granted).toEqual([]);
    a.hear('c', { type: 'ack', index: 7 });
    expect(a.granted).toHaveLength(1);
  });

  test('trusts an inherited grant only after a commit in its own term', () => {
    const a = Script.following(snapshot('abc'));
    a.call();
    a.hear('b', grant(5));
    a.hear('b', { type: 'timeoutNow' });
    a.hear('c', { type: 'vote', isPreVote: false }, { term: 2 });
    a.hear('c', { type: 'ack', index: 6 }, { term: 2 });
    expect(a.granted).toEqual([]);
    a.hear('c', { type: 'ack', index: 7 }, { term: 2 });
    expect(a.granted).toHaveLength(1);
  });

  test('announces at once that a grant is committed, and leaves an outcome to the heartbeat', () => {
    const a = Script.leading(snapshot('abc'), 'bc');
    a.take();
    a.request('b', claim());
    expect(a.sent('commit')).toMatchObject([{ index: 7 }]);
    a.take();
    const reports = [{ job: 'backup', at: EPOCH, attempt: 1, outcome: 'succeeded' } as const];
    a.hear('b', { type: 'request', payload: { claims: [], reports } });
    a.wait(TICK_MS);
    expect(a.sent('commit')).toEqual([]);
    expect(a.sent('append').at(-1)).toMatchObject({ index: 8, commitIndex: 8 });
  });

  test('steps down without a majority', () => {
    const a = Script.leading(snapshot('abc'), '');
    a.wait(3500);
    a.take();
    a.wait(1000);
    expect(a.sent('append')).toEqual([]);
  });

  test('neither steps down nor ends a lease because it was paused itself', () => {
    const a = Script.leading(snapshot('abc', {}, [run({ runner: 'b' })]), 'bc');
    a.wait(500);
    a.take();
    a.jump(60_000);
    expect(a.sent('append')).toHaveLength(1);
    expect(a.written).toEqual([]);
  });

  test.each([
    ['abc', true],
    ['a', false],
  ])('of %s aborts its own runs after a pause longer than the lease: %s', (ids, aborts) => {
    const a = Script.leading(snapshot(ids), 'bc');
    a.call();
    a.jump(60_000);
    expect([a.has('granted'), a.has('expired')]).toEqual([true, aborts]);
  });

  test('changes one voter at a time, each after the commit of the last', () => {
    const a = Script.leading(snapshot('abcde'), 'bcde');
    a.followers = '';
    a.hear('d', { type: 'leave' });
    a.hear('e', { type: 'leave' });
    a.hear('c', { type: 'leave' });
    expect(a.configurations.map(votersOf)).toEqual(['abce']);
    a.followers = 'bcde';
    a.wait(TICK_MS);
    expect(a.configurations.map(votersOf)).toEqual(['abce', 'abe', 'ab']);
  });

  test('keeps a leaving voter while the rest could not commit without it', () => {
    const a = Script.leading(snapshot('abc'), 'b');
    a.wait(1500);
    a.hear('b', { type: 'leave' });
    expect(a.configurations).toEqual([]);
    a.wait(4000);
    expect(a.configurations.map(votersOf)).toEqual(['ab']);
    expect(a.sent('release')).toHaveLength(1);
  });

  test('grants a run to its first claimant only', () => {
    const a = Script.leading(snapshot('abc'), 'bc');
    a.request('b', claim());
    a.request('c', claim());
    expect(a.written).toMatchObject([{ runner: 'b' }]);
  });

  test('refuses a run whose record may have been pruned', () => {
    const a = Script.leading(
      { ...snapshot('abc'), payload: { runs: [], pruned: [claim()], floor: 0 } },
      'bc',
    );
    a.request('b', claim(), claim({ at: EPOCH - 1000 }));
    expect(a.written).toEqual([]);
    expect(a.sent('reply').map(({ payload }) => payload.reason)).toEqual(['pruned', 'tooOld']);
  });

  test('leaves a run with a silent runner until its lease is over', () => {
    const a = Script.leading(snapshot('abc', {}, [run({ runner: 'c' })]), 'b');
    a.step({ type: 'gone', id: 'c', how: 'silent' });
    a.wait(31_000);
    expect(a.written).toEqual([]);
    a.wait(1000);
    expect(a.written).toMatchObject([{ state: 'interrupted' }]);
  });

  test.each([{ attempt: 3 }, { atMostOnce: true }])('does not restart a run with %o', (more) => {
    const a = Script.leading(snapshot('abc', {}, [run({ runner: 'c', ...more })]), 'b');
    a.step({ type: 'gone', id: 'c', how: 'ended' });
    a.request('b', claim());
    expect(a.written).toMatchObject([{ state: 'lost' }]);
  });

  test('lets no run of a noOverlap job start or restart beside another', () => {
    const earlier = run({ at: EPOCH - 1000, state: 'interrupted' });
    const a = Script.leading(snapshot('abc', {}, [earlier, run({ runner: 'c' })]), 'bc');
    a.request('b', ...[-1000, 1000].map((ms) => claim({ at: EPOCH + ms, noOverlap: true })));
    expect(a.written).toMatchObject([{ at: EPOCH + 1000, state: 'skipped' }]);
  });

  test('takes success from a superseded attempt, but not failure', () => {
    const second = run({ runner: 'c', attempt: 2, startedAt: EPOCH + 9000 });
    const a = Script.leading(snapshot('abc', {}, [second]), 'bc');
    for (const outcome of ['failed', 'interrupted', 'succeeded'] as const) {
      a.hear('b', { type: 'request', payload: { claims: [], reports: [{ ...run(), outcome }] } });
    }
    expect(a.written).toMatchObject([{ state: 'succeeded', runner: 'b', startedAt: EPOCH }]);
  });

  test('with `voters`, starts nothing unless a majority of that number holds the grant', () => {
    const a = Script.leading(snapshot('abc'), 'bc', { voters: 5 });
    a.followers = 'b';
    a.call();
    expect(a.granted).toEqual([]);
    a.hear('c', { type: 'ack', index: 7 });
    expect(a.granted).toHaveLength(1);
  });
});

test('the table stays bounded, and never admits a pruned run again', () => {
  const table = new RunTable();
  for (let second = 0; second < 60; second++) {
    const at = EPOCH + second * 1000;
    for (let job = 0; job < 500; job++) {
      table.put(run({ job: `job ${job}`, at, state: 'succeeded', endedAt: at }));
    }
    table.apply(table.prune(at));
  }
  expect(table.list()).toHaveLength(10_000);
  const later = EPOCH + 40 * 86_400_000;
  for (let round = 0; round < 2; round++) table.apply(table.prune(later));
  expect(table.snapshot()).toMatchObject({ runs: [], pruned: [], floor: EPOCH + 59_000 });
  expect(table.refusal({ job: 'job 1', at: EPOCH })).toBe('tooOld');
});

describe('the wire format', () => {
  const decode = decoder(PAYLOAD_CHECKS);
  const { configuration, payload } = snapshot('a', {}, [run()]);
  const message = {
    ...grant(5),
    entry: { configuration, payload },
    group: 'g',
    term: 1,
    incarnation: 1,
  };
  const members = [{ id: 'a', life: 1, address: 'a:7946', listed: true, voter: true }];
  const roll = {
    stage: 'proven',
    parent: '',
    members,
    unproven: [],
    established: true,
    provenFrom: 0,
  };
  const change = { roll, runs: [run()], pruned: [], floor: 0 };
  const base = { term: 1, version: 5 };
  const wire = {
    type: 'append',
    group: 'g',
    term: 1,
    life: 1,
    base,
    version: 6,
    change,
    settled: 5,
    late: [],
  };

  test('keeps the released names', () => {
    expect(encode(message)).toEqual(wire);
    expect(decode(wire)).toEqual(message);
  });

  test.each([
    undefined,
    { type: 'toString' },
    { ...wire, term: '1' },
    { ...wire, change: { ...change, runs: [{ ...run(), state: 'asleep' }] } },
  ])('refuses %j', (data) => {
    expect(decode(data)).toBeUndefined();
  });
});
