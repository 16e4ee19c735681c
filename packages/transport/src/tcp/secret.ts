/**
 * The entry of a list of secrets that stands for "no secret", while an open cluster moves to one. An open cluster's stored maps
 * are sealed with it, so it is part of their format.
 */
export const PLAINTEXT = 'plaintext';

/** 128 bits in hexadecimal. Any client gets the public key, and can test guesses offline. */
const MIN_LENGTH = 32;
const MAX_LENGTH = 1024;
const MIN_DISTINCT_CHARACTERS = 8;
const REPEATED_WORD = /^(.{1,15})\1+$/;
const MAX_ENTRIES = 8;
const ADVICE = 'generate one with `openssl rand -hex 32`';

/** The entries of the option `secret`. Commas and line breaks separate them too, for environment variables and files. */
export function secretEntries(secret: string | readonly string[]): readonly string[] {
  return [secret]
    .flat()
    .flatMap((text) => text.trim().split(/,\s*|\n\s*/))
    .map((entry) => entry.trim());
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
  if (entries.every((entry) => entry === PLAINTEXT)) return `secret holds no secret; ${ADVICE}`;
  for (const [at, entry] of entries.entries()) {
    const weakness = entry === PLAINTEXT ? undefined : weaknessOf(entry);
    if (weakness === undefined) continue;
    const which = entries.length === 1 ? 'secret' : `secret ${at + 1} of ${entries.length}`;
    return `${which} ${weakness}; ${ADVICE}`;
  }
  return undefined;
}

function weaknessOf(secret: string): string | undefined {
  if (secret === '') return 'is empty';
  if (secret.length < MIN_LENGTH) return `is shorter than ${MIN_LENGTH} characters`;
  if (secret.length > MAX_LENGTH) return `is longer than ${MAX_LENGTH} characters`;
  const isRepetitive = new Set(secret).size < MIN_DISTINCT_CHARACTERS || REPEATED_WORD.test(secret);
  return isRepetitive ? 'is repetitive and easy to guess' : undefined;
}
