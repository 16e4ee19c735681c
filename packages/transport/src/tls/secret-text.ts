/** What the option `secret` holds. */
export interface SecretText {
  readonly entries: readonly string[];
  /**
   * The parts of comments that release 0.1.0 took for entries. They authenticate nobody. They are kept because that
   * release used them as keys to seal the maps that it stored.
   */
  readonly comments: readonly string[];
}

/** 128 bits in hexadecimal. A shorter secret is unsafe: any client gets the public key, and can test guesses offline. */
const MIN_LENGTH = 32;
const MAX_LENGTH = 1024;
const MIN_DISTINCT_CHARACTERS = 8;
const REPEATED_WORD = /^(.{1,15})\1+$/;

const MARKER = /^(?:#+|\/\/+|;+|--+|\/\*+|<!--)/;
/** A comment after an entry on the same line. */
const TRAILING_COMMENT = /\s(?:#+|\/\/+)\s/;
const WORD = /^(?:[A-Z]?[a-z]+|[A-Z]+|\d+)$/;
const MIN_WORDS = 3;

/**
 * Splits the option `secret` at commas and line breaks, and takes out the comments. A comment runs to the end of its line.
 *
 * Generated passwords can begin with a comment marker too. So unless a space follows the marker, an entry is a comment only if
 * it does not look generated and there is another entry to use.
 */
export function parseSecret(secret: string | readonly string[]): SecretText {
  const lines = [secret].flat().flatMap((text) => text.trim().split(/,?\s*\n\s*/));
  const parts = lines.map((line) => line.split(',').map((part) => part.trim()));
  const isAlone = parts.flat().length === 1;
  const entries: string[] = [];
  const comments: string[] = [];
  for (const line of parts) {
    let isInComment = false;
    for (const part of line) {
      isInComment ||= isComment(part, isAlone);
      (isInComment ? comments : entries).push(part);
      isInComment ||= TRAILING_COMMENT.test(part);
    }
  }
  return { entries, comments: comments.filter((part) => part.length >= MIN_LENGTH) };
}

/** Why an entry is too easy to guess. Undefined if it is not. A comment after it adds no strength. */
export function weaknessOf(entry: string): string | undefined {
  const [secret = ''] = entry.split(TRAILING_COMMENT).map((part) => part.trim());
  if (secret === '') return 'is empty';
  if (secret.length < MIN_LENGTH) {
    return `is shorter than ${MIN_LENGTH} characters${secret === entry ? '' : ' without its comment'}`;
  }
  if (entry.length > MAX_LENGTH) return `is longer than ${MAX_LENGTH} characters`;
  const isRepetitive = new Set(secret).size < MIN_DISTINCT_CHARACTERS || REPEATED_WORD.test(secret);
  return isRepetitive ? 'is repetitive and easy to guess' : undefined;
}

/** A warning if the author of an entry may have meant a comment by some of it. */
export function ambiguityOf(entries: readonly string[]): string | undefined {
  // Only a warning: cutting such a comment off would change the secret, and split a cluster in the middle of an
  // upgrade.
  if (entries.some((entry) => TRAILING_COMMENT.test(entry))) {
    return 'a comment on the line of a secret is part of that secret: rotate to one that has its line to itself';
  }
  // A line of several words may be a passphrase, so it stays in use as a secret.
  if (entries.length > 1 && entries.some((entry) => entry.split(/\s+/).length >= MIN_WORDS)) {
    return 'a line of several words is in use as a secret: if it is a comment, begin it with "# "';
  }
  const isDoubtful = (entry: string): boolean =>
    entry.startsWith('#') && (entries.length > 1 || !looksGenerated(entry));
  return entries.some(isDoubtful)
    ? 'an entry that begins with "#" is in use as a secret: if it is a comment, put a space after the "#"'
    : undefined;
}

function isComment(part: string, isAlone: boolean): boolean {
  if (!MARKER.test(part)) return false;
  if (/^(?:\s|$)/.test(part.replace(MARKER, ''))) return true;
  return !isAlone && !looksGenerated(part);
}

function looksGenerated(part: string): boolean {
  const [secret = ''] = part.split(TRAILING_COMMENT).map((text) => text.trim());
  const words = secret.split(/[^A-Za-z\d]+/).filter((word) => word !== '');
  const isProse = words.length >= MIN_WORDS && words.every((word) => WORD.test(word));
  return /^[!-~]+$/.test(secret) && !isProse && weaknessOf(part) === undefined;
}
