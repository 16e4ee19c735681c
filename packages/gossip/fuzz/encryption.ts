import { assert, type Random } from '@ml/runtime';
import { WireError } from '@ml/wire';
import { concatBytes, sameBytes } from '@ml/wire/internal';
import { createKeyring } from '../src/settings/node-keyring.ts';
import {
  ENCRYPTION_OVERHEAD_BYTES,
  openPacket,
  sealPacket,
  sealStreamMessage,
} from '../src/wire/encryption.ts';
import { DEFAULT_WIRE_LIMITS, labelHeader, StreamDecoder } from '../src/wire/index.ts';
import { fromHex, vectors } from '../test/vectors/load.ts';
import { wireSeeds } from './seeds.ts';

/** The keys of the recorded messages. */
export const recordedKeys: readonly string[] = [16, 24, 32].map((bytes) =>
  btoa('0123456789abcdef'.repeat(2).slice(0, bytes)),
);

const recorded = vectors('encrypted/').map(({ hex }) => fromHex(hex));
const keyring = createKeyring(recordedKeys);
const check = { label: '', skipLabelCheck: true };
const limits = { ...DEFAULT_WIRE_LIMITS, maxStreamBytes: 1 << 20, maxRecords: 1000 };
/** Some hostile messages were encrypted with one of the keys too. */
const genuine = [
  ...recorded,
  ...vectors('hostile/')
    .filter(({ name }) => name.includes('-enc-'))
    .map(({ hex }) => fromHex(hex))
    .filter(({ length }) => length >= ENCRYPTION_OVERHEAD_BYTES),
];

/** Encrypted messages of real members, and as many plain ones. */
export const encryptedSeeds: readonly Uint8Array[] = wireSeeds.flatMap((plain, at) => [
  plain,
  recorded[at % recorded.length] ?? plain,
]);

/**
 * Takes the input as what an attacker sends, which must be refused unless it holds a recorded ciphertext, and as what a
 * member with the key encrypts, which must come out as it went in.
 */
export function fuzzEncryption(input: Uint8Array, random: Random): void {
  const tagOf = (bytes: Uint8Array): Buffer => Buffer.from(bytes.subarray(-16));
  const isReplay = genuine.some((bytes) => Buffer.from(input).includes(tagOf(bytes)));
  assert(isReplay || opened(input) === undefined, 'a forged packet is refused');
  assert(readStream(input, random) === 'failed' || isReplay, 'a forged stream is refused');

  const label = random.int(2) === 0 ? '' : 'prod';
  const header = labelHeader(label);
  const packet = concatBytes([header, input]);
  const sealed = sealPacket(packet, label, keyring);
  assert(sameBytes(opened(sealed) ?? Uint8Array.of(0, 0), packet), 'a packet is decrypted');
  // The version byte is the only one that is not authenticated.
  const at = header.length + 1 + random.int(sealed.length - header.length - 1);
  sealed[at] = (sealed[at] ?? 0) ^ (1 << random.int(8));
  assert(opened(sealed) === undefined, 'a changed packet is refused');
  readStream(concatBytes([header, sealStreamMessage(input, label, keyring)]), random);
}

function opened(packet: Uint8Array): Uint8Array | undefined {
  try {
    return openPacket(packet, check, keyring);
  } catch (error) {
    if (error instanceof WireError) return undefined;
    throw error;
  }
}

function readStream(bytes: Uint8Array, random: Random): string {
  const decoder = new StreamDecoder({ expectLabel: true, limits, keyring, ...check });
  const size = 1 + random.int(64);
  for (let at = 0; at < bytes.length; at += size) decoder.push(bytes.subarray(at, at + size));
  const { type } = decoder.end();
  assert(type !== 'more', 'there is a result when the stream has ended');
  return type;
}
