import { type Network, OpenMemberError, type Transport } from '@ml/transport';
import type { Keyring } from '../wire/encryption.ts';

/** The entry of a list of keys that stands for "not encrypted": alone in a cluster that is open on purpose, or while a running cluster turns encryption on or off. */
export const PLAINTEXT = 'plaintext';

const KEY_BYTES: readonly number[] = [16, 24, 32];
/** Limits the work for a bad packet, which is tried with every key. */
const MAX_KEYS = 16;
const ADVICE = 'generate one with `openssl rand -base64 32`';

/** Which kind of memberlist cluster to join, and its encryption. */
export interface NetworkOptions {
  /**
   * `dskit`: TCP only, as Grafana's products. `hashicorp`: UDP and TCP on one port, as hashicorp/memberlist. All
   * members must use the same network. Default `dskit`.
   */
  readonly network?: Network | undefined;
  /**
   * Encrypts HashiCorp's network: AES keys of 16, 24 or 32 bytes in base64, as a list or with commas. The first is used
   * for sending, and all for receiving. `setKeys()` changes them while the member runs. As `Keyring` in memberlist.
   * Default: none. Without keys, the member starts only on loopback. The word `plaintext` accepts that anybody who
   * reaches the port can read and write.
   */
  readonly keys?: string | readonly string[] | undefined;
  /**
   * On dskit's network, keep a connection open to each member that runs this package. False opens one for each packet, as
   * dskit does, which costs more CPU time. Members may differ in this. Default true.
   */
  readonly persistentConnections?: boolean | undefined;
}

/**
 * The entries of the option `keys`. Commas and white space separate them too, for environment variables and files. Base64 has no
 * `#`, so that always starts a comment.
 */
export function keyEntries(keys: string | readonly string[]): readonly string[] {
  return [keys].flat().flatMap((text) => {
    const bare = text.replace(/,?[ \t]*#.*/g, '').trim();
    return bare === '' && text.includes('#') ? [] : bare.split(/\s*,\s*|\s+/);
  });
}

/** Why the option `keys` is unusable, without quoting a key. Undefined if it is usable. */
export function keysFault(keys: unknown): string | undefined {
  const given: readonly unknown[] = Array.isArray(keys) ? keys : [keys];
  if (!given.every((entry) => typeof entry === 'string')) {
    return `keys must be a list of base64 strings; ${ADVICE}`;
  }
  const entries = keyEntries(given);
  if (entries.length === 0) return `keys is empty; ${ADVICE}, or write '${PLAINTEXT}' for none`;
  if (entries.length > MAX_KEYS)
    return `keys has ${entries.length} entries; the limit is ${MAX_KEYS}`;
  for (const [at, entry] of entries.entries()) {
    const fault = entry === PLAINTEXT ? undefined : keyFault(entry);
    if (fault !== undefined) return `key ${at + 1} of ${entries.length} ${fault}; ${ADVICE}`;
  }
  return undefined;
}

function keyFault(key: string): string | undefined {
  if (key === '') return 'is empty';
  const digits = /^([\w+/-]+)={0,2}$/.exec(key)?.[1];
  if (digits === undefined || digits.length % 4 === 1) return 'is not base64';
  const bytes = Math.floor((digits.length * 3) / 4);
  return KEY_BYTES.includes(bytes) ? undefined : `has ${bytes} bytes, but AES needs 16, 24 or 32`;
}

/** Why `keys` is unusable on the chosen network. Undefined if it is usable or absent. */
export function networkKeysFault({ network, keys }: NetworkOptions): string | undefined {
  if (keys === undefined) return undefined;
  return network === 'hashicorp'
    ? keysFault(keys)
    : "keys needs network: 'hashicorp'; dskit's network is secured with secret or tls";
}

/**
 * The error for a member on HashiCorp's network that anybody could join. Undefined if the member has keys, or has opted
 * out with the word `plaintext`.
 */
export function openRefusal(
  { needsKeys }: Transport,
  keyring: Keyring | undefined,
): OpenMemberError | undefined {
  if (needsKeys !== true || (keyring !== undefined && keyring.isUnset !== true)) return undefined;
  return new OpenMemberError({
    laptop: "host: '127.0.0.1'",
    production: `keys: process.env.CLUSTER_KEYS, the secret of HashiCorp's network; ${ADVICE}`,
    grafana: `keys: '${PLAINTEXT}'. A member that you assemble takes keyring: createKeyring(keys)`,
  });
}
