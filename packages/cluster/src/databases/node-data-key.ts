import { Buffer } from 'node:buffer';
import { createCipheriv, createDecipheriv, createHmac, randomBytes } from 'node:crypto';
import { BoundedMap } from '@ml/runtime/internal';

const CIPHER = 'aes-256-gcm';
const SALT_BYTES = 16;
const NONCE_BYTES = 12;
const TAG_BYTES = 16;
const HEAD_BYTES = SALT_BYTES + NONCE_BYTES;
const ID_LENGTH = 24;
const MAX_SUBKEYS = 1024;

/**
 * Seals the rows of one cluster with AES-256-GCM, and hides their keys behind an HMAC. Each process encrypts under a subkey
 * of its own and counts its nonces, so none repeats. The database holds a copy of the key for each secret, sealed with that
 * secret, so a rotation rewrites no row.
 */
export class DataKey {
  /** Identifies the key, and reveals nothing about it. */
  readonly id: string;
  readonly #bytes: Buffer;
  readonly #idKey: Buffer;
  /** The salt of this process, and its last nonce. */
  readonly #head = Buffer.concat([randomBytes(SALT_BYTES), Buffer.alloc(NONCE_BYTES)]);
  readonly #subkeys = new BoundedMap<string, Buffer>(MAX_SUBKEYS);
  #sealed = 0;

  constructor(bytes: Buffer = randomBytes(32)) {
    this.#bytes = bytes;
    this.#idKey = derive(bytes, 'ids');
    this.id = derive(bytes, 'name').toString('base64url').slice(0, ID_LENGTH);
  }

  /** Decrypts the data key from its sealed copies. Undefined if none of the secrets opens one. */
  static unwrap(copies: string, secrets: readonly string[]): DataKey | undefined {
    for (const copy of copies.split(',')) {
      for (const secret of secrets) {
        const hex = keyOfSecret(secret).open(copy);
        if (hex !== undefined) return new DataKey(Buffer.from(hex, 'hex'));
      }
    }
    return undefined;
  }

  wrap(secrets: readonly string[]): string {
    return secrets.map((secret) => keyOfSecret(secret).seal(this.#bytes.toString('hex'))).join(',');
  }

  /** A deterministic id that hides the text: its HMAC. */
  blind(text: string): string {
    return createHmac('sha256', this.#idKey).update(text).digest('base64url').slice(0, ID_LENGTH);
  }

  seal(text: string): string {
    const head = this.#head;
    this.#sealed += 1;
    head.writeUIntBE(this.#sealed, HEAD_BYTES - 6, 6);
    const cipher = createCipheriv(CIPHER, this.#subkey(head), head.subarray(SALT_BYTES));
    const parts = [head, cipher.update(text), cipher.final(), cipher.getAuthTag()];
    return Buffer.concat(parts).toString('base64');
  }

  /** Undefined if it is damaged, or was sealed with another key. */
  open(sealed: string): string | undefined {
    return this.openBytes(sealed)?.toString();
  }

  /** As {@link open}, in UTF-8. */
  openBytes(sealed: string): Buffer | undefined {
    const bytes = Buffer.from(sealed, 'base64');
    if (bytes.length < HEAD_BYTES + TAG_BYTES) return undefined;
    const nonce = bytes.subarray(SALT_BYTES, HEAD_BYTES);
    const decipher = createDecipheriv(CIPHER, this.#subkey(bytes), nonce);
    decipher.setAuthTag(bytes.subarray(-TAG_BYTES));
    const text = decipher.update(bytes.subarray(HEAD_BYTES, -TAG_BYTES));
    try {
      decipher.final();
    } catch (_notAuthentic) {
      return undefined;
    }
    return text;
  }

  #subkey(head: Buffer): Buffer {
    const salt = head.toString('hex', 0, SALT_BYTES);
    const known = this.#subkeys.get(salt);
    if (known !== undefined) return known;
    const subkey = derive(this.#bytes, `rows ${salt}`);
    this.#subkeys.set(salt, subkey);
    return subkey;
  }
}

function keyOfSecret(secret: string): DataKey {
  return new DataKey(derive(Buffer.from(secret), 'secret'));
}

function derive(key: Buffer, purpose: string): Buffer {
  return createHmac('sha256', key).update(`ml-maps 1 ${purpose}`).digest();
}
