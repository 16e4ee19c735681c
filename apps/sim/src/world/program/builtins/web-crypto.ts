import realCrypto, { type webcrypto } from 'node:crypto';
import type { Random } from '@ml/runtime';
import type { SimProcess } from '../process.ts';
import { seededPrivateKey } from './keys.ts';

type Key = webcrypto.CryptoKey;

const RANDOMISED = /^(sign (ECDSA|RSA-PSS|ML-DSA.*)|(encrypt|wrapKey) RSA-OAEP|encapsulate.*)$/i;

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
      subtle.importKey(format, bytes, key.algorithm, key.extractable, key.usages);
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
        if (RANDOMISED.test(`${String(key)} ${name}`)) unseeded(`${String(key)}() with ${name}`);
        return owner.compute(member.apply(real, args));
      };
    },
  });
}
