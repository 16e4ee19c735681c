import type { X509Certificate } from 'node:crypto';
import { type Credentials, describeFile } from './node-tls-files.ts';
import { hasAnyIp, hasName } from './node-tls-names.ts';
import { certificationPath, expiryUnixMs } from './node-trust.ts';
import { type TlsSettings, verifiesClients, verifiesServers } from './tls.ts';

/** The object identifiers of extended key usages (RFC 5280). */
const USAGES = { serverAuth: '1.3.6.1.5.5.7.3.1', clientAuth: '1.3.6.1.5.5.7.3.2' } as const;

/** A reason why a peer with our own settings would refuse us. */
interface Fault {
  readonly type: 'untrusted' | 'expired' | 'notYetValid' | 'name' | keyof typeof USAGES;
  /** The cause, a semicolon, and the remedy. */
  readonly message: string;
}

/**
 * Lists what is wrong with `credentials`. Faults that the credentials `inUse` have too are left out: peers may have
 * other settings and accept those faults, and such faults must not block a renewal. T-42
 */
export function faultsOf(
  credentials: Credentials,
  settings: TlsSettings,
  inUse?: Credentials,
): readonly string[] {
  const known = inUse === undefined ? [] : refusals(inUse, settings).map(({ type }) => type);
  return [
    ...credentials.damaged
      .filter((file) => credentials.texts[file] !== inUse?.texts[file])
      .map((file) => `${describeFile(file, settings)} is truncated or damaged; copy it again`),
    ...refusals(credentials, settings)
      .filter(({ type }) => !known.includes(type))
      .map(({ message }) => message),
  ];
}

/**
 * Whether we can require client certificates, judged by our own credentials: true if a peer with the same kind of
 * certificate would pass that check when it dials us.
 */
export function canVerifyClients(credentials: Credentials, settings: TlsSettings): boolean {
  if (settings.tlsCaPath === '') return false;
  const faults = refusals(credentials, { ...settings, requireClientCertificate: true });
  // Client certificates cannot be required if ours lacks the usage `clientAuth`. Nor can they if our CA has not issued
  // it and `tlsInsecureSkipVerify` is set: such a cluster works only because nobody verifies certificates.
  return !faults.some(
    ({ type }) => type === 'clientAuth' || (type === 'untrusted' && settings.tlsInsecureSkipVerify),
  );
}

/**
 * When handshakes will begin to fail because a certificate expires. If the certificate has a certification path, only
 * the CAs on that path count.
 */
export function credentialsExpiryUnixMs(credentials: Credentials): number {
  const { leaf, intermediates, authorities } = credentials;
  const path = certificationPath(leaf, credentials);
  if (path !== undefined) return expiryUnixMs(...path);
  const lastCa = authorities.toSorted((a, b) => expiryUnixMs(a) - expiryUnixMs(b)).slice(-1);
  return expiryUnixMs(leaf, ...intermediates, ...lastCa);
}

function refusals(credentials: Credentials, settings: TlsSettings): readonly Fault[] {
  const usages: (keyof typeof USAGES)[] = [];
  if (verifiesServers(settings)) usages.push('serverAuth');
  if (verifiesClients(settings)) usages.push('clientAuth');
  if (usages.length === 0) return [];
  const { leaf, authorities } = credentials;
  const own = `the certificate in ${describeFile('cert', settings)}`;
  const path = certificationPath(leaf, credentials);
  const faults = (path ?? [leaf]).flatMap((cert) => [
    ...unfitness(cert, cert === leaf ? own : `the CA ${quoted(cert.subject)}`, usages),
  ]);
  if (path === undefined && authorities.length > 0) {
    const message = `${own} is from ${quoted(leaf.issuer)} and has no chain to a trusted CA; append its intermediate CAs to that file, or add its CA to the option tls.caPath`;
    faults.push({ type: 'untrusted', message });
  }
  const missing = missingName(leaf, settings);
  if (missing !== undefined) {
    const message = `${own} is for ${leaf.subjectAltName ?? 'no alternative name'} and lacks ${missing}; reissue it, or change that setting`;
    faults.push({ type: 'name', message });
  }
  return faults;
}

function* unfitness(
  cert: X509Certificate,
  name: string,
  usages: readonly (keyof typeof USAGES)[],
): Generator<Fault> {
  // OpenSSL reads the system's clock, not the runtime's.
  const now = Date.now();
  if (expiryUnixMs(cert) < now) {
    yield { type: 'expired', message: `${name} expired on ${cert.validTo}; renew it` };
  }
  if (Date.parse(cert.validFrom) > now) {
    const message = `${name} is not valid before ${cert.validFrom}; wait, or check the clock`;
    yield { type: 'notYetValid', message };
  }
  // Node.js lists the identifiers of the extended key usages here, and Deno the names of the basic ones.
  const extended = cert.keyUsage?.filter((usage) => /^\d/.test(usage)) ?? [];
  for (const type of usages) {
    if (extended.length === 0 || extended.includes(USAGES[type])) continue;
    const message = `${name} lacks the extended key usage ${type}; reissue it with serverAuth and clientAuth`;
    yield { type, message };
  }
}

function missingName(leaf: X509Certificate, settings: TlsSettings): string | undefined {
  const { tlsAllowedNames, tlsServerName, tlsInsecureSkipVerify } = settings;
  if (tlsAllowedNames.length > 0 && !tlsAllowedNames.some((name) => hasName(leaf, name))) {
    return 'a name of the option tls.allowedNames';
  }
  if (tlsInsecureSkipVerify) return undefined;
  if (tlsServerName === '') {
    return hasAnyIp(leaf) ? undefined : 'an IP, which it needs without the option tls.serverName';
  }
  return hasName(leaf, tlsServerName) ? undefined : 'the name of the option tls.serverName';
}

/** A distinguished name on one line. Node.js gives undefined for an empty one. */
function quoted(name = ''): string {
  return JSON.stringify(name.replaceAll('\n', ', '));
}
