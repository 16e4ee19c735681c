import { createCipheriv, createHash, type Hash } from 'node:crypto';

/** A running SHA-256. Synchronous, so its result is the same in every run. */
export class Sha256 {
  readonly #hash: Hash = createHash('sha256');

  update(bytes: Uint8Array): void {
    this.#hash.update(bytes);
  }

  /** 64 hexadecimal digits for what was added so far, followed by `tail`. Adding may continue, without that tail. */
  hex(tail: Uint8Array = new Uint8Array(0)): string {
    return this.#hash.copy().update(tail).digest('hex');
  }
}

const GMAC_KEY = new Uint8Array(16);
const GMAC_NONCE = new Uint8Array(12);

/**
 * A 128-bit checksum, many times as fast as SHA-256. The key is fixed, so it detects accidental differences, not
 * crafted ones.
 */
export function gmac(bytes: Uint8Array): Uint8Array {
  const cipher = createCipheriv('aes-128-gcm', GMAC_KEY, GMAC_NONCE).setAAD(bytes);
  cipher.final();
  return cipher.getAuthTag();
}
