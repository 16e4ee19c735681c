import { describe, expect, test } from 'vitest';
import type { Delegates } from '../../src/delegate.ts';
import type { PacketMessage } from '../../src/wire/index.ts';
import {
  ack,
  alive,
  dead,
  Harness,
  type HarnessOptions,
  left,
  type Sent,
  suspect,
} from './harness.ts';

/** A core that knows these members and has no waiting broadcasts. Its first probe starts after one second. */
function prober(letters: string, options: HarnessOptions = {}): Harness {
  const harness = new Harness({
    ...options,
    config: { probeIntervalMs: 1000, ...options.config },
  });
  harness.receive(...[...letters].map((letter) => alive(letter)));
  harness.drainQueue();
  return harness;
}

function pings(packets: readonly Sent[]): readonly string[] {
  return packets.flatMap(({ messages }) =>
    messages.flatMap((message) => (message.type === 'ping' ? [message.node] : [])),
  );
}

function seqNoOf(packets: readonly Sent[]): number {
  for (const { messages } of packets) {
    for (const message of messages) if (message.type === 'ping') return message.seqNo;
  }
  throw new RangeError('no ping was sent');
}

function requests(packets: readonly Sent[]): readonly PacketMessage[] {
  return packets.flatMap(({ messages }) =>
    messages.filter((message) => message.type === 'indirectPing'),
  );
}

describe('a probe', () => {
  test('that is answered improves our health score, and the next one starts one interval later', () => {
    const harness = prober('bc');
    harness.receive(suspect('a', 1));
    harness.drainQueue();
    expect(harness.core.healthScore).toBe(1);
    harness.advance(1000);
    const packets = harness.sent();
    harness.receive(ack(seqNoOf(packets)));
    expect(harness.core.healthScore).toBe(0);
    expect(harness.core.member(pings(packets)[0] ?? '')?.state).toBe('alive');
    harness.advance(999);
    expect(pings(harness.sent())).toEqual([]);
    harness.advance(1);
    expect(pings(harness.sent())).toHaveLength(1);
  });

  test('asks other members and pings over a stream if the direct ping is not answered in time', () => {
    const harness = prober('bcdef');
    harness.advance(1000);
    const [target] = pings(harness.sent());
    harness.advance(500);
    const effects = harness.effects();
    expect(effects.filter((effect) => effect.type === 'streamPing')).toHaveLength(1);
    const asked = effects.filter((effect) => effect.type === 'packet');
    expect(asked).toHaveLength(3);
    expect(asked.map((effect) => effect.to.host)).not.toContain(
      harness.core.member(target ?? '')?.address.host,
    );
  });

  test('without any answer makes the member suspect, and our score worse if the nacks are missing too', () => {
    const harness = prober('bcde');
    harness.advance(1000);
    const [target = ''] = pings(harness.sent());
    harness.advance(1000);
    expect(harness.core.member(target)?.state).toBe('suspect');
    expect(harness.core.healthScore).toBe(3);
  });

  test.each([
    [3, 0],
    [2, 1],
    [0, 3],
  ])('that fails with %i of 3 nacks makes the health score worse by %i', (nacks, points) => {
    const harness = prober('bcde');
    harness.advance(1000);
    const seqNo = seqNoOf(harness.sent());
    harness.advance(500);
    for (let i = 0; i < nacks; i++) harness.receive({ type: 'nack', seqNo });
    harness.advance(500);
    expect(harness.core.healthScore).toBe(points);
  });

  test('that fails makes the health score worse by 1 if no other member can send nacks', () => {
    const versions = Uint8Array.of(1, 3, 2, 0, 0, 0);
    const harness = new Harness({ config: { probeIntervalMs: 1000 } });
    harness.receive(...['b', 'c', 'd'].map((letter) => alive(letter, 1, { versions })));
    harness.drainQueue();
    harness.advance(1500);
    expect(requests(harness.sent())).toMatchObject([{ nack: false }, { nack: false }]);
    harness.advance(500);
    expect(harness.core.healthScore).toBe(1);
  });

  test('succeeds if the ack comes late, or through another member', () => {
    const harness = prober('bcde');
    harness.advance(1000);
    const packets = harness.sent();
    const [target = ''] = pings(packets);
    harness.advance(900);
    harness.receive(ack(seqNoOf(packets)));
    harness.advance(100);
    expect(harness.core.member(target)?.state).toBe('alive');
    expect(harness.core.healthScore).toBe(0);
  });

  test('succeeds if the member answers on a stream', () => {
    const harness = prober('bcde');
    harness.advance(1000);
    const packets = harness.sent();
    const [target = ''] = pings(packets);
    harness.advance(500);
    harness.run((core, now) => core.handleStreamPing(now, seqNoOf(packets), true));
    harness.advance(500);
    expect(harness.core.member(target)?.state).toBe('alive');
    expect(harness.core.healthScore).toBe(0);
  });

  test('does not succeed with an ack or a stream answer for another sequence number', () => {
    const harness = prober('bcde');
    harness.advance(1000);
    const packets = harness.sent();
    const [target = ''] = pings(packets);
    harness.advance(500);
    harness.receive(ack(seqNoOf(packets) + 1));
    harness.run((core, now) => core.handleStreamPing(now, seqNoOf(packets) + 1, true));
    harness.advance(500);
    expect(harness.core.member(target)?.state).toBe('suspect');
    expect(harness.rejected).toEqual(['unknown_ack']);
  });
});

