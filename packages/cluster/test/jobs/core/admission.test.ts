import { seededRandom } from '@ml/runtime';
import { expect, test } from 'vitest';
import { PeerTable } from '../../../src/consensus/core/peer-table.ts';
import { Raft } from '../../../src/consensus/core/raft.ts';

const BROUGHT = { finished: ['backup'] };
const ADDED_AT = { term: 1, index: 5 };

test.each([
  ['offers its state again', ADDED_AT.index - 1, BROUGHT],
  ['has nothing more to offer', ADDED_AT.index, undefined],
])('a joiner whose leader is replaced %s if the commit index was %i', (_, commitIndex, offered) => {
  const time = { now: 0, monotonicMs: 0, unixMs: 0 };
  const options = { id: 'joiner', address: 'joiner:1', random: seededRandom(1) };
  const sent = [];
  const application = { snapshot: () => BROUGHT, restore: () => true, onHeard: () => true };
  const context = { options, time, emit: ({ message }) => sent.push(message) };
  const raft = new Raft(context, new PeerTable(time), application);
  const header = { group: 'g', term: 1, incarnation: 1 };
  const beacon = { ...header, type: 'beacon', stage: 'running', parent: '' };
  raft.switchTo('first', beacon);

  const members = [{ id: 'joiner', incarnation: raft.incarnation, voter: false }];
  const snapshot = { ...ADDED_AT, configuration: { stage: 'running', members }, payload: BROUGHT };
  raft.receive('first', { ...header, type: 'snapshot', snapshot });
  const heartbeat = { type: 'append', previous: ADDED_AT, index: ADDED_AT.index, late: [] };
  raft.receive('first', { ...header, ...heartbeat, commitIndex });
  raft.advance();

  time.now += 5000;
  raft.receive('second', { ...beacon, term: 2 });
  expect(sent.at(-1)).toMatchObject({ type: 'join', term: 2 });
  expect(sent.at(-1).past?.payload).toBe(offered);
});
