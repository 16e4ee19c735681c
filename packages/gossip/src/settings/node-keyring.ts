import {
  type CipherGCMTypes,
  createCipheriv,
  createDecipheriv,
  createSecretKey,
  type KeyObject,
  randomFillSync,
} from 'node:crypto';
import { GossipConfigError } from '../errors.ts';
import type { Keyring } from '../wire/encryption.ts';
import { keyEntries, keysFault, PLAINTEXT } from './keys.ts';

const NONCE_BYTES = 12;
const TAG_BYTES = 16;
/** Random bytes are fetched for this many nonces at once. One call for random bytes costs as much as encrypting a packet. */
const POOLED_NONCES = 256;

interface Key {
  readonly algorithm: CipherGCMTypes;
  readonly secret: KeyObject;
}

/**
 * Creates a keyring of AES keys for `createMemberlist`. `keys` has the same format as the option `keys` of
 * `joinMemberlist`. Without keys, nothing is encrypted until `setKeys` is called, and the member starts only on loopback.
 * @throws {GossipConfigError}
 */
export function createKeyring(keys?: string | readonly string[]): Keyring {
  const keyring = new AesKeyring();
  if (keys !== undefined) keyring.set(keys);
  return keyring;
}

class AesKeyring implements Keyring {
  encrypts: boolean = false;
  hasKeys: boolean = false;
  acceptsPlaintext: boolean = true;
  isUnset: boolean = true;
  #keys: readonly Key[] = [];
  #nonces: Uint8Array = new Uint8Array(0);

  set(keys: string | readonly string[]): void {
    const fault = keysFault(keys);
    if (fault !== undefined) throw new GossipConfigError([fault]);
    const entries = keyEntries(keys);
    this.#keys = entries.filter((entry) => entry !== PLAINTEXT).map(keyOf);
    this.isUnset = false;
    this.encrypts = entries[0] !== PLAINTEXT;
    this.hasKeys = this.#keys.length > 0;
    this.acceptsPlaintext = entries.includes(PLAINTEXT);
  }

  seal(plain: Uint8Array, aad: Uint8Array): readonly Uint8Array[] {
    const [key] = this.#keys;
    if (key === undefined) throw new TypeError('there is no key to encrypt with');
    const nonce = this.#nextNonce();
    const cipher = createCipheriv(key.algorithm, key.secret, nonce);
    if (aad.length > 0) cipher.setAAD(aad);
    const ciphertext = cipher.update(plain);
    cipher.final();
    return [nonce, ciphertext, cipher.getAuthTag()];
  }

  open(sealed: Uint8Array, aad: Uint8Array): Uint8Array | undefined {
    const nonce = sealed.subarray(0, NONCE_BYTES);
    for (const { algorithm, secret } of this.#keys) {
      const decipher = createDecipheriv(algorithm, secret, nonce);
      if (aad.length > 0) decipher.setAAD(aad);
      decipher.setAuthTag(sealed.subarray(-TAG_BYTES));
      const plain = decipher.update(sealed.subarray(NONCE_BYTES, -TAG_BYTES));
      try {
        decipher.final();
      } catch {
        continue; // the tag does not match this key
      }
      // Returns a plain Uint8Array view, because slice() of a Buffer does not copy.
      return new Uint8Array(plain.buffer, plain.byteOffset, plain.byteLength);
    }
    return undefined;
  }

  #nextNonce(): Uint8Array {
    if (this.#nonces.length === 0) {
      this.#nonces = randomFillSync(new Uint8Array(POOLED_NONCES * NONCE_BYTES));
    }
    const nonce = this.#nonces.subarray(0, NONCE_BYTES);
    this.#nonces = this.#nonces.subarray(NONCE_BYTES);
    return nonce;
  }
}

function keyOf(base64: string): Key {
  const bytes = Buffer.from(base64, 'base64');
  // keysFault() has checked the length.
  const algorithm = `aes-${bytes.length * 8}-gcm` as CipherGCMTypes;
  return { algorithm, secret: createSecretKey(bytes) };
}
