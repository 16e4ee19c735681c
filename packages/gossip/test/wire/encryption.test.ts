import { describe, expect, test } from 'vitest';
import { createKeyring } from '../../src/settings/node-keyring.ts';
import { openPacket, sealPacket, sealStreamMessage } from '../../src/wire/encryption.ts';
import {
  decodePacket,
  encodeStreamMessage,
  labelHeader,
  StreamDecoder,
} from '../../src/wire/index.ts';
import { fromHex, toHex, vector, vectors } from '../vectors/load.ts';

const text = (bytes) => Buffer.from(bytes).toString();
const checkOf = ({ label }) => ({ label, skipLabelCheck: false });
const keyringOf = ({ keyText }) => createKeyring([btoa(keyText)]);
const OTHER_KEY = btoa('another key, 16B');

function read(bytes, check, keyring) {
  const decoder = new StreamDecoder({ expectLabel: true, keyring, ...check });
  for (const byte of bytes) decoder.push(Uint8Array.of(byte));
  return decoder.end();
}

// G-70 G-71
describe('what memberlist has encrypted', () => {
  test.each(vectors('encrypted/packet-aes'))('$name is decrypted', ({ input, hex }) => {
    const packet = openPacket(fromHex(hex), checkOf(input), keyringOf(input));
    expect(toHex(packet)).toBe(toHex(labelHeader(input.label)) + input.plaintextHex);
  });

  test.each(vectors('encrypted/stream-'))('$name is decrypted', ({ input, hex }) => {
    const { message } = read(fromHex(hex), checkOf(input), keyringOf(input));
    expect(text(message.payload)).toBe(input.message);
  });

  test.each(vectors('encrypted/packet-all-layers'))('$name is decoded', ({ input, hex }) => {
    const packet = openPacket(fromHex(hex), checkOf(input), keyringOf(input));
    const { messages } = decodePacket(packet, checkOf(input));
    expect(messages.map(({ payload }) => text(payload))).toEqual([input.message]);
  });

  test.each(vectors('encrypted/join-'))('$name is decoded', ({ input, hex }) => {
    const { message } = read(fromHex(hex), checkOf(input), keyringOf(input));
    expect(message).toMatchObject({ type: 'pushPull', join: true });
    expect(text(message.userState)).toBe(input.localState);
  });

  test('the label is authenticated', () => {
    const anyLabel = { label: '', skipLabelCheck: true };
    const packet = vector('encrypted/packet-aes256-label(prod)-proto2');
    const stream = vector('encrypted/stream-aes256-label(prod)-proto2');
    const keyring = keyringOf(packet.input);
    const relabelled = ({ hex }) => fromHex(hex.replace('70726f64', '74657374'));
    expect(read(fromHex(stream.hex), anyLabel, keyring).type).toBe('message');
    expect(read(relabelled(stream), anyLabel, keyring).error.reason).toBe('wrong_key');
    expect(() => openPacket(fromHex(packet.hex), anyLabel, keyring)).not.toThrow();
    expect(() => openPacket(relabelled(packet), anyLabel, keyring)).toThrow('no key decrypts it');
  });
});

describe('a keyring', () => {
  const key = btoa('0123456789abcdef');
  const check = checkOf({ label: '' });
  const packet = Uint8Array.of(8, 1, 2, 3);
  const message = encodeStreamMessage({ type: 'user', payload: packet }, { compress: false });

  test.each([
    [[key], [OTHER_KEY, key], 'message'],
    [[key], [OTHER_KEY], 'wrong_key'],
    [[key], ['plaintext'], 'encrypted'],
    [[key], ['plaintext', key], 'message'],
    [['plaintext', key], [key, 'plaintext'], 'message'],
    [['plaintext', key], [key], 'not_encrypted'],
  ])('from %j to %j gives %s', (from, to, outcome) => {
    const [sender, receiver] = [createKeyring(from), createKeyring(to)];
    const result = read(sealStreamMessage(message, '', sender), check, receiver);
    expect(result.error?.reason ?? result.type).toBe(outcome);
    const open = () => openPacket(sealPacket(packet, '', sender), check, receiver);
    if (outcome === 'message') expect(open()).toEqual(packet);
    else if (outcome !== 'encrypted') expect(open).toThrow('another key or none');
  });

  test('never repeats a nonce', () => {
    const keyring = createKeyring(key);
    const nonces = Array.from({ length: 1000 }, () => sealPacket(packet, '', keyring).slice(1, 13));
    expect(new Set(nonces.map(toHex)).size).toBe(1000);
  });

  test('seals no frame that its receiver would refuse', () => {
    const seal = (length) => sealStreamMessage(new Uint8Array(length), '', createKeyring(key));
    expect(seal(20 * 2 ** 20 - 29).length).toBe(20 * 2 ** 20 + 5);
    expect(() => seal(20 * 2 ** 20 - 28)).toThrow('the limit is 20971520');
  });

  test('refuses a frame of over 20 MiB from its header', () => {
    const { error } = read(Uint8Array.of(10, 1, 64, 0, 1), check, createKeyring(key));
    expect(error.reason).toBe('too_large');
  });

  test.each([
    [[], 'keys is empty'],
    ['', 'key 1 of 1 is empty'],
    [[undefined], 'a list of base64 strings'],
    [[Buffer.alloc(16)], 'a list of base64 strings'],
    [[key, 'c2hvcnQ='], 'key 2 of 2 has 5 bytes'],
    ['ab'.repeat(32), 'has 48 bytes'],
    ['not*base64', 'is not base64'],
  ])('refuses %j, and keeps its keys', (keys, fault) => {
    const keyring = createKeyring(`${key}\n`);
    expect(() => keyring.set(keys)).toThrow(fault);
    expect(openPacket(sealPacket(packet, '', keyring), check, createKeyring(key))).toEqual(packet);
  });
});
