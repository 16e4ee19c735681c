import { TlsConfigError } from '../errors.ts';

/** Settings of TLS between members. They apply only with `tlsEnabled`. */
export interface TlsConfig {
  /**
   * PEM file with our certificate, which is presented as a client and as a server. As -memberlist.tls-cert-path in dskit.
   */
  readonly tlsCertPath: string;
  /** PEM file with the private key of the certificate. As -memberlist.tls-key-path in dskit. */
  readonly tlsKeyPath: string;
  /**
   * PEM file with the certificate authorities to trust. Default: those of the system. As -memberlist.tls-ca-path in
   * dskit.
   */
  readonly tlsCaPath: string;
  /**
   * Name that the certificates of other members must contain. Default: the IP that is dialled. As
   * -memberlist.tls-server-name in dskit.
   */
  readonly tlsServerName: string;
  /**
   * Accept any certificate. With `tlsAllowedNames`, only the check against the dialled address is skipped. Default false.
   * As -memberlist.tls-insecure-skip-verify in dskit.
   */
  readonly tlsInsecureSkipVerify: boolean;
  /**
   * Cipher suites for TLS 1.2 and older, separated by commas, with the names that Go uses. As
   * -memberlist.tls-cipher-suites in dskit.
   */
  readonly tlsCipherSuites: string;
  /** `VersionTLS10` to `VersionTLS13`. Default: TLS 1.2. As -memberlist.tls-min-version in dskit. */
  readonly tlsMinVersion: string;
}

/** {@link TlsConfig} with our additions. T-43 T-48 */
export interface TlsSettings extends TlsConfig {
  readonly requireClientCertificate: boolean | undefined;
  readonly tlsAllowedNames: readonly string[];
}

/** The version and the ciphers as OpenSSL wants them. */
export interface TlsPolicy {
  readonly minVersion: TlsVersion;
  /** Undefined: the default of Node.js. */
  readonly ciphers: string | undefined;
  /** The ciphers that the settings name, without those of TLS 1.3. */
  readonly requestedCiphers: readonly string[];
}

type TlsVersion = 'TLSv1' | 'TLSv1.1' | 'TLSv1.2' | 'TLSv1.3';

const MIN_VERSIONS: ReadonlyMap<string, TlsVersion> = new Map([
  ['', 'TLSv1.2'],
  ['VersionTLS10', 'TLSv1'],
  ['VersionTLS11', 'TLSv1.1'],
  ['VersionTLS12', 'TLSv1.2'],
  ['VersionTLS13', 'TLSv1.3'],
]);

const TLS13_CIPHERS = [
  'TLS_AES_128_GCM_SHA256',
  'TLS_AES_256_GCM_SHA384',
  'TLS_CHACHA20_POLY1305_SHA256',
];

/** The names of cipher suites in Go, and in OpenSSL. T-41 */
const CIPHER_SUITES: ReadonlyMap<string, string> = new Map([
  ...TLS13_CIPHERS.map((name) => [name, name] as const),
  ['TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA', 'ECDHE-ECDSA-AES128-SHA'],
  ['TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA', 'ECDHE-RSA-AES128-SHA'],
  ['TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA', 'ECDHE-ECDSA-AES256-SHA'],
  ['TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA', 'ECDHE-RSA-AES256-SHA'],
  ['TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256', 'ECDHE-ECDSA-AES128-GCM-SHA256'],
  ['TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256', 'ECDHE-RSA-AES128-GCM-SHA256'],
  ['TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384', 'ECDHE-ECDSA-AES256-GCM-SHA384'],
  ['TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384', 'ECDHE-RSA-AES256-GCM-SHA384'],
  ['TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256', 'ECDHE-ECDSA-CHACHA20-POLY1305'],
  ['TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256', 'ECDHE-RSA-CHACHA20-POLY1305'],
  ['TLS_RSA_WITH_RC4_128_SHA', 'RC4-SHA'],
  ['TLS_RSA_WITH_3DES_EDE_CBC_SHA', 'DES-CBC3-SHA'],
  ['TLS_RSA_WITH_AES_128_CBC_SHA', 'AES128-SHA'],
  ['TLS_RSA_WITH_AES_256_CBC_SHA', 'AES256-SHA'],
  ['TLS_RSA_WITH_AES_128_CBC_SHA256', 'AES128-SHA256'],
  ['TLS_RSA_WITH_AES_128_GCM_SHA256', 'AES128-GCM-SHA256'],
  ['TLS_RSA_WITH_AES_256_GCM_SHA384', 'AES256-GCM-SHA384'],
  ['TLS_ECDHE_ECDSA_WITH_RC4_128_SHA', 'ECDHE-ECDSA-RC4-SHA'],
  ['TLS_ECDHE_RSA_WITH_RC4_128_SHA', 'ECDHE-RSA-RC4-SHA'],
  ['TLS_ECDHE_RSA_WITH_3DES_EDE_CBC_SHA', 'ECDHE-RSA-DES-CBC3-SHA'],
  ['TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA256', 'ECDHE-ECDSA-AES128-SHA256'],
  ['TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA256', 'ECDHE-RSA-AES128-SHA256'],
]);

