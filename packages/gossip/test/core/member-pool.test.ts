import { describe, expect, test } from 'vitest';
import { MemberPool } from '../../src/core/member-pool.ts';
import {
  buildPackets,
  DEFAULT_WIRE_LIMITS,
  decodePacket,
  encodeMessage,
} from '../../src/wire/index.ts';

const SUSPECT = encodeMessage({ type: 'suspect', node: 'a-long-name', from: 'b', incarnation: 1 });
const PAYLOADS = [1, 2, 3].map((byte) => new Uint8Array(1000).fill(byte));
const SENDER = { label: 'shop', compress: false, crc: true };
const limited = (limits) => ({ limits: { ...DEFAULT_WIRE_LIMITS, ...limits } });

describe('a stand-in for a long packet', () => {
  const pool = new MemberPool({ skipsFraming: true });
  const build = (standIn, payloads = PAYLOADS) =>
    buildPackets([SUSPECT], { ...SENDER, standIn }, payloads)[0];
  const [real, standIn] = [build(undefined), build(pool.standIn)];

  test('has its length, and no content', () => {
    expect(standIn).toEqual(new Uint8Array(real.length));
  });

  test.each([
    ['the same label', {}, 4],
    ['another label', { label: 'mail' }, 0],
    ['no label', { label: '' }, 0],
    ['no check of labels', { skipLabelCheck: true }, 4],
    [
      'the limits of an address that has used up its CPU time',
      limited({ maxPacketBytes: 65_536 }),
      4,
    ],
    ['a limit on names', limited({ maxNameBytes: 5 }), 3],
    ['a limit on parts', limited({ maxPacketParts: 2 }), 2],
    ['a limit on nesting', limited({ maxPacketDepth: 0 }), 0],
  ])('gives a receiver with %s what the packet would', (_, own, count) => {
    const options = { label: 'shop', skipLabelCheck: false, ...own };
    const { messages, faults } = decodePacket(real, options);
    expect(messages).toHaveLength(count);
    expect(pool.decodePacket(standIn, options)).toEqual({ messages, faults });
  });

  test('has a digest that depends on each message', () => {
    const other = build(pool.standIn, PAYLOADS.with(2, new Uint8Array(1000)));
    expect(pool.digestOf(build(pool.standIn))).toEqual(pool.digestOf(standIn));
    expect(pool.digestOf(other)).not.toEqual(pool.digestOf(standIn));
  });
});
