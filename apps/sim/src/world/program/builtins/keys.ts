// Keys from seeded random numbers. OpenSSL's generator cannot be seeded, but it imports any key.
import realCrypto, { type KeyObject, type webcrypto } from 'node:crypto';
import type { Random } from '@ml/runtime';

/** The options of `generateKeyPair` that choose the key. */
export interface KeyOptions {
  readonly modulusLength?: number;
  readonly publicExponent?: number;
  readonly namedCurve?: string;
}

/** By type: the last number of its OID, and the length of a private key (RFC 8410). */
const EDWARDS: Readonly<Record<string, readonly [oid: number, bytes: number]>> = {
  x25519: [110, 32],
  x448: [111, 56],
  ed25519: [112, 32],
  ed448: [113, 57],
};
/** By the name in OpenSSL: the name in a JWK. */
const CURVES: Readonly<Record<string, string>> = {
  prime256v1: 'P-256',
  secp384r1: 'P-384',
  secp521r1: 'P-521',
  secp256k1: 'secp256k1',
};
const MIN_RSA_BITS = 512;

/** Undefined for a kind of key that this cannot make, and for wrong options. */
export function seededPrivateKey(
  random: Random,
  type: string,
  options: KeyOptions = {},
): KeyObject | undefined {
  const edwards = Object.hasOwn(EDWARDS, type) ? EDWARDS[type] : undefined;
  if (edwards !== undefined) {
    const [oid, bytes] = edwards;
    const head = [
      0x30,
      bytes + 14,
      2,
      1,
      0,
      0x30,
      5,
      6,
      3,
      0x2b,
      0x65,
      oid,
      4,
      bytes + 2,
      4,
      bytes,
    ];
    const key = Buffer.concat([Buffer.from(head), random.bytes(bytes)]);
    return realCrypto.createPrivateKey({ key, format: 'der', type: 'pkcs8' });
  }
  const key =
    type === 'rsa' ? rsaKey(random, options) : type === 'ec' ? ecKey(random, options) : undefined;
  return key && realCrypto.createPrivateKey({ key, format: 'jwk' });
}

/** Gives an ECDH object a private key. It is a byte shorter than a coordinate, and so below the order of the curve. */
export function seedEcdh(random: Random, ecdh: realCrypto.ECDH): void {
  const coordinateBytes =
    (realCrypto.ECDH.prototype.generateKeys.call(ecdh, 'hex').length / 2 - 1) / 2;
  ecdh.setPrivateKey(random.bytes(coordinateBytes - 1));
}

/** A prime whose two highest bits are set, so that the product of two has twice as many bits. */
export function seededPrime(random: Random, bits: number): bigint {
  const drawn = bigintOfBytes(random.bytes(Math.ceil(bits / 8)));
  let candidate = BigInt.asUintN(bits, drawn) | (3n << BigInt(bits - 2)) | 1n;
  while (!realCrypto.checkPrimeSync(candidate)) candidate += 2n;
  return candidate < 1n << BigInt(bits) ? candidate : seededPrime(random, bits);
}

export function bigintOfBytes(bytes: Uint8Array): bigint {
  return BigInt(`0x${Buffer.from(bytes).toString('hex')}`);
}

export function bytesOfBigint(value: bigint): Buffer {
  const hex = value.toString(16);
  return Buffer.from(hex.length % 2 === 0 ? hex : `0${hex}`, 'hex');
}

function ecKey(random: Random, { namedCurve }: KeyOptions): webcrypto.JsonWebKey | undefined {
  const [name, crv] = Object.entries(CURVES).find((names) => names.includes(`${namedCurve}`)) ?? [];
  if (name === undefined || crv === undefined) return undefined;
  const ecdh = realCrypto.createECDH(name);
  seedEcdh(random, ecdh);
  const point = ecdh.getPublicKey().subarray(1);
  const size = point.length / 2;
  const d = Buffer.concat([Buffer.alloc(size), ecdh.getPrivateKey()]).subarray(-size);
  const text = (bytes: Buffer): string => bytes.toString('base64url');
  return {
    kty: 'EC',
    crv,
    d: text(d),
    x: text(point.subarray(0, size)),
    y: text(point.subarray(size)),
  };
}

function rsaKey(random: Random, options: KeyOptions): webcrypto.JsonWebKey | undefined {
  const { modulusLength: bits = 0, publicExponent = 0x10001 } = options;
  if (!Number.isInteger(bits) || bits < MIN_RSA_BITS || publicExponent % 2 !== 1) return undefined;
  const e = BigInt(publicExponent);
  const [p, q] = [
    seededPrime(random, Math.ceil(bits / 2)),
    seededPrime(random, Math.floor(bits / 2)),
  ];
  const [d, qi] = [inverse(e, (p - 1n) * (q - 1n)), inverse(q, p)];
  if (d === undefined || qi === undefined) return rsaKey(random, options);
  const numbers = Object.entries({ n: p * q, e, d, p, q, dp: d % (p - 1n), dq: d % (q - 1n), qi });
  const fields = numbers.map(([name, value]) => [name, bytesOfBigint(value).toString('base64url')]);
  return { kty: 'RSA', ...Object.fromEntries(fields) };
}

/** The modular inverse, by the extended Euclidean algorithm; undefined if there is none. */
export function inverse(value: bigint, modulus: bigint): bigint | undefined {
  let [a, b, x, y] = [value % modulus, modulus, 1n, 0n];
  while (b !== 0n) [a, b, x, y] = [b, a % b, y, x - (a / b) * y];
  return a === 1n ? (x + modulus) % modulus : undefined;
}