describe('a member is not pinged over a stream', () => {
  const streams = (harness: Harness): number => {
    harness.advance(1500);
    return harness.effects().filter((effect) => effect.type === 'streamPing').length;
  };

  test('in the four probes after its ack came late over UDP, G-81', () => {
    const config = { awarenessMaxMultiplier: 1, suspicionMult: 100 };
    const harness = prober('b', { hasDatagrams: true, config });
    harness.advance(1000);
    const seqNo = seqNoOf(harness.sent());
    harness.advance(1900);
    harness.receive(ack(seqNo));
    harness.effects();
    harness.advance(20_000);
    const sent = harness.effects().map(({ type }) => type);
    expect(sent.slice(0, 6)).toEqual([...Array(5).fill('packet'), 'streamPing']);
  });

  test('if the configuration forbids it', () => {
    expect(streams(prober('bc', { config: { streamPing: false } }))).toBe(0);
  });

  test('if the application forbids it for this member', () => {
    const delegates: Delegates = {
      ping: {
        ackPayload: () => new Uint8Array(0),
        onPingComplete: () => {},
        allowStreamPing: () => false,
      },
    };
    expect(streams(prober('bc', { delegates }))).toBe(0);
  });

  test('if its protocol version is too old for that', () => {
    const harness = new Harness({ config: { probeIntervalMs: 1000 } });
    harness.receive(alive('b', 1, { versions: Uint8Array.of(1, 2, 2, 0, 0, 0) }));
    harness.drainQueue();
    expect(streams(harness)).toBe(0);
  });
});

describe('a member with a bad health score', () => {
  test('gives each probe more time, and counts these probes', () => {
    const harness = prober('bcde');
    harness.receive(suspect('a', 1), suspect('a', 2));
    harness.drainQueue();
    harness.advance(1000);
    const [target = ''] = pings(harness.sent());
    harness.advance(2999);
    expect(harness.core.member(target)?.state).toBe('alive');
    harness.advance(1);
    expect(harness.core.member(target)?.state).toBe('suspect');
    expect(harness.count('degradedProbes')).toBeGreaterThanOrEqual(1);
  });

  test('starts its next probe as soon as the long one ends', () => {
    const harness = prober('bcde');
    harness.receive(suspect('a', 1));
    harness.drainQueue();
    harness.advance(1000);
    harness.effects();
    harness.advance(1999);
    expect(pings(harness.sent())).toEqual([]);
    harness.advance(1);
    expect(pings(harness.sent())).toHaveLength(1);
  });

  test('gives no more time if awareness is disabled', () => {
    const config = {
      lifeguard: { awareness: false, dynamicSuspicion: true, buddy: true, nacks: true },
    };
    const harness = prober('bcde', { config });
    harness.receive(suspect('a', 1), suspect('a', 2));
    harness.drainQueue();
    harness.advance(1000);
    const [target = ''] = pings(harness.sent());
    harness.advance(1000);
    expect(harness.core.member(target)?.state).toBe('suspect');
  });
});

describe('a round of probes', () => {
  test('probes every member that is not gone once', () => {
    const harness = prober('bcdefgh');
    for (let round = 0; round < 4; round++) {
      const names = new Set<string>();
      for (let i = 0; i < 7; i++) {
        harness.advance(1000);
        const packets = harness.sent();
        for (const name of pings(packets)) names.add(name);
        harness.receive(ack(seqNoOf(packets)));
      }
      expect(names.size).toBe(7);
    }
  });

  test('leaves out members that are dead or left, but not suspect ones', () => {
    const harness = prober('bcd');
    harness.receive(dead('b'), left('c'), suspect('d'));
    harness.drainQueue();
    const names = new Set<string>();
    for (let i = 0; i < 8; i++) {
      harness.advance(1000);
      const packets = harness.sent();
      for (const name of pings(packets)) {
        names.add(name);
        harness.receive(ack(seqNoOf(packets)));
      }
    }
    expect([...names]).toEqual(['node-d']);
  });

  test('forgets members that died or left long ago, but never ourselves', () => {
    const harness = prober('bcd', { config: { gossipToTheDeadMs: 5000 } });
    harness.receive(dead('b'), left('c'));
    harness.drainQueue();
    const known = () => harness.core.members({ all: true }).map((member) => member.name);
    const answer = (ms: number) => {
      for (let i = 0; i < ms; i += 100) {
        harness.advance(100);
        for (const packet of harness.sent()) {
          for (const m of packet.messages) if (m.type === 'ping') harness.receive(ack(m.seqNo));
        }
      }
    };
    answer(5000);
    expect(known()).toHaveLength(4);
    answer(4000);
    expect(known().sort()).toEqual(['node-a', 'node-d']);
    harness.run((core, now) => core.leave(now, () => {}));
    answer(20_000);
    expect(known()).toContain('node-a');
  });

  test('sets no timer while there are no other members', () => {
    const harness = new Harness({ config: { probeIntervalMs: 1000, gossipIntervalMs: 200 } });
    expect(harness.core.nextTimeout()).toBeUndefined();
    harness.receive(alive('b'));
    expect(harness.core.nextTimeout()).toBe(200);
  });

  test('sets no timer if the interval is 0', () => {
    const harness = new Harness();
    harness.receive(alive('b'));
    expect(harness.core.nextTimeout()).toBeUndefined();
  });
});

