import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { Delegates } from '../../src/delegate.ts';
import type { MemberEvent } from '../../src/events.ts';
import type { PacketMessage, PushPullRecord } from '../../src/wire/index.ts';
import {
  ack,
  alive,
  dead,
  Harness,
  type HarnessOptions,
  left,
  ping,
  suspect,
  VERSIONS,
} from './harness.ts';

const MAX = 0xffff_ffff;

function stateIn(harness: Harness, letter: string): string | undefined {
  const member = harness.core.member(`node-${letter}`);
  return member && `${member.state} ${member.incarnation}`;
}

function told(harness: Harness): readonly string[] {
  return harness.events().map(describeEvent);
}

function describeEvent(event: MemberEvent): string {
  if (event.type === 'dropped') return 'dropped';
  return `${event.type} ${event.type === 'conflicted' ? event.other.name : event.member.name}`;
}

/** The broadcasts in the next packet of the core. */
function rumours(harness: Harness): readonly PacketMessage[] {
  harness.effects();
  harness.receive(ping(1));
  return harness.sent().flatMap(({ messages }) => messages.slice(1));
}

function withNodes(letters: string, options: HarnessOptions = {}): Harness {
  const harness = new Harness(options);
  harness.receive(...[...letters].map((letter) => alive(letter)));
  harness.drainQueue();
  harness.effects();
  return harness;
}

function record(letter: string, state: number, incarnation = 1): PushPullRecord {
  const { node, addr, port, meta, versions } = alive(letter);
  return { name: node, addr, port, meta, versions, incarnation, state };
}

/** Answers all pings of the core, so that it suspects nobody itself. */
function answerPings(harness: Harness): void {
  for (const { messages } of harness.sent()) {
    for (const message of messages) {
      if (message.type === 'ping') harness.receive(ack(message.seqNo));
    }
  }
}

describe('an alive message', () => {
  test('adds a new member, causes an event and is passed on', () => {
    const harness = new Harness();
    harness.drainQueue();
    harness.receive(alive('b', 3));
    expect(told(harness)).toEqual(['joined node-b']);
    expect(stateIn(harness, 'b')).toBe('alive 3');
    expect(rumours(harness)).toEqual([alive('b', 3)]);
  });

  test('with an old or known incarnation changes nothing', () => {
    const harness = new Harness();
    harness.receive(alive('b', 3));
    harness.drainQueue();
    harness.receive(alive('b', 3), alive('b', 2));
    expect(told(harness)).toEqual([]);
    expect(rumours(harness)).toEqual([]);
  });

  test('with a higher incarnation ends a suspicion', () => {
    const harness = withNodes('bcd', { config: { probeIntervalMs: 1000 } });
    harness.receive(suspect('b', 1), alive('b', 2));
    expect(told(harness)).toEqual(['suspected node-b', 'refuted node-b']);
    expect(stateIn(harness, 'b')).toBe('alive 2');
    harness.run((core, now) => core.handleTimeout(now + 1000));
    expect(stateIn(harness, 'b')).toBe('alive 2');
  });

  test('causes an event if the metadata is new, but not if only the versions are', () => {
    const harness = withNodes('b');
    const meta = Uint8Array.of(1, 2);
    harness.receive(alive('b', 2, { meta }));
    expect(told(harness)).toEqual(['updated node-b']);
    harness.receive(alive('b', 3, { meta, versions: Uint8Array.of(1, 4, 2, 0, 0, 0) }));
    expect(told(harness)).toEqual([]);
    expect(harness.core.member('node-b')?.meta).toEqual(meta);
    expect(harness.core.member('node-b')?.protocol.pMax).toBe(4);
  });

  test('makes a dead member alive again only if the incarnation is higher', () => {
    const harness = withNodes('b');
    harness.receive(dead('b', 1));
    harness.receive(alive('b', 1));
    expect(stateIn(harness, 'b')).toBe('dead 1');
    harness.receive(alive('b', 2));
    expect(told(harness)).toEqual(['died node-b', 'joined node-b']);
  });

  test('with port 0 gets our own default port, also when it is passed on', () => {
    const harness = new Harness({ config: { defaultPort: 7000 } });
    harness.drainQueue();
    harness.receive(alive('b', 1, { port: 0 }));
    expect(harness.core.member('node-b')?.address.port).toBe(7000);
    expect(rumours(harness)).toEqual([alive('b', 1, { port: 7000 })]);
  });

  test('with incarnation 0 is ignored, and adds no dead member either', () => {
    const harness = new Harness();
    harness.receive(alive('b', 0));
    expect(stateIn(harness, 'b')).toBeUndefined();
    expect(harness.rejected).toEqual(['incarnation_zero']);
  });
});

