import { parseSecret, weaknessOf } from './secret-text.ts';

/**
 * The entry that stands for "no secret". It is used alone in a cluster that is open on purpose, or in a list while an
 * open cluster moves to a secret. A cluster without a secret uses this word as the key for the maps that it stores, so
 * changing the word would make them unreadable.
 */
export const PLAINTEXT = 'plaintext';

const MAX_ENTRIES = 8;
const ADVICE = 'generate one with `openssl rand -hex 32`';

/** The entries of the option `secret`, without comments. Commas and line breaks separate them too, for environment variables and files. */
export function secretEntries(secret: string | readonly string[]): readonly string[] {
  return parseSecret(secret).entries;
}

/** Why the option `secret` is unusable, without quoting it. Undefined if it is usable. */
export function secretFault(secret: unknown): string | undefined {
  const given: readonly unknown[] = Array.isArray(secret) ? secret : [secret];
  if (!given.every((entry) => typeof entry === 'string')) {
    return `secret must be a string or a list of strings; ${ADVICE}`;
  }
  const entries = secretEntries(given);
  if (entries.length > MAX_ENTRIES) {
    return `secret has ${entries.length} entries; the limit is ${MAX_ENTRIES}`;
  }
  if (entries.length === 0 && given.length > 0) return `secret holds only a comment; ${ADVICE}`;
  if (entries.length === 0) return `secret holds no secret; ${ADVICE}`;
  for (const [at, entry] of entries.entries()) {
    const weakness = entry === PLAINTEXT ? undefined : weaknessOf(entry);
    if (weakness === undefined) continue;
    const which = entries.length === 1 ? 'secret' : `secret ${at + 1} of ${entries.length}`;
    return `${which} ${weakness}; ${ADVICE}`;
  }
  return undefined;
}

/**
 * The shortest entry that is hidden: the length of a 128-bit key in base64. Shorter entries, such as "plaintext", could
 * be ordinary words of a text.
 */
const MIN_HIDDEN_LENGTH = 22;

/**
 * The text with asterisks in place of each entry of `secret`, which need not have been validated. An entry is not
 * replaced where it is only a part of a longer host name, because the masked name would no longer resolve.
 */
export function hideSecret(text: string, secret: unknown): string {
  return secretEntries([secret].flat().filter((entry) => typeof entry === 'string'))
    .filter((entry) => entry.length >= MIN_HIDDEN_LENGTH)
    .map((entry) => new RegExp(`(?<![\\w.-])${entry.replace(/\W/g, '\\$&')}(?![\\w.-])`, 'g'))
    .reduce((rest, pattern) => rest.replace(pattern, '********'), text);
}
