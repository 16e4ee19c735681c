import { expect, test } from 'vitest';
import { Session } from '../../../src/locks/core/session.ts';

const LEASE_MS = 10_000;
const GRANT = { operation: 'grant', name: 'doc', member: 'a', id: 1, leaseMs: LEASE_MS };

/** A process that has asked for the lock `doc` at the time 0. */
function asking() {
  const time = { now: 0, monotonicMs: 0 };
  const requests = [];
  const session = new Session({ time, request: (request) => requests.push(request) }, LEASE_MS);
  session.acquire({ id: 1, name: 'doc', ifAvailable: false });
  session.send(false, undefined);
  const events = () => session.takeEvents().map(({ type }) => type);
  /** Sends a request, and returns it. */
  const send = (declaredIn?) => {
    session.send(true, declaredIn);
    return requests.at(-1);
  };
  return { session, time, events, send };
}

function holding() {
  const all = asking();
  all.session.observe(1, GRANT);
  all.session.renew(1);
  expect(all.events()).toEqual(['granted']);
  return all;
}

test('the lease counts from when the request was sent, and its end loses the lock', () => {
  const { session, time, events } = asking();
  time.monotonicMs = 3000;
  session.observe(1, GRANT);
  session.renew(1);
  expect([events(), session.validUntil]).toEqual([['granted'], LEASE_MS]);
  time.monotonicMs = LEASE_MS;
  expect(events()).toEqual(['lost']);
});

test('a grant that is read after a pause waits for a renewal', () => {
  const { session, time, events, send } = asking();
  time.monotonicMs = 9000;
  session.renew(1);
  session.observe(1, GRANT);
  expect(events()).toEqual([]);
  session.renew(send().sequence);
  expect(events()).toEqual(['granted']);
});

test('a new group renews nothing before it knows the locks that are held', () => {
  const { session, time, send } = holding();
  time.monotonicMs = 3000;
  for (const id of session.reconsider()) session.observe(id, undefined);
  const declaration = send('g');
  session.renew(declaration.sequence);
  expect(declaration).toEqual(expect.not.objectContaining({ declaredIn: 'g' }));
  expect([declaration.intents[0].type, session.validUntil]).toEqual(['declare', LEASE_MS]);
  session.observe(1, GRANT);
  expect(send('g').declaredIn).toBe('g');
});

test('a refused declaration loses the lock', () => {
  const { session, events } = holding();
  session.reconsider();
  session.refuse({ id: 1, reason: 'taken' });
  expect(events()).toEqual(['lost']);
});

test('only the committed answer to its last request refuses a claim that was repeated', () => {
  const { session, events, send } = asking();
  const { sequence } = send();
  session.refuse({ id: 1, reason: 'taken' }, 1);
  session.renew(1);
  expect(events()).toEqual([]);
  session.refuse({ id: 1, reason: 'taken' }, sequence);
  expect(events()).toEqual([]);
  session.renew(sequence);
  expect(events()).toEqual(['taken']);
});

test('a ticket that arrives after its claim was given up is released', () => {
  const { session, events, send } = asking();
  session.release(1);
  session.observe(1, GRANT);
  expect([events(), send().intents]).toEqual([
    ['released'],
    [{ type: 'release', name: 'doc', id: 1 }],
  ]);
});