describe('an alive message from another address', () => {
  const moved = (incarnation: number) =>
    alive('b', incarnation, { addr: Uint8Array.of(10, 0, 0, 9) });

  test('is a conflict: the known member stays, and an event has both addresses', () => {
    const harness = withNodes('b');
    harness.receive(moved(9));
    expect(harness.events()).toMatchObject([
      {
        type: 'conflicted',
        existing: { name: 'node-b', address: { host: '10.0.0.2' } },
        other: { name: 'node-b', address: { host: '10.0.0.9' } },
      },
    ]);
    expect(stateIn(harness, 'b')).toBe('alive 1');
    expect(harness.count('conflicts')).toBe(1);
  });

  test('is also a conflict if only the format of the IP differs (4 or 16 bytes)', () => {
    const harness = withNodes('b');
    const addr = Uint8Array.from([...new Uint8Array(10), 0xff, 0xff, 10, 0, 0, 2]);
    harness.receive(alive('b', 2, { addr }));
    expect(told(harness)).toEqual(['conflicted node-b']);
  });

  test('takes over the name of a member that left, at once and even with a lower incarnation', () => {
    const harness = new Harness();
    harness.receive(alive('b', 5), left('b', 5));
    harness.effects();
    harness.receive(moved(1));
    expect(harness.events()).toMatchObject([
      {
        type: 'reclaimed',
        member: { name: 'node-b', address: { host: '10.0.0.9' } },
        previous: { name: 'node-b', address: { host: '10.0.0.2' }, state: 'left' },
      },
      { type: 'joined', member: { name: 'node-b' } },
    ]);
    expect(stateIn(harness, 'b')).toBe('alive 1');
    expect(harness.core.member('node-b')?.address.host).toBe('10.0.0.9');
  });

  test('takes over the name of a dead member only after the reclaim time', () => {
    const harness = withNodes('b', { config: { deadNodeReclaimMs: 1000 } });
    harness.receive(dead('b', 1));
    harness.now = 1000;
    harness.receive(moved(2));
    expect(stateIn(harness, 'b')).toBe('dead 1');
    harness.now = 1001;
    harness.receive(moved(2));
    expect(stateIn(harness, 'b')).toBe('alive 2');
  });

  test('never takes over the name of a dead member if the reclaim time is 0', () => {
    const harness = withNodes('b');
    harness.receive(dead('b', 1));
    harness.now = 1e9;
    harness.receive(moved(2));
    expect(stateIn(harness, 'b')).toBe('dead 1');
  });

  test('with our own name is a conflict, and we do not refute it', () => {
    const harness = new Harness();
    harness.drainQueue();
    harness.receive(alive('a', 9, { addr: Uint8Array.of(10, 0, 0, 9) }));
    expect(told(harness)).toEqual(['conflicted node-a']);
    expect(stateIn(harness, 'a')).toBe('alive 1');
    expect(rumours(harness)).toEqual([]);
  });
});

