// Members that neither vote nor run a job get fewer messages.
import { describe, expect, test } from 'vitest';
import { TICK_MS } from '../../../src/consensus/core/context.ts';
import { claim, EPOCH, member, run, Script, snapshot } from './script.ts';

const members = (voters: string, others: string) => [
  ...[...voters].map((id) => member(id)),
  ...[...others].map((id) => member(id, false)),
];
const success = (at = EPOCH) =>
  ({
    type: 'request',
    payload: { claims: [], reports: [{ job: 'backup', at, attempt: 1, outcome: 'succeeded' }] },
  }) as const;

describe('a leader of seven voters', () => {
  /** `x` can be quiescent, and `y` is of a release that cannot. */
  function leader(options = {}, runs = []): Script {
    const document = snapshot('', { members: members('abcdefg', 'xy') }, runs);
    const a = Script.leading(document, 'bcdefgxy', options);
    a.quiescent = 'x';
    a.wait(TICK_MS);
    a.take();
    return a;
  }

  test('sends a quiescent member a heartbeat every two seconds', () => {
    const a = leader();
    a.wait(10_000);
    expect([...'bxy'].map((id) => a.sent('append', id).length)).toEqual([25, 5, 25]);
    expect(a.configurations).toEqual([]);
  });

  test('tells it of a grant after the commit, in one message that needs no answer', () => {
    const a = leader();
    a.followers = 'bcxy';
    a.request('b', claim());
    expect(a.sent('append', 'x')).toEqual([]);
    a.hear('d', { type: 'ack', index: 7 });
    expect(a.sent('append', 'x')).toMatchObject([{ index: 7, commitIndex: 7, isOneWay: true }]);
    expect(a.sent('commit', 'x')).toEqual([]);
  });

  test('sends it only the latest record of each run', () => {
    const a = leader({}, [run({ runner: 'b' })]);
    a.hear('b', success());
    a.request('b', claim({ at: EPOCH + 1000 }));
    expect(a.sent('append', 'x')).toMatchObject([
      {
        previous: { index: 6 },
        entry: { payload: { runs: [{ state: 'succeeded' }, { state: 'running' }] } },
      },
    ]);
  });

  test('does not send it a record that was pruned meanwhile', () => {
    const old = run({ runner: 'b', state: 'interrupted', at: EPOCH - 1000 });
    const newer = Array.from({ length: 10_010 }, (_, i) =>
      run({ at: EPOCH + i, state: 'succeeded', endedAt: EPOCH + 60_000 }),
    );
    const a = leader({}, [old, ...newer]);
    a.followers = 'bcdefgy';
    a.hear('b', success(old.at));
    a.wait(100);
    a.hear('x', { type: 'ack', index: 6, canQuiesce: true });
    a.wait(1900);
    a.hear('x', { type: 'ack', index: 6, canQuiesce: true });
    a.wait(2400);
    expect(a.sent('append', 'x')[0].entry.payload).toMatchObject({
      runs: [],
      pruned: [{ at: old.at }],
    });
  });

  test('keeps renewing the lease of a runner without a vote', () => {
    const a = leader();
    a.request('x', claim());
    a.wait(2000);
    a.followers = 'bcdefg';
    a.take();
    a.wait(1200);
    expect(a.sent('append', 'x').map(({ late }) => late.includes('x'))).toEqual([
      false,
      false,
      true,
    ]);
  });

  test('lets nobody be quiescent while `voters` asks for more members than a commit', () => {
    const a = leader({ voters: 9 });
    a.followers = 'bcdx';
    a.call();
    expect(a.granted).toHaveLength(1);
  });

  test('gives the vote of a member that leaves to a quiescent member within a tick', () => {
    const a = leader();
    a.followers = 'bcdefgx';
    a.wait(1200);
    a.hear('g', { type: 'leave' });
    a.wait(TICK_MS);
    expect(a.configurations.at(-1).members.find(({ id }) => id === 'x')).toMatchObject({
      voter: true,
    });
  });

  test('removes a quiescent member that has gone silent', () => {
    const a = leader();
    a.followers = 'bcdefgy';
    a.wait(5600);
    expect(a.core.consensus.configuration.members.map(({ id }) => id)).not.toContain('x');
  });
});

describe('a member without a vote', () => {
  const heartbeat = {
    type: 'append',
    previous: { term: 1, index: 5 },
    index: 5,
    commitIndex: 5,
    late: [],
  };
  const follower = () => Script.following(snapshot('', { members: members('bcdefgh', 'a') }));

  test('says that it can be quiescent, and answers no one-way append', () => {
    const a = follower();
    a.hear('b', heartbeat);
    a.hear('b', { ...heartbeat, isOneWay: true });
    expect(a.sent('ack')).toMatchObject([{ canQuiesce: true }]);
  });

  test('sleeps between heartbeats, and notices a silent leader after four seconds', () => {
    const a = follower();
    expect(a.core.consensus.idleMs).toBe(3600);
    a.wait(3600);
    expect(a.core.consensus.isRunning).toBe(true);
    a.wait(2 * TICK_MS);
    expect(a.core.consensus.isRunning).toBe(false);
  });

  test('does not take a pause during its sleep for the silence of its leader', () => {
    const a = follower();
    a.jump(60_000);
    expect(a.core.consensus.isRunning).toBe(true);
  });
});
