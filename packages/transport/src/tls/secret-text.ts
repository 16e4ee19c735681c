/** What the option `secret` holds. */
export interface SecretText {
  readonly entries: readonly string[];
  /**
   * The comments in the option's text, split at commas like entries. They authenticate nobody. Release 0.1.0 mistook
   * them for entries and used them as keys to encrypt the maps that it stored, so they are kept to open those maps.
   */
  readonly comments: readonly string[];
}

/**
 * The shortest secret: 32 characters, which are 128 bits in hexadecimal. The member's key pair is derived from the
 * secret, and any client gets the public key in a handshake. An attacker could thus test guesses of a short secret
 * offline.
 */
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
 * Splits the option `secret` at commas and line breaks, and takes out the comments. A comment runs to the end of its
 * line.
 *
 * A comment begins with a marker such as `#` or `//`, but a generated password can begin with one too. So a marker that
 * is followed by a space always starts a comment. Without the space, the text is a comment only if it does not look
 * generated and is not the option's only entry.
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

/** A warning if a part of an entry looks like a comment, but is used as part of the secret. Undefined otherwise. */
export function ambiguityOf(entries: readonly string[]): string | undefined {
  // This is only a warning. Members of earlier releases include such a comment in the secret, so cutting it off would
  // give this member another secret, and split the cluster during an upgrade.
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