describe('a suspect message', () => {
  test('makes an alive member suspect, and is passed on unchanged', () => {
    const harness = withNodes('bcd');
    harness.receive(suspect('b', 4, 'node-c'));
    expect(stateIn(harness, 'b')).toBe('suspect 4');
    expect(harness.count('suspectMessages')).toBe(1);
    expect(rumours(harness)).toEqual([suspect('b', 4, 'node-c')]);
  });

  test('is ignored if it is old, or about a dead or unknown member', () => {
    const harness = withNodes('bc');
    harness.receive(alive('b', 2), dead('c', 1));
    harness.drainQueue();
    harness.receive(suspect('b', 1), suspect('c', 5), suspect('x', 1));
    expect(stateIn(harness, 'b')).toBe('alive 2');
    expect(stateIn(harness, 'c')).toBe('dead 1');
    expect(stateIn(harness, 'x')).toBeUndefined();
    expect(rumours(harness)).toEqual([]);
  });

  test('from another member is passed on as long as confirmations are wanted', () => {
    const harness = withNodes('bcdefg', { config: { probeIntervalMs: 1000 } });
    harness.receive(suspect('b', 1, 'node-c'));
    harness.drainQueue();
    harness.receive(suspect('b', 1, 'node-c'));
    expect(rumours(harness)).toEqual([]);
    harness.receive(suspect('b', 1, 'node-d'));
    expect(rumours(harness)).toEqual([suspect('b', 1, 'node-d')]);
    harness.drainQueue();
    harness.receive(suspect('b', 1, 'node-e'), suspect('b', 1, 'node-f'));
    expect(rumours(harness)).toEqual([suspect('b', 1, 'node-e')]);
  });

  test('leads to death if nobody refutes it, sooner with more accusers', () => {
    const slow = withNodes('bcdefg', { config: { suspicionMult: 4 } });
    slow.receive(suspect('b'));
    expect(stateIn(slow, 'b')).toBe('suspect 1');
    const config = { probeIntervalMs: 1_000_000, gossipIntervalMs: 0 };
    const one = withNodes('bcdefg', { config });
    one.receive(suspect('b', 1, 'node-c'));
    const two = withNodes('bcdefg', { config });
    two.receive(suspect('b', 1, 'node-c'), suspect('b', 1, 'node-d'));
    const three = withNodes('bcdefg', { config });
    three.receive(suspect('b', 1, 'node-c'), suspect('b', 1, 'node-d'), suspect('b', 1, 'node-e'));
    const ends = [one, two, three].map((harness) => {
      for (let i = 0; i < 10_000 && stateIn(harness, 'b') !== 'dead 1'; i++) {
        harness.advance(10_000);
        answerPings(harness);
      }
      return harness.now;
    });
    expect(ends).toEqual([24_000_000, 11_390_000, 4_000_000]);
    expect([one, two, three].map((harness) => harness.count('degradedTimeouts'))).toEqual([
      1, 1, 0,
    ]);
  });
});

describe('a dead message', () => {
  test('causes an event and is passed on; later accusations change nothing', () => {
    const harness = withNodes('b');
    harness.receive(dead('b', 1), dead('b', 2), left('b', 2), suspect('b', 3));
    expect(told(harness)).toEqual(['died node-b']);
    expect(stateIn(harness, 'b')).toBe('dead 1');
    expect(harness.count('deadMessages')).toBe(1);
    expect(rumours(harness)).toEqual([dead('b', 1)]);
  });

  test('from the member itself means that it left', () => {
    const harness = withNodes('b');
    harness.receive(left('b', 1));
    expect(told(harness)).toEqual(['left node-b']);
    expect(stateIn(harness, 'b')).toBe('left 1');
  });

  test('is ignored if it is old, or about an unknown member', () => {
    const harness = withNodes('b');
    harness.receive(alive('b', 2), dead('b', 1), dead('x', 1));
    expect(stateIn(harness, 'b')).toBe('alive 2');
  });
});

