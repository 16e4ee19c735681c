import realCrypto, { type KeyObject } from 'node:crypto';
import { promisify, types } from 'node:util';
import type { Random } from '@ml/runtime';
import { pooled } from './computation.ts';
import { type Callback, callbackOf, type Exports, type Host } from './host.ts';
import { bytesOfBigint, type KeyOptions, seedEcdh, seededPrime, seededPrivateKey } from './keys.ts';
import { baseModule } from './refusal.ts';
import {
  bytesOf,
  copyOf,
  digestOf,
  ecdsaSignature,
  pssSignature,
  rsaCiphertext,
} from './signatures.ts';
import { seededSubtle } from './web-crypto.ts';

type Either = (make: (...args: never[]) => unknown, afterMs?: number) => Callback;

/** Longer than any exponent needs to be, and shorter than any modulus. */
const DH_KEY_BYTES = 32;
const MIN_DH_BITS = 512;
const POOLED = ['pbkdf2', 'scrypt', 'hkdf', 'sign', 'verify', 'checkPrime', 'argon2'];

/** `node:crypto` with seeded random numbers and keys. */
export function cryptoModule(host: Host): Exports {
  const { owner, journal } = host;
  const random = owner.random.fork('crypto');
  const unseeded = (what: string): void => {
    const text = `${what} takes real random numbers from OpenSSL, so a run that uses the result does not repeat exactly`;
    journal.refuse(owner.name, text, { severity: 'warning' });
  };
  /** A function that returns its result, or passes it to a callback if there is one. */
  const either: Either =
    (make, afterMs = 0) =>
    (...args) => {
      const callback = callbackOf(args);
      if (callback === undefined) return Reflect.apply(make, null, args);
      const result = Reflect.apply(make, null, args.slice(0, -1));
      return owner.complete(afterMs, () => callback(null, result));
    };
  const numbers = randomNumbers(random, either, owner.unixMs);
  const { randomUUID, getRandomValues } = numbers;
  const webcrypto = { subtle: seededSubtle(owner, random, unseeded), randomUUID, getRandomValues };
  const inPool = pooled(
    owner,
    realCrypto,
    POOLED.filter((name) => name in realCrypto),
  );
  return {
    ...baseModule(host, 'crypto'),
    ...inPool,
    ...numbers,
    ...keyGenerators(random, either, unseeded),
    ...keyExchanges(random),
    ...randomisedOperations(random.fork('signatures'), Object(inPool['sign']), unseeded),
    ...webcrypto,
    webcrypto,
  };
}

function randomNumbers(random: Random, either: Either, unixMs: () => number) {
  const hex = (bytes: number): string => Buffer.from(random.bytes(bytes)).toString('hex');
  /** Inserts the version and the variant into 30 hexadecimal digits. */
  const uuid = (digits: string, version: number): string =>
    digits.replace(/(.{8})(.{4})(.{3})(.{3})/, `$1-$2-${version}$3-8$4-`);
  const fill = <View extends ArrayBufferView | ArrayBuffer>(
    view: View,
    offset = 0,
    size?: number,
  ): View => {
    const unit = Number(Reflect.get(view, 'BYTES_PER_ELEMENT') ?? 1);
    const length = size === undefined ? view.byteLength - offset * unit : size * unit;
    const { buffer = view, byteOffset = 0 } = Object(view);
    new Uint8Array(buffer, byteOffset + offset * unit, length).set(random.bytes(length));
    return view;
  };
  const randomBytes = either((size: number) => fill(Buffer.alloc(size)));
  return {
    ...{
      randomBytes,
      pseudoRandomBytes: randomBytes,
      randomFill: either(fill),
      randomFillSync: fill,
    },
    getRandomValues: (view: Uint8Array) => fill(view),
    randomUUID: (): string => uuid(hex(15), 4),
    randomUUIDv7: (): string =>
      uuid(Math.floor(unixMs()).toString(16).padStart(12, '0') + hex(9), 7),
    randomInt: either((first: number, second?: number) => {
      const [min, max] = second === undefined ? [0, first] : [first, second];
      return min + Math.floor(random.float() * (max - min));
    }),
  };
}

