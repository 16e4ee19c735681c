import { describe, expect, test, vi } from 'vitest';
import { TimerTable } from '../../src/core/timer-table.ts';
import { gossipPresets } from '../../src/settings/config.ts';
import { fromHex, vectors } from '../vectors/load.ts';
import { ack, alive, Harness, ping } from './harness.ts';

const packets = vectors('hostile/').filter(({ input: { via, config } }) => {
  return via === 'packet' && !JSON.stringify(config).includes('keyText');
});

/** Packets that memberlist accepts and we refuse, with the reason that we count (G-33, G-34, G-35). */
const STRICTER: Readonly<Record<string, string>> = {
  'hostile/alive-vsn-len-1': 'bad_vsn',
  'hostile/alive-vsn-len-3': 'bad_vsn',
  'hostile/alive-vsn-nil': 'bad_vsn',
  'hostile/alive-vsn-len-7': 'bad_vsn',
  'hostile/alive-empty-name': 'bad_name',
  'hostile/alive-nil-addr': 'bad_addr',
  'hostile/alive-inc-0-new-node': 'incarnation_zero',
};

interface NodeAfter {
  readonly Name: string;
  readonly Incarnation: number;
  readonly State: number;
}

function nodesAfter(input: Readonly<Record<string, unknown>>): readonly NodeAfter[] | undefined {
  const { referenceB } = input;
  if (typeof referenceB !== 'object' || referenceB === null) return undefined;
  const found: { readonly nodesAfter?: readonly NodeAfter[] } = referenceB;
  return found.nodesAfter;
}

describe('bad packets do no harm: each is ignored, or has the same effect as in memberlist', () => {
  test.each(packets.map((vector) => [vector.name, vector] as const))('%s', (name, vector) => {
    const label = JSON.stringify(vector.input).includes('"label":"a"') ? 'a' : '';
    const harness = new Harness({ config: { label } });
    const { thenPackets } = vector.input;
    const later = Array.isArray(thenPackets) ? thenPackets.map(String) : [];
    for (const hex of [vector.hex, ...later]) harness.packet(fromHex(hex));
    const states = ['alive', 'suspect', 'dead', 'left'];
    const table = harness.core
      .members({ all: true })
      .map((member) => `${member.name} ${member.incarnation} ${states.indexOf(member.state)}`);
    if (name === 'hostile/suspect-self-inc-max') {
      expect(table).toEqual(['node-a 4294967295 0']);
      return;
    }
    const stricter = STRICTER[name];
    if (stricter !== undefined) {
      expect(table).toEqual(['node-a 1 0']);
      expect(harness.rejected).toEqual([stricter]);
      return;
    }
    const after = nodesAfter(vector.input);
    const expected = after?.map((node) => `${node.Name} ${node.Incarnation} ${node.State}`);
    expect(new Set(table)).toEqual(new Set(expected ?? ['node-a 1 0']));
  });
});

test('acks with unknown sequence numbers are counted and change nothing', () => {
  const harness = new Harness({ config: { probeIntervalMs: 1000 } });
  harness.receive(alive('b'));
  harness.drainQueue();
  harness.rejected.length = 0;
  for (let seqNo = 1000; seqNo < 2000; seqNo++) harness.receive(ack(seqNo));
  expect(harness.rejected).toEqual(new Array(1000).fill('unknown_ack'));
  expect(harness.core.healthScore).toBe(0);
});

test('fake members can fill the table only up to its limit', () => {
  const limits = { ...new Harness().config.limits, maxMembers: 500 };
  const harness = new Harness({
    config: { limits, probeIntervalMs: 1000, gossipToTheDeadMs: 1000, indirectChecks: 0 },
  });
  for (let i = 0; i < 3000; i++) harness.receive(alive('b', 1, { node: `fake-${i}` }));
  expect(harness.core.members({ all: true })).toHaveLength(500);
  expect(harness.core.queuedBroadcasts).toBeLessThanOrEqual(500);
  expect(harness.rejected.filter((reason) => reason === 'member_limit')).toHaveLength(2501);
});