describe('an accusation of this member', () => {
  test.each([
    ['suspect', suspect('a', 5)],
    ['dead', dead('a', 5)],
    ['left', left('a', 5)],
    ['alive message from before a restart', alive('a', 5)],
  ])('is refuted with a higher incarnation: %s', (_what, message) => {
    const harness = new Harness();
    harness.receive(message);
    expect(stateIn(harness, 'a')).toBe('alive 6');
    expect(harness.core.healthScore).toBe(1);
    expect(rumours(harness)).toEqual([alive('a', 6)]);
    expect(told(harness)).toEqual([]);
  });

  test('is ignored if it is old; so is our own alive message', () => {
    const harness = new Harness();
    harness.receive(suspect('a', 3));
    harness.receive(suspect('a', 3), dead('a', 2), alive('a', 4));
    expect(stateIn(harness, 'a')).toBe('alive 4');
    expect(harness.core.healthScore).toBe(1);
  });

  test('with our incarnation but other metadata is refuted', () => {
    const harness = new Harness();
    harness.receive(alive('a', 1, { meta: Uint8Array.of(1) }));
    expect(stateIn(harness, 'a')).toBe('alive 2');
  });

  test('with the largest incarnation is refuted with the same one, each time', () => {
    const harness = new Harness();
    for (const accusation of [suspect('a', MAX), dead('a', MAX)]) {
      harness.receive(accusation);
      expect(rumours(harness)).toEqual([alive('a', MAX)]);
      harness.drainQueue();
    }
    expect(harness.count('incarnationCeilings')).toBe(2);
  });

  test('causes an event and a log line with the name of the accuser', () => {
    const harness = new Harness();
    harness.receive(dead('a', 4, 'node-c'));
    const accusation = { claim: 'dead', incarnation: 4, by: 'node-c' };
    expect(harness.events()).toMatchObject([{ type: 'accused', accusation }]);
    expect(harness.log.lines.at(-1)?.fields).toMatchObject({ from: 'node-c', claim: 'dead' });
  });

  test('one below the largest is refuted, and then the incarnation stays', () => {
    const harness = new Harness();
    harness.receive(suspect('a', MAX - 1));
    expect(stateIn(harness, 'a')).toBe(`alive ${MAX}`);
    harness.run((core, now) => core.update(now, () => {}));
    expect(stateIn(harness, 'a')).toBe(`alive ${MAX}`);
  });

  test('is refuted at once only a few times in a row; later ones are refuted together, after a while', () => {
    const harness = new Harness();
    for (let i = 0; i < 1000; i++) harness.receive(suspect('a', 10 * i + 10));
    expect(harness.count('refutations')).toBe(5);
    expect(stateIn(harness, 'a')).toBe('alive 51');
    harness.advance(1000);
    expect(stateIn(harness, 'a')).toBe('alive 10001');
    expect(harness.count('refutations')).toBe(6);
  });

  test('never makes our incarnation lower', async () => {
    const messages = fc.array(
      fc.record({
        type: fc.constantFrom('suspect' as const, 'dead' as const, 'alive' as const),
        incarnation: fc.oneof(
          fc.integer({ min: 0, max: 20 }),
          fc.integer({ min: MAX - 3, max: MAX }),
        ),
        wait: fc.nat({ max: 3000 }),
        update: fc.boolean(),
      }),
      { maxLength: 40 },
    );
    await fc.assert(
      fc.property(messages, (given) => {
        const harness = new Harness();
        let before = 1;
        for (const { type, incarnation, wait, update } of given) {
          if (type === 'suspect') harness.receive(suspect('a', incarnation));
          else if (type === 'dead') harness.receive(dead('a', incarnation));
          else harness.receive(alive('a', incarnation));
          if (update) harness.run((core, now) => core.update(now, () => {}));
          harness.advance(wait);
          const { incarnation: after, state } = harness.core.self;
          expect(after).toBeGreaterThanOrEqual(before);
          expect(state).toBe('alive');
          before = after;
        }
      }),
    );
  });
});

describe('an accusation of another member', () => {
  const JUMP = 2 ** 20;

  test.each([suspect, dead])('is believed up to 2^20 above the known incarnation', (accuse) => {
    const harness = withNodes('b');
    harness.receive(accuse('b', 2 + JUMP));
    expect(stateIn(harness, 'b')).toBe('alive 1');
    expect(rumours(harness)).toEqual([]);
    expect(harness.rejected).toEqual(['incarnation_jump']);
    harness.receive(accuse('b', 1 + JUMP));
    expect(stateIn(harness, 'b')).toMatch(/^(suspect|dead) 1048577$/);
  });

  test('is ignored if it has the largest incarnation, but an alive message with it is accepted', () => {
    const harness = withNodes('b');
    harness.receive(alive('b', MAX), suspect('b', MAX), dead('b', MAX), left('b', MAX));
    expect(stateIn(harness, 'b')).toBe(`alive ${MAX}`);
    expect(harness.rejected).toEqual(new Array(3).fill('incarnation_ceiling'));
  });

  test('by the own prober is refuted by an alive message, even if both have the largest incarnation', () => {
    const harness = withNodes('b', { config: { probeIntervalMs: 1000 } });
    harness.receive(alive('b', MAX));
    harness.advance(2000);
    expect(stateIn(harness, 'b')).toBe(`suspect ${MAX}`);
    harness.receive(alive('b', MAX));
    expect(stateIn(harness, 'b')).toBe(`alive ${MAX}`);
  });
});

