import realCrypto, { type webcrypto } from 'node:crypto';
import type { Random } from '@ml/runtime';
import type { SimProcess } from '../process.ts';
import { seededPrivateKey } from './keys.ts';
import {
  bytesOf,
  copyOf,
  digestOf,
  ecdsaSignature,
  pssSignature,
  rsaCiphertext,
} from './signatures.ts';

type Key = webcrypto.CryptoKey;

const UNSEEDED = /^(sign ML-DSA.*|wrapKey RSA-OAEP|encapsulate.*)$/i;
const SEEDED = /^(sign (ECDSA|RSA-PSS)|encrypt RSA-OAEP)$/i;

/** `crypto.subtle`, whose results arrive in virtual time, and whose keys come from the seed. */
export function seededSubtle(
  owner: SimProcess,
  random: Random,
  unseeded: (what: string) => void,
): webcrypto.SubtleCrypto {
  /** The real method checks the arguments, and decides the usages. Its keys are then replaced. */
  const generateKey = async (own: Random, args: unknown[]): Promise<unknown> => {
    const { subtle } = realCrypto;
    const made: Key | webcrypto.CryptoKeyPair = await Reflect.apply(
      subtle.generateKey,
      subtle,
      args,
    );
    const like = (key: Key, format: 'raw' | 'pkcs8' | 'spki', bytes: Uint8Array): Promise<Key> =>
      subtle.importKey(format, bytes.slice(), key.algorithm, key.extractable, key.usages);
    if (!('privateKey' in made))
      return await like(made, 'raw', own.bytes(Math.ceil(Object(made.algorithm).length / 8)));
    const {
      name,
      namedCurve,
      modulusLength,
      publicExponent = [0],
    } = Object(made.privateKey.algorithm);
    const type = /^RSA/.test(name) ? 'rsa' : namedCurve ? 'ec' : name.toLowerCase();
    const exponent = Number.parseInt(Buffer.from(publicExponent).toString('hex'), 16);
    const key = seededPrivateKey(own, type, {
      namedCurve,
      modulusLength,
      publicExponent: exponent,
    });
    if (key === undefined) {
      unseeded(`generating a key for ${name}`);
      return made;
    }
    const spki = realCrypto.createPublicKey(key).export({ type: 'spki', format: 'der' });
    return {
      publicKey: await like(made.publicKey, 'spki', spki),
      privateKey: await like(
        made.privateKey,
        'pkcs8',
        key.export({ type: 'pkcs8', format: 'der' }),
      ),
    };
  };
  let keys = 0;
  const nonces = random.fork('nonces');
  return new Proxy(realCrypto.subtle, {
    get: (real, key) => {
      const member = Reflect.get(real, key);
      if (typeof member !== 'function' || key === 'constructor') return member;
      return (...args: unknown[]) => {
        // Each key has its own numbers, because real work ends in any order.
        if (key === 'generateKey')
          return owner.compute(generateKey(random.fork(`key ${keys++}`), args));
        const algorithm = args[key === 'wrapKey' ? 3 : 0];
        const name = typeof algorithm === 'string' ? algorithm : Object(algorithm).name;
        const operation = `${String(key)} ${name}`;
        if (UNSEEDED.test(operation)) unseeded(`${String(key)}() with ${name}`);
        const work: Promise<unknown> = member.apply(real, args);
        if (!SEEDED.test(operation)) return owner.compute(work);
        const data = copyOf(args[2]);
        return owner.compute(work).then(() => seededResult(nonces, args, data));
      };
    },
  });
}

/** The result of `sign` or `encrypt`, for arguments that the real method has accepted. */
function seededResult(
  random: Random,
  [algorithm, given]: readonly unknown[],
  data: unknown,
): ArrayBuffer {
  const key = realCrypto.KeyObject.from(Object(given));
  const { name, hash: ofKey } = Object(given).algorithm;
  const { hash: ofCall, saltLength, label } = Object(algorithm);
  const hash = String(ofKey?.name ?? ofCall.name ?? ofCall).replace(/^SHA-/i, 'sha');
  const message = bytesOf(data);
  if (name === 'RSA-OAEP') {
    const options = { key, oaepHash: hash, oaepLabel: label && bytesOf(label) };
    return new Uint8Array(rsaCiphertext(random, options, message)).buffer;
  }
  const digest = digestOf(hash, message);
  const sign = name === 'ECDSA' ? ecdsaSignature : pssSignature;
  // Web Crypto has no curve that ecdsaSignature lacks.
  const signature = sign(random, {
    key,
    hash,
    digest,
    saltLength,
    dsaEncoding: 'ieee-p1363',
  }) as Buffer;
  return new Uint8Array(signature).buffer;
}
