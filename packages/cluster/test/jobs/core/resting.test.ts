// Members that neither vote nor run a job get fewer messages.
import { describe, expect, test } from 'vitest';
import { TICK_MS } from '../../../src/jobs/core/context.ts';
import { claim, EPOCH, run, Script, seat, snapshot } from './script.ts';

const members = (voters: string, others: string) => [
  ...[...voters].map((id) => seat(id)),
  ...[...others].map((id) => seat(id, false)),
];
const success = (at = EPOCH) =>
  ({
    type: 'request',
    claims: [],
    reports: [{ job: 'backup', at, attempt: 1, outcome: 'succeeded' }],
  }) as const;

describe('a leader of seven voters', () => {
  /** `x` can rest, and `y` is of a version that cannot. */
  function leader(options = {}, runs = []): Script {
    const document = snapshot('', { members: members('abcdefg', 'xy') }, runs);
    const a = Script.leading(document, 'bcdefgxy', options);
    a.resting = 'x';
    a.wait(TICK_MS);
    a.take();
    return a;
  }

  test('sends a resting member a heartbeat every two seconds', () => {
    const a = leader();
    a.wait(10_000);
    expect([...'bxy'].map((id) => a.sent('append', id).length)).toEqual([25, 5, 25]);
    expect(a.rolls).toEqual([]);
  });

  test('tells it of a grant after the commit, in one message that needs no answer', () => {
    const a = leader();
    a.followers = 'bcxy';
    a.request('b', claim());
    expect(a.sent('append', 'x')).toEqual([]);
    a.hear('d', { type: 'ack', version: 7 });
    expect(a.sent('append', 'x')).toMatchObject([{ version: 7, settled: 7, isOneWay: true }]);
    expect(a.sent('settled', 'x')).toEqual([]);
  });

  test('sends it only the latest record of each run', () => {
    const a = leader({}, [run({ runner: 'b' })]);
    a.hear('b', success());
    a.request('b', claim({ at: EPOCH + 1000 }));
    expect(a.sent('append', 'x')).toMatchObject([
      { base: { version: 6 }, change: { runs: [{ state: 'succeeded' }, { state: 'running' }] } },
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
    a.hear('x', { type: 'ack', version: 6, canRest: true });
    a.wait(1900);
    a.hear('x', { type: 'ack', version: 6, canRest: true });
    a.wait(2400);
    expect(a.sent('append', 'x')[0].change).toMatchObject({ runs: [], pruned: [{ at: old.at }] });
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

  test('lets nobody rest while `voters` asks for more members than a commit', () => {
    const a = leader({ voters: 9 });
    a.followers = 'bcdx';
    a.call();
    expect(a.granted).toHaveLength(1);
  });

  test('gives the seat of a voter that leaves to a resting member within a tick', () => {
    const a = leader();
    a.followers = 'bcdefgx';
    a.wait(1200);
    a.hear('g', { type: 'leave' });
    a.wait(TICK_MS);
    expect(a.rolls.at(-1).members.find(({ id }) => id === 'x')).toMatchObject({ voter: true });
  });

  test('unseats a resting member that has gone silent', () => {
    const a = leader();
    a.followers = 'bcdefgy';
    a.wait(5600);
    expect(a.core.known.members.map(({ id }) => id)).not.toContain('x');
  });
});

describe('a member without a vote', () => {
  const heartbeat = {
    type: 'append',
    base: { term: 1, version: 5 },
    version: 5,
    settled: 5,
    late: [],
  };
  const follower = () => Script.following(snapshot('', { members: members('bcdefgh', 'a') }));

  test('says that it can rest, and answers no one-way append', () => {
    const a = follower();
    a.hear('b', heartbeat);
    a.hear('b', { ...heartbeat, isOneWay: true });
    expect(a.sent('ack')).toMatchObject([{ canRest: true }]);
  });

  test('sleeps between heartbeats, and notices a silent leader after four seconds', () => {
    const a = follower();
    expect(a.core.idleMs).toBe(3600);
    a.jump(3600);
    expect(a.core.isSettled).toBe(true);
    a.wait(2 * TICK_MS);
    expect(a.core.isSettled).toBe(false);
  });

  test('does not take a pause during its sleep for the silence of its leader', () => {
    const a = follower();
    a.jump(60_000);
    expect(a.core.isSettled).toBe(true);
  });
});