describe('the full state of another member', () => {
  const merge = (harness: Harness, ...records: PushPullRecord[]) =>
    harness.run((core, now) =>
      core.handlePushPull(
        now,
        { type: 'pushPull', join: false, records, userState: new Uint8Array(0) },
        { join: false, from: { host: '10.0.0.9', port: 7946 } },
      ),
    );

  test('is merged: alive as alive, suspect and dead as suspect, left as left', () => {
    const harness = withNodes('bcd');
    expect(merge(harness, record('e', 0), record('b', 1), record('c', 2), record('d', 3))).toBe(
      undefined,
    );
    const states = ['b', 'c', 'd', 'e'].map((letter) => stateIn(harness, letter));
    expect(states).toEqual(['suspect 1', 'suspect 1', 'left 1', 'alive 1']);
    expect(rumours(harness)).toContainEqual(suspect('c', 1, 'node-a'));
  });

  test('has no effect for invalid states, and for unknown members that are not alive', () => {
    const harness = withNodes('b');
    merge(harness, record('b', 9), record('b', -1), record('x', 2), record('y', 1), record('z', 3));
    expect(harness.core.members({ all: true })).toHaveLength(2);
    expect(stateIn(harness, 'b')).toBe('alive 1');
  });

  test('with a member twice adds it once', () => {
    const harness = new Harness();
    harness.effects();
    merge(harness, record('b', 0), record('b', 0));
    expect(told(harness)).toEqual(['joined node-b']);
  });

  test('is refuted if it says that we are dead, so that a restarted member is accepted again', () => {
    const harness = new Harness();
    merge(harness, record('a', 3, 7));
    expect(stateIn(harness, 'a')).toBe('alive 8');
  });

  test('is refused as a whole if a member speaks a version that others do not understand', () => {
    const harness = withNodes('b');
    const old = { ...record('c', 0), versions: Uint8Array.of(1, 5, 9, 0, 0, 0) };
    const refusal = merge(harness, record('d', 0), old);
    expect(refusal?.by).toBe('protocol_versions');
    expect(refusal?.text).toMatch(/"node-c" speaks protocol version 9/);
    expect(stateIn(harness, 'd')).toBeUndefined();
  });

  test('is refused even if that member is dead, and only its delegate version differs', () => {
    const harness = withNodes('b');
    const serf = { ...record('c', 2), versions: Uint8Array.of(1, 5, 2, 2, 5, 4) };
    expect(merge(harness, serf)?.text).toMatch(/delegate protocol version 4/);
  });
});

describe('the list of members', () => {
  test('has no more than `maxMembers` members', () => {
    const limits = { ...new Harness().config.limits, maxMembers: 3 };
    const harness = new Harness({ config: { limits } });
    harness.receive(alive('b'), alive('c'), alive('d'), alive('e'));
    expect(harness.core.members()).toHaveLength(3);
    expect(harness.rejected).toEqual(['member_limit', 'member_limit']);
  });

  test('accepts only messages from the allowed networks, and only addresses in them', () => {
    const harness = new Harness({ config: { cidrsAllowed: ['10.0.0.0/24', '10.9.9.0/24'] } });
    harness.receive(alive('b'), alive('c', 1, { addr: Uint8Array.of(10, 0, 1, 1) }));
    expect(stateIn(harness, 'b')).toBe('alive 1');
    expect(stateIn(harness, 'c')).toBeUndefined();
    expect(harness.rejected).toEqual(['cidr']);
  });
});

describe('a delegate', () => {
  test('can refuse other members', () => {
    const asked: string[] = [];
    const delegates: Delegates = {
      alive: {
        refuseAlive: ({ name }) => {
          asked.push(name);
          return name === 'node-b' ? 'not welcome' : undefined;
        },
      },
    };
    const harness = new Harness({ delegates });
    harness.receive(alive('b'), alive('c'), alive('c'));
    expect(stateIn(harness, 'b')).toBeUndefined();
    expect(stateIn(harness, 'c')).toBe('alive 1');
    expect(asked).toEqual(['node-a', 'node-b', 'node-c', 'node-c']);
    expect(harness.rejected).toEqual(['alive_delegate']);
  });

  test('can refuse even this member, and nothing breaks', () => {
    const delegates: Delegates = {
      alive: { refuseAlive: ({ name }) => (name === 'node-a' ? 'no' : undefined) },
    };
    const harness = new Harness({ delegates });
    harness.receive(alive('b'), suspect('a', 3), alive('a', 3));
    expect(harness.core.self.state).toBe('dead');
    let done = 0;
    harness.run((core, now) => core.leave(now, () => (done += 1)));
    expect(done).toBe(1);
    expect(harness.core.members()).toHaveLength(1);
  });

  test('that throws is counted, and the protocol goes on', () => {
    const fail = (): never => {
      throw new RangeError('broken');
    };
    const delegates: Delegates = {
      delegate: {
        localMeta: () => new Uint8Array(0),
        onMessage: fail,
        broadcasts: fail,
        localState: fail,
        mergeRemoteState: fail,
      },
      ping: { ackPayload: fail, onPingComplete: fail },
    };
    const harness = new Harness({ delegates });
    harness.receive({ type: 'user', payload: Uint8Array.of(1) }, ping(1));
    const state = harness.run((core, now) => core.localState(now, true));
    expect(state.userState).toHaveLength(0);
    expect(harness.sent()).toHaveLength(1);
    expect(harness.count('delegateFailures')).toBe(4);
  });

  test('that calls the protocol gets an error at once', () => {
    const holder: { harness?: Harness } = {};
    const delegates: Delegates = {
      delegate: {
        localMeta: () => new Uint8Array(0),
        onMessage: () => {
          holder.harness?.core.leave(0, () => {});
        },
        broadcasts: () => [],
        localState: () => new Uint8Array(0),
        mergeRemoteState: () => {},
      },
    };
    const harness = new Harness({ delegates });
    holder.harness = harness;
    harness.receive({ type: 'user', payload: Uint8Array.of(1) });
    expect(harness.core.self.state).toBe('alive');
    expect(harness.count('delegateFailures')).toBe(1);
  });
});

