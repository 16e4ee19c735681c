import { expect, test } from 'vitest';
import {
  ALL_IDS,
  decodeDirectPair,
  decodeVectorMessage,
  encodeDirectPair,
  encodeVectorMessage,
  MAX_TIMESTAMP,
} from '../../src/sync/messages.ts';

const FIELDS = {
  key: 'k',
  from: 'a',
  periodMs: 2000,
  maxDelayMs: 2000,
  isAnswer: true,
  hasItems: true,
  range: ALL_IDS,
  wanted: [],
};
const TIMESTAMPS = [0, -5, 1_800_000_000, 1_800_000_001, 2 ** 40, MAX_TIMESTAMP];

test.each([200, 1350, 60_000])(
  'a vector with any timestamps is split into packets of %i bytes',
  (maxBytes) => {
    const heartbeats = Array.from({ length: 1000 }, (_, at) => ({
      id: at - 500,
      checksum: Math.imul(at, 0x9e3779b1),
      timestamp: TIMESTAMPS[at % 7] ?? at,
    }));
    const packets = encodeVectorMessage({ ...FIELDS, heartbeats }, maxBytes);
    expect(Math.max(...packets.map(({ length }) => length))).toBeLessThanOrEqual(maxBytes);
    const parts = packets.map(decodeVectorMessage);
    let next = ALL_IDS.first;
    for (const { range, heartbeats: decoded } of parts) {
      expect(range.first).toBe(next);
      expect(decoded.toSorted((a, b) => a.id - b.id)).toEqual(
        heartbeats.filter(({ id }) => id >= range.first && id <= range.last),
      );
      next = range.last + 1;
    }
    expect(next).toBe(ALL_IDS.last + 1);
  },
);

test('a vector keeps its released bytes, and a field of a later release is skipped', () => {
  const message = { ...FIELDS, wanted: [-1], heartbeats: [{ id: 1, checksum: -2, timestamp: 3 }] };
  const hex = 'ff0a0f0a016b10031a0800000001fffffffe12016118d00f20d00f3801400130ffffffff0f';
  expect(Buffer.from(encodeVectorMessage(message, 1400)[0]).toString('hex')).toBe(hex);
  expect(decodeVectorMessage(Buffer.from(`${hex}7801`, 'hex'))).toEqual(message);
});

test('a direct pair keeps its released bytes, and a field of a later release is skipped', () => {
  expect([...encodeDirectPair(Uint8Array.of(7))]).toEqual([0xff, 0x12, 1, 7]);
  expect([...decodeDirectPair(Uint8Array.of(0xff, 0x12, 1, 7, 0x78, 1))]).toEqual([7]);
});

test('a vector that ends within a heartbeat is refused', () => {
  expect(() => decodeVectorMessage(Buffer.from('ff0a031a0100', 'hex'))).toThrow(
    /within a heartbeat/,
  );
});
