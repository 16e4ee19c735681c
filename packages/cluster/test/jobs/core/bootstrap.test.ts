// The rules for founding a group, at a cold start and after a lost majority.
import { describe, expect, test } from 'vitest';
import type { GroupBody } from '../../../src/consensus/core/messages.ts';
import { addressOf, member, run, Script, snapshot } from './script.ts';

const join = (id: string, past?: ReturnType<typeof snapshot>): GroupBody => {
  return { type: 'join', address: addressOf(id), ...(past && { past }) };
};

describe('after a lost majority', () => {
  /** `a` is cut off from `b` and `c`. */
  function survivor(listed: string, options = {}, runs = [run({ job: 'old' })]): Script {
    const a = Script.following(snapshot('abc', {}, runs), options);
    a.see('');
    a.discover(listed);
    return a;
  }

  test('no group is founded while the outsiders are as many as the present', () => {
    const a = survivor('ab');
    a.wait(60_000);
    expect(a.has('founded')).toBe(false);
  });

  test('a group is founded after 30 s, once discovery has dropped the lost', () => {
    const a = survivor('a');
    a.call();
    a.wait(29_000);
    expect(a.has('founded')).toBe(false);
    a.wait(2000);
    expect(a.granted).toHaveLength(1);
  });

  test('a member that the old leader never saw in DNS is dropped with its DNS record', () => {
    const members = [member('a'), { ...member('b'), listed: false }];
    const a = Script.following(snapshot('', { members }));
    a.see('');
    a.discover('a');
    a.wait(31_000);
    expect(a.core.consensus.shortfall(false)).toBeUndefined();
  });

  test('a member that only the old leader has listed is not dropped by a fixed list that lacks it', () => {
    const a = new Script('');
    a.hear('b', { type: 'beacon', stage: 'proven', parent: '' });
    a.hear('b', { type: 'snapshot', snapshot: snapshot('ab') });
    a.wait(60_000);
    expect(a.core.consensus.shortfall(false)).toMatchObject({ type: 'noQuorum', outsiders: ['b'] });
  });

  test('a peer that was lost before it joined is dropped with its DNS record', () => {
    const a = new Script('b');
    a.isColdStart = true;
    a.seekers = 'b';
    a.wait(3000);
    a.seekers = '';
    a.see('');
    a.wait(3000);
    expect([a.has('founded'), a.core.consensus.isRunning]).toEqual([true, false]);
    a.discover('a');
    expect(a.core.consensus.isRunning).toBe(true);
  });

  test('an address and the process that was there count as one of the outsiders', () => {
    const a = new Script('b');
    a.discover('abc');
    a.isColdStart = true;
    a.seekers = 'b';
    a.wait(31_000);
    a.followers = 'b';
    a.hear('b', join('b', snapshot('bc')));
    a.wait(300);
    expect(a.core.consensus.isRunning).toBe(true);
  });

  test('with `voters`, too few processes found no group', () => {
    const a = survivor('a', { voters: 3 });
    a.wait(60_000);
    expect(a.has('founded')).toBe(false);
  });

  test('with `voters`, replacements found no group while a majority is silent, until it is forgotten', () => {
    const a = survivor('ade', { voters: 3 });
    a.see('de');
    a.seekers = 'de';
    a.wait(120_000);
    expect(a.has('founded')).toBe(false);
    for (const name of 'bc') a.step({ type: 'forget', name });
    a.wait(10_000);
    expect(a.has('founded')).toBe(true);
  });

  test.each([
    [{ term: 1, index: 4 }, true],
    [{ term: 1, index: 5 }, true],
    [{ term: 1, index: 6 }, false],
    [{ term: 2, index: 1 }, false],
  ])('only the most up-to-date process founds a group: beside %j, %s', (position, founds) => {
    const a = survivor('abc');
    a.see('b');
    a.seekers = 'b';
    a.seekersPosition = position;
    a.wait(60_000);
    expect(a.has('founded')).toBe(founds);
  });

  test('a process tells its position, unless it may decline to found a group', () => {
    const positions = [false, true].map((needsProof) => {
      const a = survivor('abc', { needsProof });
      a.see('b');
      a.wait(3000);
      return a.sent('seek').at(-1).position;
    });
    expect(positions).toEqual([{ term: 1, index: 5 }, undefined]);
  });

  test.each([
    ['', false],
    ['b', true],
  ])('a removed voter counts until its removal is committed, by %j', (followers, founds) => {
    const a = Script.leading(snapshot('abc'), 'bc');
    a.wait(300);
    a.followers = followers;
    a.step({ type: 'gone', id: 'c', how: 'refused' });
    a.wait(300);
    expect(a.core.consensus.configuration.members).toHaveLength(2);
    a.followers = '';
    a.see('de');
    a.discover('abcde');
    a.seekers = 'de';
    a.wait(60_000);
    expect(a.has('founded')).toBe(founds);
  });

  test('a new group starts nothing until its members outnumber the outsiders', () => {
    const a = survivor('abc');
    a.see('b');
    a.seekers = 'b';
    a.call();
    a.wait(40_000);
    expect([a.has('founded'), a.has('granted')]).toEqual([true, false]);
    a.followers = 'b';
    a.hear('b', join('b'));
    a.wait(300);
    expect(a.granted).toHaveLength(1);
  });

  test('a new group starts nothing while a member lacks its document', () => {
    const a = survivor('abc');
    a.see('b');
    a.seekers = 'b';
    a.call();
    a.wait(40_000);
    a.hear('b', join('b'));
    a.wait(3000);
    expect([a.has('founded'), a.has('granted')]).toEqual([true, false]);
  });

  test('a run that a joining survivor knows of does not start again', () => {
    const a = survivor('ab');
    a.see('b');
    a.seekers = 'b';
    a.followers = 'b';
    a.call();
    a.wait(31_000);
    a.hear('b', join('b', snapshot('abc', {}, [run({ runner: 'c', state: 'succeeded' })])));
    a.wait(3000);
    expect([a.has('recorded'), a.has('granted')]).toEqual([true, false]);
  });

  test.each(['silent', 'refused'] as const)('%s addresses prove nothing for atMostOnce', (type) => {
    const a = survivor('a');
    a.discover('a', { b: { type }, c: { type } });
    a.wait(40_000);
    a.call({ at: a.unixMs, atMostOnce: true });
    a.wait(2000);
    expect(a.core.history('backup')).toEqual([]);
    expect(a.core.consensus.shortfall(true)).toMatchObject({
      type: 'notProven',
      outsiders: ['b', 'c'],
    });
  });

  test('with proof of death, atMostOnce runs start again, except those already due', () => {
    const a = survivor('a');
    a.discover('a', { b: { type: 'vacant' }, c: { type: 'member', id: 'x' } });
    a.wait(3600);
    a.call({ at: a.unixMs - 1000, atMostOnce: true });
    expect([a.has('refused'), a.core.history('backup')]).toEqual([true, []]);
    a.wait(2000);
    a.call({ at: a.unixMs, atMostOnce: true });
    expect(a.granted).toHaveLength(1);
  });

  test('an atMostOnce grant that the old group never committed does not start', () => {
    const a = survivor('a', {}, [run({ atMostOnce: true })]);
    a.call({ atMostOnce: true });
    a.wait(40_000);
    expect([a.has('founded'), a.has('granted')]).toEqual([true, false]);
  });

  test('the companions of a returning process are outsiders too', () => {
    const a = survivor('a');
    a.wait(31_000);
    a.see('b');
    a.wait(300);
    a.followers = 'b';
    a.hear('b', join('b', snapshot('bx')));
    a.step({ type: 'forget', name: 'c' });
    a.wait(1000);
    expect(a.core.consensus.shortfall(true)).toMatchObject({ outsiders: ['x'] });
  });

  test('a process that has since been in another group is an outsider again', () => {
    const a = survivor('a');
    a.wait(31_000);
    a.see('bc');
    a.wait(300);
    a.followers = 'bc';
    a.hear('b', join('b'));
    a.hear(
      'c',
      join('c', snapshot('', { members: [member('c'), { ...member('b'), incarnation: 2 }] })),
    );
    a.wait(1000);
    expect(a.core.consensus.shortfall(true)).toMatchObject({ present: 3, outsiders: ['b'] });
  });

  test('a forgotten process that turns out to be alive becomes a member', () => {
    const a = survivor('a');
    a.step({ type: 'forget', name: 'b' });
    a.wait(31_000);
    a.see('bc');
    a.wait(300);
    a.hear('b', join('b'));
    expect(a.core.consensus.configuration.members).toMatchObject([{ id: 'a' }, { id: 'b' }]);
  });

  test('a peer that vanishes in a cold start stays an outsider, though DNS has dropped it', () => {
    const a = new Script('c', { voters: 1 });
    a.see('');
    a.discover('a');
    a.wait(5000);
    expect(a.core.consensus.shortfall(false)).toBeUndefined();
    expect(a.core.consensus.shortfall(true)).toMatchObject({ type: 'notProven', outsiders: ['c'] });
  });

  test('a listed address that nobody accounts for keeps a group from being proven', () => {
    const a = survivor('a');
    a.wait(31_000);
    a.discover('ax');
    for (const name of 'bc') a.step({ type: 'forget', name });
    a.wait(1000);
    expect(a.core.consensus.shortfall(true)).toMatchObject({ outsiders: [addressOf('x')] });
  });

  test('processes with only atMostOnce jobs keep their group, which may come back', () => {
    const a = survivor('a', { needsProof: true });
    a.wait(60_000);
    expect(a.has('founded')).toBe(false);
  });

  test('a proven group is not given up for an unproven one', () => {
    const a = Script.following(snapshot('abc'));
    a.wait(5000);
    a.group = '0';
    a.hear('x', { type: 'beacon', stage: 'running', parent: '' });
    expect(a.sent('join')).toEqual([]);
  });
});

