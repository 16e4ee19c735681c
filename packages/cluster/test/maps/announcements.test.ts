import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { Announcements } from '../../src/maps/replication/announcements.ts';

const IDS = ['c', 'd', 'e', 'f', 'g'];
const linkTo = (id: string) => ({ peer: { id } });

/** Member a announces to member b, whose peers are a and all of {@link IDS}. */
function pair() {
  const handlers = new Map();
  const state = { fault: 'none', from: linkTo('a'), known: undefined, sent: [] };
  const links = {
    all: ['a', ...IDS].map(linkTo),
    handle: (topic, answer) => handlers.set(topic, answer),
    async request(_link, topic, body) {
      state.sent.push(body);
      if (state.fault === 'request lost') throw new Error('timeout');
      const answer = handlers.get(topic)(body, state.from);
      if (state.fault === 'answer lost' && answer.length > 0) throw new Error('timeout');
      return answer;
    },
  };
  const onView = (_holder, known) => Object.assign(state, { known });
  const announcements = new Announcements({ links, root: () => 7, onView });
  const to = linkTo('b');
  return { state, send: (number, peers) => announcements.send(to, { number, peers }) };
}

test('only the change of a view is sent', async () => {
  const { state, send } = pair();
  await send(1, ['c', 'd', 'e']);
  expect(await send(2, ['d', 'e', 'f'])).toEqual({ peers: ['c', 'g'], root: 7 });
  expect(state.sent.slice(1)).toEqual([[2, 1, ['f'], ['c']]]);
});

test('a peer learns exactly the view, whatever was lost before', async () => {
  const faults = fc.constantFrom('none', 'request lost', 'answer lost', 'new link');
  const property = fc.property(fc.array(fc.tuple(fc.subarray(IDS), faults)), async (steps) => {
    const { state, send } = pair();
    for (const [at, [peers, fault]] of steps.entries()) {
      state.fault = fault;
      if (fault === 'new link') state.from = linkTo('a');
      const sent = send(at + 1, peers);
      await (fault.endsWith('lost') ? expect(sent).rejects.toThrow('timeout') : sent);
      if (fault === 'request lost') continue;
      expect([
        state.known.number,
        state.known.peers.toSorted((a, b) => a.localeCompare(b)),
      ]).toEqual([at + 1, peers]);
    }
  });
  await fc.assert(property);
});
