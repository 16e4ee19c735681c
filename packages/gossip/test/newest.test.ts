import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { decodeZoneMeta, encodeUtf8, type ZoneRouting } from '@ml/wire';
import { concatBytes, encodeZoneMeta, lzwEncode } from '@ml/wire/internal';
import { describe, expect, test } from 'vitest';
import type { Delegate } from '../src/delegate.ts';
import type { MemberState } from '../src/events.ts';
import { type GossipConfig, gossipPresets } from '../src/settings/config.ts';
import { checkGossipConfig } from '../src/settings/config-check.ts';
import { compressIfShorter, readCompressed, wrap } from '../src/wire/compress.ts';
import { type Alive, buildPackets, encodeMessage, type PushPull } from '../src/wire/index.ts';
import { MsgpackReader } from '../src/wire/msgpack-reader.ts';
import { encodeStreamMessage } from '../src/wire/stream.ts';
import { alive, Harness, VERSIONS } from './core/harness.ts';
import { fromHex, toHex } from './vectors/load.ts';

interface Recorded<Input, Expected> {
  readonly name: string;
  readonly input: Input;
  readonly hex?: string;
  readonly expect: Expected;
}

const unread = new Set<Recorded<never, never>>(
  JSON.parse(readFileSync(new URL('vectors/newest.json', import.meta.url), 'utf8')).vectors,
);

function records<Input, Expected = undefined>(name: RegExp): Recorded<Input, Expected>[] {
  const found = [...unread].filter((record) => name.test(record.name));
  for (const record of found) unread.delete(record);
  return found;
}

const CAP_BYTES = 22_020_096;
const roleOf = (code: number): ZoneRouting['role'] => (code === 2 ? 'bridge' : 'member');
const decompress = (frame: Uint8Array): Uint8Array =>
  readCompressed(new MsgpackReader(frame, 1, frame.length), CAP_BYTES);
const sha256 = (bytes: Uint8Array): string => createHash('sha256').update(bytes).digest('hex');

/** `zeros_N`, or `numbers_N`: the string "0,1,2,…" cut at N bytes. */
function dataOf(rule: string): Uint8Array {
  const [kind, size = ''] = rule.split('_');
  const length = size === '1MiB' ? 2 ** 20 : Number(size);
  if (kind === 'zeros') return new Uint8Array(length);
  let text = '';
  for (let i = 0; text.length < length; i += 1) text += `${i},`;
  return encodeUtf8(text.slice(0, length));
}

function stateOf(meta: Uint8Array | undefined, userState: Uint8Array): PushPull {
  const addr = Uint8Array.of(127, 0, 0, 1);
  const record = {
    name: 'go-a',
    addr,
    port: 7946,
    meta,
    incarnation: 1,
    state: 0,
    versions: VERSIONS,
  };
  return { type: 'pushPull', join: true, records: [record], userState };
}

describe('zone metadata, G-60', () => {
  test.each(records<{ role: number; zone: string }>(/^node_meta\/encode/))(
    '$name',
    ({ input, hex }) => {
      const zoneRouting = { zone: input.zone, role: roleOf(input.role) };
      const check = (): void => checkGossipConfig({ ...gossipPresets.dskit, zoneRouting });
      if (hex === undefined) expect(check).toThrow('zoneRouting.zone has 18 bytes');
      else expect(toHex(encodeZoneMeta(zoneRouting))).toBe(hex);
    },
  );

  test.each(records<object, { role: number; zone_hex: string }>(/^node_meta\/decode/))(
    '$name',
    (record) => {
      const { zone, role } = decodeZoneMeta(fromHex(record.hex ?? ''));
      expect([toHex(encodeUtf8(zone)), role]).toEqual([
        record.expect.zone_hex,
        roleOf(record.expect.role),
      ]);
    },
  );

  test.each(records<{ meta_hex: string }>(/^node_meta\/(alive|push)/))(
    '$name',
    ({ name, input, hex }) => {
      const meta = input.meta_hex === '' ? undefined : fromHex(input.meta_hex);
      const bytes = name.includes('alive')
        ? encodeMessage(alive('a', 1, { node: 'go-a', addr: Uint8Array.of(127, 0, 0, 1), meta }))
        : encodeStreamMessage(stateOf(meta, new Uint8Array(0)), { compress: false });
      expect(toHex(bytes).slice(-(hex ?? '').length)).toBe(hex);
    },
  );

  test('comes before the metadata of the application, which has that much less room', () => {
    const delegate = {
      ...CHATTY,
      localMeta: (maxBytes: number) => new Uint8Array(maxBytes).fill(7),
    };
    const zoneRouting = { zone: 'a', role: 'bridge' } as const;
    const { meta } = new Harness({ config: { zoneRouting }, delegates: { delegate } }).core.self;
    expect(decodeZoneMeta(meta)).toEqual({ ...zoneRouting, rest: new Uint8Array(508).fill(7) });
  });
});

