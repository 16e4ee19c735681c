// OpenSSL draws the nonce of ECDSA and the padding of RSA itself. These functions take them from the seed. Callers run the
// real operation first, because that checks the arguments.
import realCrypto, { type KeyObject } from 'node:crypto';
import { types } from 'node:util';
import type { Random } from '@ml/runtime';
import { bigintOfBytes, bytesOfBigint, inverse } from './keys.ts';

/** A digest to sign, with the options of `crypto.sign`. */
export interface Signing {
  readonly key: KeyObject;
  readonly hash: string;
  readonly digest: Buffer;
  readonly saltLength?: number | undefined;
  readonly dsaEncoding?: string | undefined;
}

/** The options of `crypto.publicEncrypt`. */
export interface Encryption {
  readonly key: KeyObject;
  readonly padding?: number | undefined;
  readonly oaepHash?: string | undefined;
  readonly oaepLabel?: Uint8Array | undefined;
}

const { RSA_NO_PADDING, RSA_PKCS1_PADDING, RSA_PSS_SALTLEN_DIGEST } = realCrypto.constants;
/** The order of each curve's base point (SEC 2). */
const ORDERS: Readonly<Record<string, bigint>> = {
  prime256v1: 0xffffffff00000000ffffffffffffffffbce6faada7179e84f3b9cac2fc632551n,
  secp256k1: 0xfffffffffffffffffffffffffffffffebaaedce6af48a03bbfd25e8cd0364141n,
  secp384r1: 2n ** 384n - 0x389cb27e0bc8d220a7e5f24db74f58851313e695333ad68dn,
  secp521r1: 2n ** 521n - 0x5ae79787c40d069948033feb708f65a2fc44a36477663b851449048e16ec79bf7n,
};

/** ECDSA (FIPS 186-5). Undefined for another curve or kind of key. */
export function ecdsaSignature(
  random: Random,
  { key, digest, dsaEncoding }: Signing,
): Buffer | undefined {
  const curve = key.asymmetricKeyDetails?.namedCurve ?? '';
  const order = ORDERS[curve];
  if (order === undefined) return undefined;
  const bits = order.toString(2).length;
  const size = Math.ceil(bits / 8);
  const secret = Buffer.from(key.export({ format: 'jwk' }).d ?? '', 'base64url');
  // A nonce that follows from the seed alone would reveal a real key to anybody who sees the signature in a report.
  const drawn = realCrypto.hkdfSync('sha256', secret, random.bytes(16), digest, size + 8);
  const nonce = (bigintOfBytes(new Uint8Array(drawn)) % (order - 1n)) + 1n;
  const point = realCrypto.createECDH(curve);
  point.setPrivateKey(bytesOfBigint(nonce));
  const r = bigintOfBytes(point.getPublicKey().subarray(1, 1 + size)) % order;
  const z = bigintOfBytes(digest) >> BigInt(Math.max(0, 8 * digest.length - bits));
  const s = ((inverse(nonce, order) ?? 0n) * (z + r * bigintOfBytes(secret))) % order;
  const numbers = [r, s].map(bytesOfBigint);
  if (dsaEncoding === 'ieee-p1363') return Buffer.concat(numbers.map((each) => padded(each, size)));
  const signed = numbers.map((each) => padded(each, each.length + (each.readUInt8() >> 7)));
  return der(0x30, Buffer.concat(signed.map((each) => der(2, each))));
}

/** RSASSA-PSS (RFC 8017, section 9.1.1). */
export function pssSignature(random: Random, { key, hash, digest, saltLength }: Signing): Buffer {
  const bits = modulusBits(key) - 1;
  const blockSize = Math.ceil(bits / 8) - digest.length - 1;
  const special = saltLength === RSA_PSS_SALTLEN_DIGEST ? digest.length : blockSize - 1;
  const salt = random.bytes(saltLength !== undefined && saltLength >= 0 ? saltLength : special);
  const seed = digestOf(hash, Buffer.alloc(8), digest, salt);
  const block = masked(padded(Buffer.from([1, ...salt]), blockSize), seed, hash);
  block.writeUInt8(block.readUInt8() & (0xff >> (-bits & 7)));
  const encoded = padded(Buffer.from([...block, ...seed, 0xbc]), Math.ceil((bits + 1) / 8));
  return realCrypto.privateEncrypt({ key, padding: RSA_NO_PADDING }, encoded);
}

/** RSAES-OAEP and RSAES-PKCS1-v1_5 (RFC 8017, section 7). */
export function rsaCiphertext(random: Random, options: Encryption, message: Uint8Array): Buffer {
  const { key, padding, oaepHash = 'sha1', oaepLabel = Buffer.alloc(0) } = options;
  const size = Math.ceil(modulusBits(key) / 8);
  const encrypted = (...parts: Uint8Array[]): Buffer =>
    realCrypto.publicEncrypt({ key, padding: RSA_NO_PADDING }, padded(Buffer.concat(parts), size));
  if (padding === RSA_NO_PADDING) return encrypted(message);
  if (padding === RSA_PKCS1_PADDING) {
    const filler = random.bytes(size - message.length - 3).map((byte) => byte || 1);
    return encrypted(Buffer.of(2), filler, Buffer.of(0), message);
  }
  const label = digestOf(oaepHash, oaepLabel);
  const seed = random.bytes(label.length);
  const text = padded(Buffer.from([1, ...message]), size - 2 * label.length - 1);
  const block = masked(Buffer.concat([label, text]), seed, oaepHash);
  return encrypted(masked(seed, block, oaepHash), block);
}

export function digestOf(hash: string, ...parts: readonly Uint8Array[]): Buffer {
  return realCrypto.createHash(hash).update(Buffer.concat(parts)).digest();
}

/** The bytes of a string, a buffer or a view. */
export function bytesOf(data: unknown, encoding?: BufferEncoding): Buffer {
  if (typeof data === 'string') return Buffer.from(data, encoding);
  const { buffer = data, byteOffset, byteLength } = Object(data);
  return Buffer.from(buffer, byteOffset, byteLength);
}

/** A program may reuse a buffer while an operation on it is pending. Any other value is returned as it is. */
export function copyOf(data: unknown): unknown {
  return ArrayBuffer.isView(data) || types.isAnyArrayBuffer(data)
    ? Buffer.from(bytesOf(data))
    : data;
}

function modulusBits(key: KeyObject): number {
  return key.asymmetricKeyDetails?.modulusLength ?? 0;
}

/** XOR with the mask generation function MGF1. */
function masked(bytes: Uint8Array, seed: Uint8Array, hash: string): Buffer {
  const mask: number[] = [];
  for (let counter = 0n; mask.length < bytes.length; counter++) {
    mask.push(...digestOf(hash, seed, padded(bytesOfBigint(counter), 4)));
  }
  return Buffer.from(bytes.map((byte, at) => byte ^ (mask[at] ?? 0)));
}

function padded(bytes: Buffer, size: number): Buffer {
  return Buffer.concat([Buffer.alloc(size - bytes.length), bytes]);
}

/** For contents of up to 255 bytes. */
function der(tag: number, contents: Buffer): Buffer {
  const { length } = contents;
  return Buffer.from([tag, ...(length < 128 ? [] : [0x81]), length, ...contents]);
}