describe('with an interval for neighbours', () => {
  const config = { probeIntervalMs: 250, probeTimeoutMs: 100, neighbourProbeIntervalMs: 1000 };
  /** Whom a member probes in `ms`. All answer at once. */
  const probed = (harness: Harness, ms: number): readonly string[] => {
    const names: string[] = [];
    for (const end = harness.now + ms; harness.now < end;) {
      harness.advance(50);
      const packets = harness.sent();
      names.push(...pings(packets));
      if (pings(packets).length > 0) harness.receive(ack(seqNoOf(packets)));
    }
    return names;
  };

  test('each member probes only one, and everyone is probed by one', () => {
    const neighbours = [...'abcdef'].map((letter) => {
      const others = 'abcdef'.replace(letter, '');
      const names = probed(prober(others, { name: `node-${letter}`, config }), 4000);
      expect(names).toHaveLength(4);
      expect(new Set(names).size).toBe(1);
      return names[0];
    });
    expect(new Set(neighbours).size).toBe(6);
  });

  test('a member whose neighbour is gone has another one', () => {
    const harness = prober('bcd', { config });
    const [neighbour = ''] = probed(harness, 1000);
    harness.receive(dead(neighbour.slice(-1)));
    harness.drainQueue();
    const names = probed(harness, 3000);
    expect(names).toHaveLength(3);
    expect(names).not.toContain(neighbour);
  });

  test('everybody is probed in turn while somebody is suspect', () => {
    const harness = prober('bcde', { config });
    const [neighbour] = probed(harness, 1000);
    harness.receive(suspect('d', 1));
    harness.drainQueue();
    const names = probed(harness, 2000);
    expect(names).toHaveLength(8);
    expect(new Set(names.slice(0, 4)).size).toBe(4);
    harness.receive(alive('d', 2));
    harness.drainQueue();
    expect(probed(harness, 3000)).toEqual(new Array(3).fill(neighbour));
  });

  test('members that are long dead are still forgotten', () => {
    const harness = prober('bcd', { config: { ...config, gossipToTheDeadMs: 5000 } });
    harness.receive(dead('b'));
    harness.drainQueue();
    probed(harness, 7000);
    expect(harness.core.member('node-b')).toBeUndefined();
  });
});

test('a probe tells a suspect member that it is suspect, unless this is disabled', () => {
  const lifeguard = { awareness: true, dynamicSuspicion: true, buddy: false, nacks: true };
  const told = [true, false].map((buddy) => {
    const harness = prober('b', { config: { lifeguard: { ...lifeguard, buddy } } });
    harness.receive(suspect('b', 1));
    harness.drainQueue();
    harness.advance(1000);
    return harness.sent().flatMap(({ messages }) => messages.map((message) => message.type));
  });
  expect(told).toEqual([['ping', 'suspect'], ['ping']]);
});

test('other members are not asked for nacks if this is disabled', () => {
  const lifeguard = { awareness: true, dynamicSuspicion: true, buddy: true, nacks: false };
  const harness = prober('bcde', { config: { lifeguard } });
  harness.advance(1500);
  expect(requests(harness.sent())).toMatchObject(new Array(3).fill({ nack: false }));
  harness.advance(500);
  expect(harness.core.healthScore).toBe(1);
});

test('the ping delegate gets the round trip and payload of direct answers, but not of late ones', () => {
  const heard: string[] = [];
  const delegates: Delegates = {
    ping: {
      ackPayload: () => new Uint8Array(0),
      onPingComplete: (member, ms, payload) => {
        heard.push(`${member.name} ${ms} ${payload.length}`);
      },
    },
  };
  const harness = prober('bc', { delegates });
  harness.advance(1020);
  const packets = harness.sent();
  harness.receive({ type: 'ack', seqNo: seqNoOf(packets), payload: Uint8Array.of(1, 2) });
  harness.advance(1780);
  harness.receive(ack(seqNoOf(harness.sent())));
  expect(heard).toEqual([`${pings(packets)[0]} 20 2`]);
});

test.each(['ack', 'refutation'])('a late %s over UDP holds back death for 12 s, G-81', (answer) => {
  const harness = prober('b', { hasDatagrams: true });
  harness.advance(1000);
  const seqNo = seqNoOf(harness.sent());
  harness.advance(3000);
  harness.receive(answer === 'ack' ? ack(seqNo) : alive('b', 2), dead('b', 2));
  harness.advance(11_900);
  expect(harness.core.member('node-b')?.state).toBe('suspect');
  harness.advance(300);
  expect(harness.core.member('node-b')?.state).toBe('dead');
});
