import { createPrivateKey, createPublicKey, hkdfSync, sign, X509Certificate } from 'node:crypto';

const HKDF_INFO = 'ml cluster tls v1';
/** What precedes the 32 bytes of an Ed25519 private key in PKCS #8 (RFC 8410, section 7). */
const PKCS8_PREFIX = Buffer.from('302e020100300506032b657004220420', 'hex');

/** Tags of DER. The last three are specific to their place in a certificate (RFC 5280). */
const TAG = {
  integer: 0x02,
  bitString: 0x03,
  octetString: 0x04,
  oid: 0x06,
  utf8String: 0x0c,
  utcTime: 0x17,
  generalizedTime: 0x18,
  sequence: 0x30,
  set: 0x31,
  dnsName: 0x82,
  version: 0xa0,
  extensions: 0xa3,
} as const;

/** Object identifiers, encoded: 1.3.101.112, 2.5.4.3 and 2.5.29.17. */
const ED25519 = [0x2b, 0x65, 0x70];
const COMMON_NAME = [0x55, 0x04, 0x03];
const SUBJECT_ALT_NAME = [0x55, 0x1d, 0x11];
const VERSION_3 = [2];
const SERIAL_NUMBER = [1];

/** A private key and its self-signed certificate, as PEM. */
export interface Identity {
  readonly key: string;
  readonly cert: string;
}

/**
 * Derives the identity that all holders of a secret share. Peers compare certificates byte for byte, so the output must
 * never change. Ed25519 makes that possible: its signatures are deterministic.
 */
export function deriveIdentity(secret: string, serverName: string): Identity {
  const seed = Buffer.from(hkdfSync('sha256', secret, '', HKDF_INFO, 32));
  const pkcs8 = Buffer.concat([PKCS8_PREFIX, seed]);
  const key = createPrivateKey({ key: pkcs8, format: 'der', type: 'pkcs8' });
  const spki = createPublicKey(key).export({ format: 'der', type: 'spki' });
  const algorithm = sequence(der('oid', ED25519));
  // OpenSSL looks up a trusted certificate by its subject, so each secret needs its own subject.
  const commonName = der('utf8String', spki.subarray(-32).toString('hex'));
  const name = sequence(der('set', sequence(der('oid', COMMON_NAME), commonName)));
  // The validity runs from 1970 to 2200, so the certificate is valid even on a machine whose clock was never set.
  const validity = sequence(
    der('utcTime', '700101000000Z'),
    der('generalizedTime', '22000101000000Z'),
  );
  const altNames = der('octetString', sequence(der('dnsName', serverName)));
  const toBeSigned = sequence(
    der('version', der('integer', VERSION_3)),
    der('integer', SERIAL_NUMBER),
    algorithm,
    name,
    validity,
    name,
    spki,
    der('extensions', sequence(sequence(der('oid', SUBJECT_ALT_NAME), altNames))),
  );
  const signature = der('bitString', [0, ...sign(null, toBeSigned, key)]);
  return {
    key: key.export({ format: 'pem', type: 'pkcs8' }).toString(),
    cert: new X509Certificate(sequence(toBeSigned, algorithm, signature)).toString(),
  };
}

function sequence(...parts: readonly Buffer[]): Buffer {
  return der('sequence', Buffer.concat(parts));
}

/** One DER value, for contents below 64 KiB. */
function der(tag: keyof typeof TAG, content: Buffer | string | readonly number[]): Buffer {
  const bytes = Buffer.from(content);
  const { length } = bytes;
  const digits = length > 0xff ? [length >> 8, length & 0xff] : [length];
  const header = length < 0x80 ? digits : [0x80 | digits.length, ...digits];
  return Buffer.concat([Uint8Array.of(TAG[tag], ...header), bytes]);
}
