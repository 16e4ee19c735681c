import { errorCode } from '@ml/runtime/internal';
import { TlsHandshakeError } from '../errors.ts';

/** What to tell the operator about the ways in which a handshake fails. */
interface Advice {
  readonly untrusted: string;
  readonly anonymous: string;
  readonly plaintext: string;
  readonly cut: string;
  readonly refused: string;
}

const CERTIFICATE_ADVICE: Advice = {
  untrusted:
    'the certificate of the peer was not issued by a trusted CA; set the CA path to the file of the CA that issued the certificates of all members, and append intermediate CAs to their certificate files',
  anonymous: 'the peer presents no certificate; give it a certificate and its key',
  plaintext: 'the peer does not speak TLS; use TLS on all members or on none',
  cut: 'the peer aborted the TLS handshake: it timed out or stopped, has no TLS, or refused our certificate; if this repeats, read its log, and use TLS on all members or on none',
  refused: 'the peer does not accept our certificate; its log says why',
};

const SAME_SECRET = 'give all members the same secret, or a list of both while you rotate it';

/** For certificates that are derived from a secret, and that the operator never sees. */
export const SECRET_ADVICE: Advice = {
  untrusted: `the peer has another secret; ${SAME_SECRET}`,
  anonymous: `the peer has no secret; ${SAME_SECRET}`,
  plaintext:
    'the peer has no secret; give it the secret, or list "plaintext" as a secret while you move an open cluster to one',
  cut: 'the peer aborted the TLS handshake: it stopped, it timed out because an event loop was blocked, or it has another secret or none; if this repeats, compare the secrets of both members',
  refused: `the peer does not accept our secret; ${SAME_SECRET}`,
};

const NOT_TLS = 'ERR_SSL_WRONG_VERSION_NUMBER';

/** By the error codes of OpenSSL and Node.js. */
const KINDS: ReadonlyMap<string, keyof Advice> = new Map([
  ['UNABLE_TO_VERIFY_LEAF_SIGNATURE', 'untrusted'],
  ['UNABLE_TO_GET_ISSUER_CERT', 'untrusted'],
  ['UNABLE_TO_GET_ISSUER_CERT_LOCALLY', 'untrusted'],
  ['SELF_SIGNED_CERT_IN_CHAIN', 'untrusted'],
  ['DEPTH_ZERO_SELF_SIGNED_CERT', 'untrusted'],
  ['ERR_SSL_PEER_DID_NOT_RETURN_A_CERTIFICATE', 'anonymous'],
  [NOT_TLS, 'plaintext'],
  ['ECONNRESET', 'cut'],
  ['EPIPE', 'cut'],
]);

/** Faults that only issued certificates can have. */
const CERTIFICATE_FAULTS: ReadonlyMap<string, string> = new Map([
  ['CERT_HAS_EXPIRED', 'the certificate of the peer, or a CA above it, has expired; renew it'],
  [
    'CERT_NOT_YET_VALID',
    'the certificate of the peer is not valid yet; compare the clocks of both machines',
  ],
  [
    'INVALID_PURPOSE',
    'the key usage of the certificate of the peer, or of a CA above it, does not allow this use; issue certificates with digitalSignature, serverAuth and clientAuth, and CAs with CA:TRUE and keyCertSign',
  ],
  [
    'INVALID_CA',
    'an issuer of the certificate of the peer is not a CA; reissue it with CA:TRUE and keyCertSign',
  ],
  [
    'PATH_LENGTH_EXCEEDED',
    'the chain of the peer exceeds the path length of a CA; issue its certificate from a higher CA',
  ],
  [
    'CERT_SIGNATURE_FAILURE',
    'the certificate of the peer was not signed by the first trusted CA of that name; trust the right CA, and give CAs of one name key identifiers',
  ],
  // Node.js has no separate codes for these faults, and reports them all as UNSPECIFIED.
  [
    'UNSPECIFIED',
    'the chain of the peer violates a name constraint, or has a weak key, a weak signature or an unknown critical extension; reissue the certificate that `openssl verify -auth_level 2` names',
  ],
]);

/** What OpenSSL says if the peer refuses our certificate. */
const REFUSALS =
  /alert ((bad|unsupported) certificate|unknown ca|certificate (expired|unknown|revoked|required))/;

/**
 * The error of a failed handshake, with a message that says what to do about it. `refusal` is why we refused the
 * certificate of a client: an error code as a string, although Node.js declares it as an Error. T-47
 */
export function explainTlsFailure(
  cause: Error,
  refusal?: unknown,
  advice: Advice = CERTIFICATE_ADVICE,
): TlsHandshakeError {
  if (cause instanceof TlsHandshakeError) return cause;
  const reasonOf = (code = ''): string | undefined => {
    const kind = KINDS.get(code);
    return kind === undefined ? CERTIFICATE_FAULTS.get(code) : advice[kind];
  };
  if (typeof refusal === 'string') {
    const reason =
      reasonOf(refusal) ?? 'the certificate of the peer is invalid; check it with `openssl verify`';
    return new TlsHandshakeError(`${reason} (${refusal})`, { cause });
  }
  // Node.js appends advice to trust the system's CAs, which would admit strangers to a cluster.
  const detail =
    opensslReason(cause) ?? cause.message.replace(/;[^;]*--use-system-ca.*/s, '').trim();
  const reason = REFUSALS.test(detail) ? advice.refused : reasonOf(errorCode(cause));
  const message = reason === undefined ? detail : `${reason} (${detail})`;
  return new TlsHandshakeError(message, { cause });
}

/** The failure of a connection that does not start with a TLS handshake. */
export function plaintextError(): Error {
  return Object.assign(new TypeError('it connected in plaintext'), { code: NOT_TLS });
}

/**
 * The short `reason` of an OpenSSL error. The error's `message` is less readable, because it has memory addresses and
 * source lines.
 */
function opensslReason(error: Error): string | undefined {
  return 'reason' in error && 'library' in error && typeof error.reason === 'string'
    ? error.reason
    : undefined;
}