/**
 * Reads the settings that do not name files. T-40
 *
 * @throws {TlsConfigError} if the certificate or its key is not set, or the version or a cipher suite is not known.
 */
export function readTlsPolicy(settings: TlsConfig): TlsPolicy {
  checkKeyPair(settings);
  if (typeof settings.tlsServerName !== 'string') {
    throw new TlsConfigError('the option tls.serverName is not a string; give one name');
  }
  const minVersion = MIN_VERSIONS.get(settings.tlsMinVersion);
  if (minVersion === undefined) {
    throw new TlsConfigError(
      `tls-min-version ${JSON.stringify(settings.tlsMinVersion)} is not known; use ${[...MIN_VERSIONS.keys()].filter(Boolean).join(', ')}, or leave it empty for TLS 1.2`,
    );
  }
  const named = settings.tlsCipherSuites
    .split(',')
    .map((name) => name.replaceAll(' ', ''))
    .filter((name) => name !== '');
  const mapped = named.map((name) => {
    const suite = CIPHER_SUITES.get(name);
    if (suite === undefined) {
      throw new TlsConfigError(
        `cipher suite ${JSON.stringify(name)} in tls-cipher-suites is not known; use the names of the IANA registry, as in TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256`,
      );
    }
    return suite;
  });
  const requestedCiphers = mapped.filter((suite) => !TLS13_CIPHERS.includes(suite));
  return { minVersion, ciphers: cipherList(requestedCiphers, named, minVersion), requestedCiphers };
}

/**
 * Whether the certificates of dialled members are verified. `tlsAllowedNames` needs a verified certificate, because
 * anybody can put any name in a self-signed one. T-48
 */
export function verifiesServers(settings: TlsSettings): boolean {
  return !settings.tlsInsecureSkipVerify || settings.tlsAllowedNames.length > 0;
}

/** Whether members that connect to us must show a certificate. */
export function verifiesClients(settings: TlsSettings): boolean {
  return settings.requireClientCertificate || settings.tlsAllowedNames.length > 0;
}

/**
 * Reads allowed names: a list, or a string with commas.
 * @throws {TlsConfigError} for an entry that is no string, since a list without it could admit everybody
 */
export function readAllowedNames(given: unknown): readonly string[] {
  const entries: readonly unknown[] = [given].flat();
  if (entries.every((entry) => typeof entry === 'string'))
    return entries.flatMap((entry) => entry.split(',')).map((name) => name.trim());
  throw new TlsConfigError(
    'the option tls.allowedNames holds something that is no name; give a list of strings',
  );
}

function checkKeyPair({ tlsCertPath, tlsKeyPath }: TlsConfig): void {
  if (tlsCertPath === '' && tlsKeyPath === '') {
    throw new TlsConfigError(
      'TLS is enabled but there is no certificate to listen with; set tls-cert-path and tls-key-path',
    );
  }
  if (tlsKeyPath === '')
    throw new TlsConfigError(
      'the option tls.certPath is set but the option tls.keyPath is not; set both',
    );
  if (tlsCertPath === '')
    throw new TlsConfigError(
      'the option tls.keyPath is set but the option tls.certPath is not; set both',
    );
}

/**
 * The cipher list for OpenSSL. The TLS 1.3 suites are always on, as in Go. For versions below 1.2, OpenSSL needs a
 * lower security level. T-46
 */
function cipherList(
  requested: readonly string[],
  named: readonly string[],
  minVersion: TlsVersion,
): string | undefined {
  const legacy = minVersion === 'TLSv1' || minVersion === 'TLSv1.1';
  if (named.length === 0) return legacy ? 'DEFAULT@SECLEVEL=0' : undefined;
  const list = [...TLS13_CIPHERS, ...requested].join(':');
  return legacy && requested.length > 0 ? `${list}:@SECLEVEL=0` : list;
}