describe('the leader of two voters, whose follower refuses connections,', () => {
  function goesOn(prepare: (a: Script) => void, configuration = {}): boolean {
    const a = Script.leading(snapshot('ab', configuration), 'b');
    a.wait(300);
    prepare(a);
    a.followers = '';
    a.see('');
    a.step({ type: 'gone', id: 'b', how: 'refused' });
    a.call();
    return a.granted.length === 1;
  }
  const lose =
    (how, listed = 'ab') =>
    (a: Script) => {
      a.discover(listed);
      a.see('bc');
      a.see('b');
      a.step({ type: 'gone', id: 'c', how });
    };

  test.each([
    ['no other process is known', () => {}],
    ['a virtual IP is listed', (a) => a.discover('v')],
    ['a third process has left', lose('left', 'abc')],
    [
      'DNS has dropped a third process',
      (a) => {
        lose('silent', 'abc')(a);
        a.discover('ab');
      },
    ],
  ])('goes on alone if %s', (_, prepare) => {
    expect(goesOn(prepare)).toBe(true);
  });

  test.each([
    ['a third process refuses connections too', lose('refused')],
    ['a third process has gone silent', lose('silent')],
  ])('stops if %s', (_, prepare) => {
    expect(goesOn(prepare)).toBe(false);
  });

  test('stops if the group has started without a listed address', () => {
    const silent = { id: '', address: addressOf('c'), incarnation: 0, listed: true };
    const outsiders = [{ ...silent, wasOutnumbered: true }];
    expect(goesOn((a) => a.discover('abc'), { stage: 'running', outsiders })).toBe(false);
  });
});

test('a process that starts alone runs default jobs, but no atMostOnce job', () => {
  const a = new Script('');
  a.wait(20_000);
  a.call({ at: a.unixMs });
  a.call({ at: a.unixMs, job: 'invoice', atMostOnce: true });
  expect(a.granted).toMatchObject([{ job: 'backup' }]);
});

test('a process that a virtual IP leads back to itself waits to be found', () => {
  const a = new Script('');
  a.discover('v', { v: { type: 'member', id: 'a' } });
  a.wait(14_000);
  expect(a.has('founded')).toBe(false);
  a.wait(2000);
  expect(a.has('founded')).toBe(true);
});