function keyGenerators(random: Random, either: Either, unseeded: (what: string) => void): Exports {
  const generateKeyPairSync = (type: string, options?: KeyOptions) => {
    const privateKey = seededPrivateKey(random, type, options);
    if (privateKey === undefined) {
      const pair = Reflect.apply(realCrypto.generateKeyPairSync, null, [type, options]);
      unseeded(`generating a key of type ${type}`);
      return pair;
    }
    const { publicKeyEncoding, privateKeyEncoding } = Object(options);
    const encoded = (key: KeyObject, encoding?: object): unknown =>
      encoding ? key.export(Object(encoding)) : key;
    if (privateKeyEncoding?.cipher !== undefined) unseeded('encrypting a private key');
    return {
      publicKey: encoded(realCrypto.createPublicKey(privateKey), publicKeyEncoding),
      privateKey: encoded(privateKey, privateKeyEncoding),
    };
  };
  const pairLater = either(generateKeyPairSync, 1);
  const generateKeyPair: Callback = (...args) =>
    pairLater(...args.slice(0, -1), (_: null, { publicKey, privateKey }: Exports) =>
      callbackOf(args)?.(null, publicKey, privateKey),
    );
  const generateKeySync = (...args: Parameters<typeof realCrypto.generateKeySync>): KeyObject =>
    realCrypto.createSecretKey(
      random.bytes(realCrypto.generateKeySync(...args).symmetricKeySize ?? 0),
    );
  const generatePrimeSync = (
    bits: number,
    options: realCrypto.GeneratePrimeOptions = {},
  ): unknown => {
    if (options.safe || options.add !== undefined || !Number.isInteger(bits) || bits < 8) {
      const prime = realCrypto.generatePrimeSync(bits, options);
      unseeded('generating such a prime');
      return prime;
    }
    const prime = seededPrime(random, bits);
    return options.bigint ? prime : new Uint8Array(bytesOfBigint(prime)).buffer;
  };
  return {
    ...{ generateKeyPairSync, generateKeySync, generatePrimeSync },
    generateKeyPair: Object.assign(generateKeyPair, { [promisify.custom]: promisify(pairLater) }),
    generateKey: either(generateKeySync, 1),
    generatePrime: either(generatePrimeSync, 1),
  };
}

function keyExchanges(random: Random): Exports {
  // These are functions, because Node's own work with and without `new`.
  function ECDH(curve: string): realCrypto.ECDH {
    const ecdh = realCrypto.createECDH(curve);
    const generateKeys = (...args: unknown[]): unknown => {
      seedEcdh(random, ecdh);
      return Reflect.apply(ecdh.getPublicKey, ecdh, args);
    };
    return Object.assign(ecdh, { generateKeys });
  }
  function DiffieHellman(prime: unknown, ...more: unknown[]): realCrypto.DiffieHellman {
    // OpenSSL refuses a smaller size itself.
    const isSize = typeof prime === 'number' && prime >= MIN_DH_BITS;
    const given = isSize ? bytesOfBigint(seededSafePrime(random, prime)) : prime;
    const exchange: realCrypto.DiffieHellman = Reflect.apply(realCrypto.createDiffieHellman, null, [
      given,
      ...more,
    ]);
    // generateKeys() keeps a private key that is set.
    exchange.setPrivateKey(random.bytes(DH_KEY_BYTES));
    return exchange;
  }
  function DiffieHellmanGroup(name: string): realCrypto.DiffieHellman {
    const group = realCrypto.getDiffieHellman(name);
    return DiffieHellman(group.getPrime(), group.getGenerator());
  }
  return {
    ECDH: Object.assign(ECDH, { convertKey: realCrypto.ECDH.convertKey }),
    ...{ DiffieHellman, DiffieHellmanGroup, createECDH: ECDH, createDiffieHellman: DiffieHellman },
    ...{ createDiffieHellmanGroup: DiffieHellmanGroup, getDiffieHellman: DiffieHellmanGroup },
  };
}

