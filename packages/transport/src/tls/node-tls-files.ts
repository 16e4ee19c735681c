import { createPrivateKey, type KeyObject, type X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { errorCode, looksLikePath } from '@ml/runtime/internal';
import { TlsConfigError } from '../errors.ts';
import { type Bundle, decodePem, parseBundle } from './node-pem.ts';
import { systemAuthorities } from './node-system-authorities.ts';
import { expiryUnixMs, isSignedBy } from './node-trust.ts';
import type { TlsConfig } from './tls.ts';

const SETTINGS = { cert: 'tlsCertPath', key: 'tlsKeyPath', ca: 'tlsCaPath' } as const;
const CONVERT = 'check the path, save it as UTF-8, and convert DER or PKCS #12 to PEM with openssl';

type TlsFile = keyof typeof SETTINGS;

/** The contents of the files. */
export type TlsTexts = Readonly<Record<TlsFile, string>>;

/** A certificate with its own key, and the trusted CAs. */
export interface Credentials {
  readonly texts: TlsTexts;
  readonly leaf: X509Certificate;
  readonly intermediates: readonly X509Certificate[];
  /** Empty if none are configured and the system has none. The CAs that are built into Node.js are trusted then. */
  readonly authorities: readonly X509Certificate[];
  /** Files of which a part was skipped. */
  readonly damaged: readonly TlsFile[];
  /** The PEM texts that are passed to OpenSSL. */
  readonly pem: TlsTexts;
}

/** @throws {TlsConfigError} */
export function readTlsFiles(config: TlsConfig): TlsTexts {
  return {
    ca: config.tlsCaPath === '' ? systemAuthorities() : read('ca', config),
    cert: read('cert', config),
    key: read('key', config),
  };
}

/** @throws {TlsConfigError} if no handshake could succeed with these files */
export function parseCredentials(texts: TlsTexts, config: TlsConfig): Credentials {
  const ca = parseBundle(texts.ca);
  const hasCaFile = config.tlsCaPath !== '';
  if (hasCaFile && ca.blocks.size === 0) throw noCertificate(ca, describeFile('ca', config));
  const cert = parseBundle(texts.cert);
  const [leaf, ...intermediates] = cert.blocks.keys();
  if (leaf === undefined) throw noCertificate(cert, describeFile('cert', config));
  const key = parseKey(texts.key, describeFile('key', config));
  // Checked here because OpenSSL compares the key with the certificate only if both have the same key type.
  if (!leaf.checkPrivateKey(key)) {
    const reason = intermediates.some((other) => other.checkPrivateKey(key))
      ? 'the key belongs to a later certificate of the file; put that one first'
      : 'key values mismatch; use the key that the certificate was issued for';
    throw new TlsConfigError(
      `${describeFile('cert', config)} and ${describeFile('key', config)} cannot be used together: ${reason}`,
    );
  }
  const damaged: TlsFile[] = [];
  if (cert.isDamaged) damaged.push('cert');
  if (ca.isDamaged && hasCaFile) damaged.push('ca');
  const pem = { cert: [...cert.blocks.values()].join(''), key: texts.key, ca: trustAnchors(ca) };
  return { texts, leaf, intermediates, authorities: [...ca.blocks.keys()], damaged, pem };
}

/** Names a file for an error message, as in `tls/ca.pem (the option tls.caPath)`. */
export function describeFile(file: TlsFile, config: TlsConfig): string {
  return `${config[SETTINGS[file]]} (the option tls.${file}Path)`;
}

function read(file: TlsFile, config: TlsConfig): string {
  const path = config[SETTINGS[file]];
  try {
    return decodePem(readFileSync(path));
  } catch (cause) {
    if (looksLikePath(String(path))) {
      throw new TlsConfigError(
        `cannot read ${describeFile(file, config)}: ${errorCode(cause)}; check the path and the permissions`,
        { cause },
      );
    }
    // The error includes neither the option's value nor the cause, which quotes the value: the value may be the private
    // key itself.
    throw new TlsConfigError(
      `cannot read the file of the option tls.${file}Path: ${errorCode(cause)}; give the path of a PEM file, not its contents`,
    );
  }
}

function noCertificate({ isDamaged }: Bundle, file: string): TlsConfigError {
  return new TlsConfigError(
    isDamaged
      ? `${file} is truncated or damaged; copy it again`
      : `${file} holds no PEM certificate; ${CONVERT}`,
  );
}

function parseKey(text: string, file: string): KeyObject {
  if (!text.includes('PRIVATE KEY-----')) {
    throw new TlsConfigError(`${file} holds no PEM private key; ${CONVERT}`);
  }
  try {
    return createPrivateKey(text);
  } catch (cause) {
    const reason = text.includes('ENCRYPTED')
      ? 'is encrypted; remove its passphrase with `openssl pkey`'
      : 'is truncated or damaged; copy it again';
    throw new TlsConfigError(`${file} ${reason}`, { cause });
  }
}

/**
 * The PEM text of the CAs to trust. An expired intermediate CA is left out if its issuer is in the bundle too. OpenSSL
 * would otherwise prefer that expired certificate to the renewed one that a peer sends, and fail the handshake.
 */
function trustAnchors({ blocks }: Bundle): string {
  const isObsolete = (cert: X509Certificate): boolean =>
    expiryUnixMs(cert) < Date.now() &&
    cert.issuer !== cert.subject &&
    [...blocks.keys()].some((root) => isSignedBy(cert, root));
  return [...blocks].flatMap(([cert, block]) => (isObsolete(cert) ? [] : [block])).join('');
}
