import { describe, expect, test, vi } from 'vitest';
import { MemberTable } from '../../src/core/member-table.ts';
import type { Delegate } from '../../src/delegate.ts';
import { alive, dead, Harness, left, suspect } from './harness.ts';

const GOSSIP = { gossipIntervalMs: 200 };

function delegate(waiting: Uint8Array[]): Delegate {
  return {
    localMeta: () => new Uint8Array(0),
    onMessage: () => {},
    broadcasts: () => waiting.slice(0, 1),
    localState: () => new Uint8Array(0),
    mergeRemoteState: () => {},
  };
}

/** A core that knows one other member. Its application always has the messages in `waiting` to send. */
function gossiping(waiting: Uint8Array[]): Harness {
  const harness = new Harness({ config: GOSSIP, delegates: { delegate: delegate(waiting) } });
  harness.receive(alive('b'));
  return harness;
}

describe('gossip', () => {
  test('sends a message to `gossipNodes` different members at each tick, until it was sent often enough', () => {
    const harness = new Harness({ config: GOSSIP });
    harness.receive(...[...'bcdefgh'].map((letter) => alive(letter)));
    harness.effects();
    harness.advance(200);
    const targets = harness.sent().map((packet) => packet.to);
    expect(new Set(targets).size).toBe(3);
    harness.advance(10_000);
    const perMessage = harness.sent().length + 3;
    expect(perMessage).toBe(4);
    expect(harness.core.queuedBroadcasts).toBe(0);
  });

  test('sets no timer while nothing waits, and then continues with the same ticks as before', () => {
    const harness = new Harness({ config: GOSSIP });
    harness.receive(alive('b'));
    harness.advance(2000);
    expect(harness.core.nextTimeout()).toBeUndefined();
    harness.advance(130);
    harness.receive(alive('c'));
    expect(harness.core.nextTimeout()).toBe(2200);
  });

  test('sends a new message of the application at once if there was none before', () => {
    const waiting: Uint8Array[] = [];
    const harness = gossiping(waiting);
    harness.advance(2130);
    harness.receive(alive('c'));
    expect(harness.core.nextTimeout()).toBe(2200);
    waiting.push(Uint8Array.of(1));
    harness.run((core, now) => core.notifyBroadcasts(now));
    expect(harness.core.nextTimeout()).toBe(2130);
  });

  test('sends a new message of the application at the next tick if `newsAtOnce` is false, as memberlist does', () => {
    const delegates = { delegate: delegate([Uint8Array.of(1)]) };
    const harness = new Harness({ config: { ...GOSSIP, newsAtOnce: false }, delegates });
    harness.receive(alive('b'));
    harness.drainQueue();
    harness.advance(2130);
    harness.run((core, now) => core.notifyBroadcasts(now));
    expect(harness.core.nextTimeout()).toBe(2200);
  });

  test('sends a new message of the application at once, also between repetitions, and delays the next repetition', () => {
    const waiting = [Uint8Array.of(1)];
    const harness = gossiping(waiting);
    harness.drainQueue();
    harness.advance(2000);
    harness.run((core, now) => core.notifyBroadcasts(now));
    harness.advance(250);
    expect(harness.core.nextTimeout()).toBe(2400);
    harness.run((core, now) => core.notifyBroadcasts(now));
    expect(harness.core.nextTimeout()).toBe(2250);
    harness.advance(0);
    expect(harness.core.nextTimeout()).toBe(2600);
  });

  test('repeats half as often over persistent connections, unless it is leaving', () => {
    const delegates = { delegate: delegate([Uint8Array.of(1)]) };
    const harness = new Harness({ config: GOSSIP, delegates, heardAt: () => 0 });
    harness.receive(alive('b'));
    harness.drainQueue();
    harness.advance(2000);
    const roundsIn4s = (): number => {
      const before = harness.core.gossipRounds;
      harness.advance(4000);
      return harness.core.gossipRounds - before;
    };
    harness.run((core, now) => core.notifyBroadcasts(now));
    harness.advance(1000);
    expect(roundsIn4s()).toBe(10);
    harness.run((core, now) => core.hasten(now));
    harness.advance(0);
    expect(roundsIn4s()).toBe(80);
  });

  test('does not delay messages about members because of extra rounds for the application', () => {
    const waiting = [Uint8Array.of(1)];
    const harness = gossiping(waiting);
    harness.drainQueue();
    harness.advance(2000);
    for (const wait of [0, 250]) {
      harness.advance(wait);
      harness.run((core, now) => core.notifyBroadcasts(now));
      harness.advance(0);
    }
    expect(harness.core.nextTimeout()).toBe(2600);
    harness.receive(alive('c'));
    expect(harness.core.nextTimeout()).toBe(2450);
  });

  test('has one round per interval on average, no matter how often the application has new messages', () => {
    const waiting = [Uint8Array.of(1)];
    const harness = gossiping(waiting);
    harness.drainQueue();
    harness.advance(2000);
    const before = harness.core.gossipRounds;
    for (let at = 0; at < 20_000; at += 130) {
      harness.run((core, now) => core.notifyBroadcasts(now));
      harness.advance(130);
      const rounds = harness.core.gossipRounds - before;
      expect(rounds).toBeLessThanOrEqual((at + 130) / GOSSIP.gossipIntervalMs + 2);
    }
    expect(harness.core.gossipRounds - before).toBeGreaterThanOrEqual(99);
  });

  test('waits one interval between two rounds with new messages of the application', () => {
    const waiting = [Uint8Array.of(1)];
    const harness = gossiping(waiting);
    harness.drainQueue();
    harness.advance(2000);
    harness.run((core, now) => core.notifyBroadcasts(now));
    harness.advance(0);
    harness.effects();
    for (let at = 2010; at < 2200; at += 10) {
      harness.advance(10);
      harness.run((core, now) => core.notifyBroadcasts(now));
      expect(harness.core.nextTimeout()).toBe(2200);
    }
    expect(harness.sent()).toHaveLength(0);
  });

  test('does not delay new messages after a round that had nothing to send', () => {
    const waiting: Uint8Array[] = [];
    const harness = gossiping(waiting);
    harness.advance(2000);
    harness.effects();
    harness.receive({ type: 'user', payload: Uint8Array.of(7) });
    harness.advance(210);
    expect(harness.sent()).toHaveLength(0);
    waiting.push(Uint8Array.of(1));
    harness.run((core, now) => core.notifyBroadcasts(now));
    expect(harness.core.nextTimeout()).toBe(2210);
  });

  test('tries again after one interval if there is no member to send to', () => {
    const waiting = [Uint8Array.of(1)];
    const harness = new Harness({ config: GOSSIP, delegates: { delegate: delegate(waiting) } });
    harness.receive(alive('b'), alive('c'), left('b'), left('c'));
    harness.advance(2000);
    harness.run((core, now) => core.notifyBroadcasts(now));
    harness.advance(50);
    expect(harness.core.nextTimeout()).toBe(2200);
  });

  test('of a leaving member starts at once and is four times as frequent; a second call changes nothing', () => {
    const waiting = [Uint8Array.of(1)];
    const harness = gossiping(waiting);
    harness.advance(2030);
    harness.drainQueue();
    harness.effects();
    harness.run((core, now) => core.hasten(now));
    expect(harness.core.nextTimeout()).toBe(2030);
    harness.advance(0);
    expect(harness.sent()).toHaveLength(1);
    harness.advance(1000);
    expect(harness.sent()).toHaveLength(20);
    harness.run((core, now) => core.hasten(now));
    expect(harness.core.nextTimeout()).toBe(3080);
  });

  test('starts when the application announces messages, and goes on as long as it has some', () => {
    const waiting: Uint8Array[] = [];
    const harness = gossiping(waiting);
    harness.advance(2000);
    expect(harness.core.nextTimeout()).toBeUndefined();
    waiting.push(Uint8Array.of(1));
    harness.run((core, now) => core.notifyBroadcasts(now));
    harness.effects();
    harness.advance(1000);
    expect(harness.sent()).toHaveLength(6);
    waiting.length = 0;
    harness.advance(1000);
    expect(harness.sent()).toHaveLength(0);
    expect(harness.core.nextTimeout()).toBeUndefined();
  });

  test('asks the application for messages after it has received one', () => {
    const waiting: Uint8Array[] = [];
    const harness = gossiping(waiting);
    harness.advance(2000);
    harness.receive({ type: 'user', payload: Uint8Array.of(7) });
    expect(harness.core.nextTimeout()).toBe(2200);
  });

  test('is sent to dead members for a limited time, and never to members that left', () => {
    const config = { ...GOSSIP, gossipToTheDeadMs: 1000, retransmitFactor: 100 };
    const harness = new Harness({ config });
    harness.receive(alive('b'), alive('c'), dead('b'), left('c'));
    harness.effects();
    harness.advance(1000);
    const early = harness.sent().map((packet) => packet.to);
    expect(new Set(early)).toEqual(new Set(['10.0.0.2:7946']));
    expect(early).toHaveLength(5);
    harness.advance(1000);
    expect(harness.sent()).toEqual([]);
  });

  test.each([
    [true, 1],
    [false, 3],
  ])(
    'with newsAtOnce %s, a member with two dead predecessors at its address gets %i of each packet',
    (newsAtOnce, copies) => {
      const harness = new Harness({ config: { ...GOSSIP, newsAtOnce, retransmitFactor: 100 } });
      const { addr } = alive('b');
      harness.receive(alive('c', 1, { addr }), dead('c'), alive('d', 1, { addr }), dead('d'));
      harness.receive(alive('b'));
      harness.effects();
      harness.advance(1000);
      expect(harness.sent().map(({ to }) => to)).toEqual(Array(5 * copies).fill('10.0.0.2:7946'));
    },
  );

  test('a member with suspected predecessors at its address gets one copy of a new broadcast, G-84', () => {
    const harness = new Harness({
      config: { ...GOSSIP, gossipNodes: 1, probeIntervalMs: 1000 },
      delegates: { delegate: delegate([Uint8Array.of(1)]) },
    });
    const { addr } = alive('b');
    harness.receive(...[...'bcd'].map((name) => alive(name, 1, { addr })), alive('e'));
    harness.receive(suspect('c'), suspect('d'));
    harness.effects();
    harness.run((core, now) => core.notifyBroadcasts(now));
    harness.advance(0);
    const targets = harness.sent().map(({ to }) => to);
    expect(targets.sort()).toEqual(['10.0.0.2:7946', '10.0.0.5:7946']);
  });

  test('a member that has lost all others does not scan the table for each of them', () => {
    const names = [...'bcdefghijklmnopqrstuvwxyz'];
    const harness = new Harness({
      config: { ...GOSSIP, newsAtOnce: true },
      delegates: { delegate: delegate([Uint8Array.of(1)]) },
    });
    harness.receive(...names.flatMap((name) => [alive(name), dead(name)]));
    harness.effects();
    using scans = vi.spyOn(MemberTable.prototype, 'all');
    harness.run((core, now) => core.notifyBroadcasts(now));
    harness.advance(GOSSIP.gossipIntervalMs);
    expect(harness.sent()).not.toEqual([]);
    expect(scans.mock.calls.length).toBeLessThan(names.length);
  });

  test('fills each packet up to the size limit, and sends the rest with the next one', () => {
    const harness = new Harness({ config: GOSSIP, maxPacketBytes: 200 });
    harness.receive(...[...'bcdefgh'].map((letter) => alive(letter)));
    harness.effects();
    harness.advance(200);
    for (const { bytes, messages } of harness.sent()) {
      expect(bytes.length).toBeLessThanOrEqual(200 + 7);
      expect(messages.length).toBe(3);
    }
  });
});