function seededSafePrime(random: Random, bits: number): bigint {
  for (;;) {
    const prime = 2n * seededPrime(random, bits - 1) + 1n;
    if (realCrypto.checkPrimeSync(prime)) return prime;
  }
}

/** Signing and encrypting, with seeded nonces and paddings. Rarer algorithms work with a warning. */
function randomisedOperations(
  random: Random,
  signInPool: Callback,
  unseeded: (what: string) => void,
): Exports {
  /** Undefined if the real signature has to do. */
  const signatureOf = (hash: string, data: readonly Buffer[], given: unknown) => {
    const { padding, saltLength, dsaEncoding } = Object(given);
    const key = keyOf(given, realCrypto.createPrivateKey);
    const type = `${key.asymmetricKeyType}`;
    const isPss = type === 'rsa' && padding === realCrypto.constants.RSA_PKCS1_PSS_PADDING;
    if (!isPss && ['rsa', 'ed25519', 'ed448'].includes(type)) return undefined;
    const signing = { key, hash, digest: digestOf(hash, ...data), saltLength, dsaEncoding };
    const signature = (isPss ? pssSignature : ecdsaSignature)(random, signing);
    if (signature === undefined)
      unseeded(`signing with a key of type ${key.asymmetricKeyDetails?.namedCurve ?? type}`);
    return signature;
  };
  function Sign(hash: string, options?: object): realCrypto.Sign {
    const signer = realCrypto.createSign(hash, options);
    const data: Buffer[] = [];
    const { update, sign } = signer;
    return Object.assign(signer, {
      update(chunk: unknown, encoding?: BufferEncoding) {
        Reflect.apply(update, signer, [chunk, encoding]);
        data.push(Buffer.from(bytesOf(chunk, encoding)));
        return signer;
      },
      sign(key: unknown, encoding?: BufferEncoding | 'buffer') {
        const real = Reflect.apply(sign, signer, [key, encoding]);
        const own = signatureOf(hash, data, key);
        return (encoding && encoding !== 'buffer' ? own?.toString(encoding) : own) ?? real;
      },
    });
  }
  return {
    ...{ Sign, createSign: Sign },
    sign(hash: string | null, data: Uint8Array, key: KeyObject, callback?: Callback) {
      const copy = copyOf(data);
      const result = (real: unknown): unknown =>
        signatureOf(hash ?? 'sha256', [bytesOf(copy)], key) ?? real;
      if (callback === undefined) return result(signInPool(hash, data, key));
      return signInPool(hash, data, key, (error: unknown, real: unknown) =>
        error ? callback(error) : callback(null, result(real)),
      );
    },
    publicEncrypt(...args: Parameters<typeof realCrypto.publicEncrypt>) {
      realCrypto.publicEncrypt(...args);
      const { padding, oaepHash, oaepLabel, encoding } = Object(args[0]);
      const key = keyOf(args[0], realCrypto.createPublicKey);
      const label = oaepLabel === undefined ? undefined : bytesOf(oaepLabel, encoding);
      const options = { key, padding, oaepHash, oaepLabel: label };
      return rsaCiphertext(random, options, bytesOf(args[1], encoding));
    },
  };
}

/** The key in any of the forms that Node's functions take. */
function keyOf(given: unknown, parse: (input: string) => KeyObject): KeyObject {
  const { key = given } = Object(given);
  if (types.isKeyObject(key)) return key;
  return types.isCryptoKey(key)
    ? realCrypto.KeyObject.from(key)
    : Reflect.apply(parse, null, [given]);
}
