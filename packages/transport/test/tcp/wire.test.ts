import { readFileSync } from 'node:fs';
import { md5 } from '@ml/wire/internal';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import * as z from 'zod';
import { formatAddress } from '../../src/address.ts';
import { decodePacket, encodePacket, STREAM_TYPE } from '../../src/tcp/wire.ts';

const vectorFile = z.object({
  vectors: z.array(
    z.object({
      name: z.string(),
      hex: z.string(),
      input: z.object({
        advertise_addr: z.string().optional(),
        advertise_port: z.number().optional(),
        payload_hex: z.string().optional(),
        md5_of_payload: z.string().optional(),
        written_after_dial_hex: z.string().optional(),
      }),
    }),
  ),
});
const { vectors } = vectorFile.parse(
  JSON.parse(readFileSync(new URL('../vectors/transport.json', import.meta.url), 'utf8')),
);
const packets = vectors.filter(({ input }) => input.payload_hex !== undefined);

const hex = (bytes: Uint8Array) => Buffer.from(bytes).toString('hex');
const unhex = (text: string) => Uint8Array.from(Buffer.from(text, 'hex'));

function encode(sender: string, payload: Uint8Array): Uint8Array {
  return encodePacket({ sender, payload, digest: md5(payload) });
}

// T-1
describe('the bytes of dskit', () => {
  test.each(packets)('$name is written and read as dskit does', ({ hex: bytes, input }) => {
    const { advertise_addr: host = '', advertise_port: port = 0, payload_hex = '' } = input;
    const sender = host === '' ? '' : formatAddress({ host, port });
    expect(hex(encode(sender, unhex(payload_hex)))).toBe(bytes);
    expect(decodePacket(unhex(bytes).subarray(1))).toEqual({
      sender,
      payload: unhex(payload_hex),
      digest: unhex(input.md5_of_payload ?? ''),
    });
  });

  test('a stream starts with its type and nothing else', () => {
    const vector = vectors.find(({ name }) => name === 'transport/stream_prefix');
    const expected = `${hex(Uint8Array.of(STREAM_TYPE))}${vector?.input.written_after_dial_hex}`;
    expect(vector?.hex).toBe(expected);
  });

  test('the vectors contain four packets', () => {
    expect(packets).toHaveLength(4);
  });
});

describe('the bytes of a packet', () => {
  test('can be read again', async () => {
    const senders = fc.string({ unit: fc.constantFrom(...'0123456789.:[]'), maxLength: 255 });
    await fc.assert(
      fc.property(senders, fc.uint8Array({ maxLength: 200 }), (sender, payload) => {
        const packet = decodePacket(encode(sender, payload).subarray(1));
        expect(packet).toEqual({ sender, payload, digest: md5(payload) });
      }),
    );
  });

  test.each([
    ['nothing', ''],
    ['a sender that is cut', '0531'],
    ['15 bytes after the sender', `0131${'00'.repeat(15)}`],
    ['no bytes after the sender', '0131'],
  ])('%s is not a packet', (_what, text) => {
    expect(decodePacket(unhex(text))).toBeUndefined();
  });

  test('have an empty payload if only the digest follows the sender', () => {
    expect(decodePacket(unhex(`00${'00'.repeat(16)}`))).toMatchObject({
      sender: '',
      payload: new Uint8Array(),
    });
  });

  test('never cause an error, whatever they are', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 300 }), (bytes) => {
        const packet = decodePacket(bytes);
        return packet === undefined || packet.digest.length === 16;
      }),
    );
  });

  test('cannot have a sender address of more than 255 characters', () => {
    expect(encode('x'.repeat(255), new Uint8Array())).toHaveLength(1 + 1 + 255 + 16);
    expect(() => encode('x'.repeat(256), new Uint8Array())).toThrow(RangeError);
  });
});
