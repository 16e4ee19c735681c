import { createSecureContext, createServer } from 'node:tls';
import { assert } from '@ml/runtime';
import { deriveIdentity } from './node-secret-certificate.ts';
import type { Security } from './node-security.ts';
import { PLAINTEXT } from './secret.ts';
import type { SecretText } from './secret-text.ts';
import { explainTlsFailure, SECRET_ADVICE } from './tls-failure.ts';

/** The name in every derived certificate. RFC 6761 reserves `.invalid`. */
export const SERVER_NAME = 'member.invalid';

/**
 * Mutual TLS 1.3 with certificates derived from shared secrets. A member presents the first entry and trusts all of them.
 * T-50
 */
export function secretTls({ entries }: SecretText): Security {
  const identities = entries
    .filter((entry) => entry !== PLAINTEXT)
    .map((secret) => deriveIdentity(secret, SERVER_NAME));
  const [own] = identities;
  assert(own !== undefined, 'there is a secret');
  const options = {
    ...own,
    ca: identities.map(({ cert }) => cert),
    minVersion: 'TLSv1.3',
  } as const;
  const client = {
    secureContext: createSecureContext(options),
    minVersion: options.minVersion,
    servername: SERVER_NAME,
    // Explicit, or NODE_TLS_REJECT_UNAUTHORIZED=0 would turn the check off.
    rejectUnauthorized: true,
  };
  return {
    acceptsPlaintext: entries.includes(PLAINTEXT),
    admitsStrangers: entries.includes(PLAINTEXT),
    createServer: () => createServer({ ...options, requestCert: true, rejectUnauthorized: true }),
    connectOptions: () => (entries[0] === PLAINTEXT ? undefined : client),
    refusalOf: () => undefined,
    supervisor: () => () => {},
    explain: (cause, refusal) => explainTlsFailure(cause, refusal, SECRET_ADVICE),
    [Symbol.dispose]: () => {},
  };
}
