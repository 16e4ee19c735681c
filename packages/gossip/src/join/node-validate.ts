import { redactSecrets } from '@ml/runtime';
import { hideSecret } from '@ml/transport/node';
import { syntaxFault } from './address.ts';

/**
 * Why the option `join` can never lead to a member, or undefined if it can. A name that does not resolve yet is valid.
 * The reason does not quote `secret`.
 */
export function joinFault(
  join: string | readonly string[] = [],
  secret?: unknown,
): string | undefined {
  const given: readonly unknown[] = [join].flat();
  const texts = given.filter((text) => typeof text === 'string');
  if (texts.length < given.length) return 'join needs strings such as "10.0.0.1:7946"';
  if (texts.some((text) => redactSecrets(text) !== text)) {
    return 'join holds a key or a password; give addresses such as "10.0.0.1:7946"';
  }
  return syntaxFault(texts.map((text) => hideSecret(text, secret)));
}