describe('compression, G-61 G-62', () => {
  type Algorithm = { readonly algorithm: 'lzw' | 'snappy' };

  test.each(
    records<
      Algorithm & { payload: { hex?: string; rule?: string } },
      { payload: { sha256: string }; frame: { bytes: number }; sent_compressed: boolean }
    >(/^compress\//),
  )('$name', ({ input: { algorithm, payload }, hex, expect: expected }) => {
    const plain = payload.rule === undefined ? fromHex(payload.hex ?? '') : dataOf(payload.rule);
    if (hex !== undefined) expect(sha256(decompress(fromHex(hex)))).toBe(expected.payload.sha256);
    const frame = compressIfShorter(plain, algorithm);
    expect(frame !== undefined).toBe(expected.sent_compressed);
    if (frame === undefined) return;
    expect(frame[7]).toBe(algorithm === 'lzw' ? 0 : 1);
    expect(frame.length).toBeLessThan(1.05 * expected.frame.bytes);
    expect(sha256(decompress(frame))).toBe(expected.payload.sha256);
  });

  test.each(records(/^decompress\//))('$name is refused', ({ hex }) => {
    const frame = hex === undefined ? wrap(lzwEncode(new Uint8Array(CAP_BYTES + 1))) : fromHex(hex);
    expect(() => decompress(frame)).toThrow(expect.objectContaining({ code: 'ML_WIRE' }));
  });

  test.each(records<Algorithm & { data: string }, { bytes: number }>(/^sent\//))(
    '$name',
    (record) => {
      const { algorithm, data } = record.input;
      const options = { label: '', compress: true, algorithm, crc: true };
      const bytes = record.name.includes('user_message')
        ? concatBytes(buildPackets([], options, [dataOf(data)]))
        : encodeStreamMessage(stateOf(fromHex('01020161'), dataOf(data)), {
            compress: true,
            algorithm,
          });
      if (record.hex === undefined) expect(bytes.length / record.expect.bytes).toBeCloseTo(1, 1);
      else expect(toHex(bytes)).toBe(record.hex);
    },
  );

  test('leaves a message plain that current members would refuse to decompress', () => {
    expect(compressIfShorter(new Uint8Array(CAP_BYTES), 'snappy')).toBeDefined();
    expect(compressIfShorter(new Uint8Array(CAP_BYTES + 1), 'snappy')).toBeUndefined();
  });

  test.each([
    [undefined, 1, '00'],
    [undefined, 2, '01'],
    ['lzw', 2, '00'],
  ] as const)(
    'with the setting %s, a member of lowest version %i gets algorithm %s',
    (compressionAlgorithm, pMin, code) => {
      const config = { gossipIntervalMs: 1, compression: true, compressionAlgorithm };
      const delegate = { ...CHATTY, broadcasts: () => [new Uint8Array(500)] };
      const harness = new Harness({ config, delegates: { delegate } });
      harness.receive(alive('b', 1, { versions: Uint8Array.of(pMin, 5, 2, 0, 0, 0) }));
      harness.advance(1);
      expect(toHex(harness.sent()[0]?.bytes ?? new Uint8Array(0))).toContain(
        `0982a4416c676f${code}`,
      );
    },
  );

  test.each([
    [1, '00'],
    [2, '01'],
  ])('broadcasts on a ping to a member of lowest version %i get algorithm %s', (pMin, code) => {
    const config = { gossipNodes: 0, probeIntervalMs: 1000, compression: true };
    const delegate = { ...CHATTY, broadcasts: () => [new Uint8Array(500)] };
    const harness = new Harness({ config, delegates: { delegate } });
    harness.receive(alive('b', 1, { versions: Uint8Array.of(pMin, 5, 2, 0, 0, 0) }));
    harness.advance(2000);
    expect(toHex(harness.sent()[0]?.bytes ?? new Uint8Array(0))).toContain(`0982a4416c676f${code}`);
  });

  test('uses the configured algorithm for gossip', () => {
    const config = {
      gossipIntervalMs: 1,
      compression: true,
      compressionAlgorithm: 'snappy',
    } as const;
    const delegate = { ...CHATTY, broadcasts: () => [new Uint8Array(500)] };
    const harness = new Harness({ config, delegates: { delegate } });
    harness.receive(alive('b'));
    harness.advance(1);
    expect(toHex(harness.sent()[0]?.bytes ?? new Uint8Array(0))).toContain('0982a4416c676f01');
  });
});

interface RecordedMember {
  readonly name: string;
  readonly zone: string;
  /** 0: no metadata. */
  readonly role: number;
  readonly state: MemberState;
}
type Layout = { readonly local: RecordedMember; readonly others: readonly RecordedMember[] };
type Shares = Readonly<Record<string, number>>;
type Draws = {
  readonly eligible: readonly string[];
  readonly share_any: Shares;
  readonly share_first: Shares;
};

const PAYLOAD = [Uint8Array.of(1)];
/** An application that always has something to gossip. */
const CHATTY: Delegate = {
  localMeta: () => new Uint8Array(0),
  onMessage: () => {},
  broadcasts: () => PAYLOAD,
  localState: () => new Uint8Array(0),
  mergeRemoteState: () => {},
};

/** A core that knows `others`, each at the port of its index plus 1. Their states last. */
function coreOf({ local, others }: Layout, config: Partial<GossipConfig>): Harness {
  const routingOf = ({ zone, role }: RecordedMember) =>
    role === 0 ? undefined : { zone, role: roleOf(role) };
  const lasting = { probeIntervalMs: 86_400_000, gossipToTheDeadMs: 86_400_000 };
  const harness = new Harness({
    name: local.name,
    config: { ...lasting, ...config, zoneRouting: routingOf(local) },
    delegates: { delegate: CHATTY },
  });
  others.forEach((member, index) => {
    const { name: node, state } = member;
    const routing = routingOf(member);
    const joins: Alive = alive('b', 1, {
      node,
      port: index + 1,
      meta: routing && encodeZoneMeta(routing),
    });
    harness.receive(joins);
    if (state === 'alive') return;
    const type = state === 'suspect' ? state : 'dead';
    harness.receive({ type, node, incarnation: 1, from: state === 'left' ? node : 'z' });
  });
  harness.effects();
  return harness;
}

/** The names of the targets of the next round, which takes a millisecond. */
function nextTargets(harness: Harness, { others }: Layout): readonly (string | undefined)[] {
  harness.advance(1);
  return harness
    .effects()
    .flatMap((effect) => (effect.type === 'packet' || effect.type === 'pushPull' ? effect.to : []))
    .map(({ port }) => others[port - 1]?.name);
}

describe('zone-aware routing, G-60', () => {
  const layouts = records<Layout, { given_up: boolean; gossip: Draws; push_pull: Draws }>(
    /^routing\//,
  );
  const ROUNDS = 1500;
  /** Sampling error, and 0.03 by which memberlist falls short in small pools. G-31 */
  const TOLERANCE = 0.065;

  test.each(layouts)('$name', ({ input, expect: expected }) => {
    for (const [draws, config] of [
      [expected.gossip, { gossipIntervalMs: 1 }],
      [expected.push_pull, { pushPullIntervalMs: 1 }],
    ] as const) {
      const harness = coreOf(input, config);
      const rounds = Array.from({ length: ROUNDS }, () => nextTargets(harness, input));
      expect(new Set(rounds.flat())).toEqual(new Set(draws.eligible));
      for (const name of draws.eligible) {
        const any = rounds.filter((targets) => targets.includes(name)).length / ROUNDS;
        const first = rounds.filter((targets) => targets[0] === name).length / ROUNDS;
        expect(Math.abs(any - (draws.share_any[name] ?? 0))).toBeLessThan(TOLERANCE);
        expect(Math.abs(first - (draws.share_first[name] ?? 0))).toBeLessThan(TOLERANCE);
      }
      const warnings = harness.log.lines.filter(({ message }) => message.includes('zone-aware'));
      expect(warnings).toHaveLength(expected.given_up && input.local.zone !== '' ? 1 : 0);
    }
  });

  test.each(layouts)('news for the neighbour follows $name too', ({ input, expect: expected }) => {
    const harness = coreOf(input, { gossipIntervalMs: 1 });
    for (let round = 0; round < 20; round += 1) {
      harness.run((core, now) => core.notifyBroadcasts(now));
      expect(expected.gossip.eligible).toEqual(
        expect.arrayContaining([...nextTargets(harness, input)]),
      );
    }
  });
});

test('every record is replayed', () => {
  expect([...unread]).toEqual([]);
});