describe('leave and update', () => {
  test('leave is done when the message was sent often enough', () => {
    const harness = withNodes('b');
    let done = 0;
    harness.run((core, now) => core.leave(now, () => (done += 1)));
    expect(told(harness)).toEqual(['left node-a']);
    expect(harness.core.self.state).toBe('left');
    for (let i = 0; i < 3; i++) harness.receive(ping(1));
    expect(done).toBe(0);
    harness.receive(ping(1));
    expect(done).toBe(1);
  });

  test('leave is done at once if there are no other members, and the second time', () => {
    const harness = new Harness();
    let done = 0;
    harness.run((core, now) => core.leave(now, () => (done += 1)));
    expect(done).toBe(1);
    harness.run((core, now) => core.leave(now, () => (done += 1)));
    expect(done).toBe(2);
  });

  test('after leaving, no message about this member makes it alive again', () => {
    const harness = withNodes('b');
    harness.run((core, now) => core.leave(now, () => {}));
    harness.receive(alive('a', 9), suspect('a', 9), dead('a', 9));
    expect(harness.core.self.state).toBe('left');
  });

  test('an update is done when a newer one replaces it', () => {
    const harness = withNodes('b');
    const done: string[] = [];
    harness.run((core, now) => core.update(now, () => done.push('first')));
    harness.run((core, now) => core.update(now, () => done.push('second')));
    expect(done).toEqual(['first']);
    harness.drainQueue();
    expect(done).toEqual(['first', 'second']);
  });

  test('an update sends the new metadata with a new incarnation', () => {
    let meta = Uint8Array.of(1);
    const delegates: Delegates = {
      delegate: {
        localMeta: () => meta,
        onMessage: () => {},
        broadcasts: () => [],
        localState: () => new Uint8Array(0),
        mergeRemoteState: () => {},
      },
    };
    const harness = withNodes('b', { delegates });
    meta = Uint8Array.of(2);
    harness.run((core, now) => core.update(now, () => {}));
    expect(told(harness)).toEqual(['updated node-a']);
    expect(rumours(harness)).toEqual([alive('a', 2, { meta, versions: VERSIONS })]);
  });
});

describe('an alive message that cannot overrule a death (G-92)', () => {
  function answers(gone: PacketMessage, message: PacketMessage, options?: HarnessOptions) {
    const harness = withNodes('bc', options);
    harness.receive(gone);
    harness.effects();
    harness.receive(message);
    return harness.sent().map(({ to, messages }) => [to, ...messages]);
  }

  test('tells that member alone of its death', () => {
    expect(answers(dead('b'), alive('b'))).toEqual([
      ['10.0.0.2:7946', { type: 'dead', node: 'node-b', from: 'node-a', incarnation: 1 }],
    ]);
  });

  test('sends nothing if it is older, if the member has left, or without newsAtOnce', () => {
    expect(answers(dead('b', 2), alive('b'))).toEqual([]);
    expect(answers(left('b'), alive('b'))).toEqual([]);
    expect(answers(dead('b'), alive('b'), { config: { newsAtOnce: false } })).toEqual([]);
  });
});