describe('messages about forgotten members', () => {
  const maxMembers = 4;

  /** A member that has seen `count` others come and go, with nobody left to tell of their leaves. */
  function afterVisitors(count: number) {
    const limits = { ...gossipPresets.lan.limits, maxMembers };
    const harness = new Harness({
      config: { limits, probeIntervalMs: 1000, gossipToTheDeadMs: 3000 },
    });
    harness.drainQueue();
    for (let i = 0; i < count; i++) {
      const node = `brief-${i}`;
      harness.receive(alive('b', 1, { node }), { type: 'dead', node, from: node, incarnation: 1 });
      harness.advance(6000);
    }
    expect(harness.core.members({ all: true })).toHaveLength(1);
    return harness;
  }

  test('do not grow the queue beyond the limit of members', () => {
    const sizes = Array.from({ length: 20 }, (_, i) => afterVisitors(i).core.queuedBroadcasts);
    expect(Math.max(...sizes)).toBe(maxMembers);
  });

  test('make room for the leave of this member', () => {
    const harness = afterVisitors(maxMembers);
    const done = vi.fn();
    harness.receive(alive('b'));
    harness.run((core, now) => core.leave(now, done));
    expect(done).not.toHaveBeenCalled();
    harness.effects();
    harness.receive(ping(1));
    const { name } = harness.core.self;
    expect(harness.sent().flatMap(({ messages }) => messages)).toContainEqual(
      expect.objectContaining({ type: 'dead', node: name, from: name }),
    );
  });
});

test('all name conflicts are counted, but only one is logged per interval', () => {
  const harness = new Harness();
  harness.receive(alive('b'));
  for (let i = 0; i < 500; i++) {
    harness.receive(alive('b', 2 + i, { addr: Uint8Array.of(10, 1, i >> 8, i & 255) }));
  }
  expect(harness.count('conflicts')).toBe(500);
  expect(harness.log.lines.filter(({ level }) => level === 'error')).toHaveLength(1);
  harness.now = 10_000;
  harness.receive(alive('b', 9, { addr: Uint8Array.of(10, 2, 0, 1) }));
  expect(harness.log.lines.at(-1)?.fields).toMatchObject({ suppressed: 499 });
});

test('each ping with a forged source causes only one small packet', () => {
  const harness = new Harness();
  harness.drainQueue();
  for (let i = 0; i < 100; i++) harness.receive(ping(i));
  expect(harness.sent().map(({ bytes }) => bytes.length > 20)).toEqual(new Array(100).fill(false));
});

test('packets that are cut or have a wrong bit do no harm', () => {
  const seedPackets = vectors('flow/').map(({ hex }) => fromHex(hex));
  const harness = new Harness({ config: { probeIntervalMs: 1000, gossipIntervalMs: 200 } });
  for (const bytes of seedPackets) {
    for (let end = 0; end < Math.min(bytes.length, 300); end++) {
      harness.packet(bytes.subarray(0, end));
      const flipped = bytes.slice(0, 300);
      flipped[end] = (flipped[end] ?? 0) ^ (1 << (end % 8));
      harness.packet(flipped);
      harness.advance(1);
    }
  }
  expect(harness.core.self.state).toBe('alive');
  for (const { protocol } of harness.core.members({ all: true })) {
    expect(protocol.pMin).toBeGreaterThanOrEqual(1);
    expect(protocol.pMax).toBeGreaterThanOrEqual(protocol.pMin);
  }
});

test('a state with 2,000 invented members, all suspect a moment later, does not scan all timers for each', () => {
  const { set } = TimerTable.prototype;
  let reads = 0;
  using _spy = vi.spyOn(TimerTable.prototype, 'set').mockImplementation(function (deadline, run) {
    const get = () => {
      reads += 1;
      return deadline;
    };
    return Object.defineProperty(set.call(this, deadline, run), 'deadline', { get });
  });
  const harness = new Harness({ config: { ...gossipPresets.dskit } });
  const merge = (state: number): void => {
    const records = Array.from({ length: 2000 }, (_, i) => {
      const { addr, port, meta, versions, incarnation } = alive('b');
      return { name: `ghost-${i}`, addr, port, meta, versions, incarnation, state };
    });
    const message = {
      type: 'pushPull',
      join: false,
      records,
      userState: new Uint8Array(0),
    } as const;
    const request = { join: false, from: { host: '10.9.9.9', port: 1 } };
    harness.run((core, now) => core.handlePushPull(now, message, request));
  };
  merge(0);
  merge(2);
  harness.advance(1000);
  harness.now += 3_600_000;
  harness.run((core, now) => core.handleTimeout(now));
  expect(harness.core.count('suspect')).toBe(0);
  expect(reads / 2000).toBeGreaterThan(1);
  expect(reads / 2000).toBeLessThan(100);
});
