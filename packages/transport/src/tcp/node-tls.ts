import { X509Certificate } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { isIP } from 'node:net';
import * as nodeTls from 'node:tls';
import { type Counter, noMetrics, type Registerer } from '@ml/metrics';
import { errorMessage, type Runtime, type Timer } from '@ml/runtime';
import { formatAddress } from '../address.ts';
import { TlsConfigError, TlsHandshakeError } from '../errors.ts';
import type { Address } from '../transport.ts';
import type { Security } from './node-security.ts';
import { certificatesOf, isVouchedFor } from './node-trust.ts';
import { readTlsPolicy, type TlsConfig, type TlsPolicy } from './tls.ts';
import { explainTlsFailure } from './tls-failure.ts';

/** Before we connect, the files are read again if they were last read longer ago than this. */
const MAX_AGE_MS = 1000;
/** How often the files are read again for listeners. */
const RELOAD_INTERVAL_MS = 10_000;
/** Where systems have their certificate authorities, in the order in which Go looks for them. */
const SYSTEM_BUNDLES = [
  '/etc/ssl/certs/ca-certificates.crt',
  '/etc/pki/tls/certs/ca-bundle.crt',
  '/etc/ssl/ca-bundle.pem',
  '/etc/pki/tls/cacert.pem',
  '/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem',
  '/etc/ssl/cert.pem',
];

/** What {@link NodeTls} needs. */
export interface NodeTlsOptions extends TlsConfig {
  readonly runtime: Runtime;
  readonly metrics?: Registerer | undefined;
  readonly requireClientCertificate: boolean;
  readonly tlsAllowedNames: readonly string[];
}

/** The contents of the files. */
interface Certificates {
  readonly cert: string;
  readonly key: string;
  /** Undefined if none are configured and none are found. The root CAs of Node.js are trusted then. */
  readonly ca: string | undefined;
}

/**
 * The certificate, its key and the trusted CAs, for listening and for connecting. Changed files are used without
 * a restart, and connections that the new CAs do not vouch for are closed. Unusable files are ignored. T-42
 */
export class NodeTls implements Security {
  readonly acceptsPlaintext: boolean = false;
  readonly #options: NodeTlsOptions;
  readonly #policy: TlsPolicy;
  readonly #servers = new Set<nodeTls.Server>();
  readonly #reloadErrors: Counter;
  readonly #end = new AbortController();
  readonly #timer: Timer;
  #certificates: Certificates;
  #context: nodeTls.SecureContext;
  #readAt: number;
  #failing = false;
  /** Open connections whose peer was verified. */
  readonly #verified = new Map<nodeTls.TLSSocket, Address>();
  /** The CAs in use. Undefined until the file has changed. */
  #changedAuthorities: readonly X509Certificate[] | undefined;

  /** @throws {TlsConfigError} if the settings or the files cannot be used. */
  constructor(options: NodeTlsOptions) {
    const { runtime, metrics = noMetrics } = options;
    this.#options = options;
    if (this.#asksClients && options.tlsCaPath === '') {
      throw new TlsConfigError(
        'client certificates are required but -memberlist.tls-ca-path is not set; without it, a certificate from any public CA would be accepted',
      );
    }
    this.#policy = readTlsPolicy(options);
    this.#warnOfMissingCiphers();
    this.#certificates = readFiles(options);
    this.#context = this.#createContext(this.#certificates);
    this.#readAt = runtime.clock.now();
    this.#reloadErrors = metrics.counter({
      name: 'ml_tcp_transport_tls_reload_errors_total',
      help: 'Failed reloads of changed TLS files. The old contents stay in use.',
    });
    metrics.gauge({
      name: 'ml_tcp_transport_tls_certificate_expiry_timestamp_seconds',
      aggregator: 'min',
      help: 'When the certificate in use expires, in Unix seconds.',
      collect: (gauge) => gauge.set(expiryUnixS(this.#certificates.cert)),
      signal: this.#end.signal,
    });
    this.#timer = runtime.timers.every(RELOAD_INTERVAL_MS, () => this.#reload());
  }

  createServer(): nodeTls.Server {
    const server = nodeTls.createServer({
      ...this.#contextOptions(this.#certificates),
      requestCert: this.#asksClients,
      rejectUnauthorized: this.#asksClients,
    });
    this.#servers.add(server);
    return server;
  }

  connectOptions(to: Address): nodeTls.ConnectionOptions {
    const { runtime, tlsServerName, tlsInsecureSkipVerify } = this.#options;
    if (runtime.clock.now() - this.#readAt >= MAX_AGE_MS) this.#reload();
    const name = tlsServerName === '' ? to.host : tlsServerName;
    return {
      host: to.host,
      port: to.port,
      secureContext: this.#context,
      minVersion: this.#policy.minVersion,
      rejectUnauthorized: this.#verifiesServers,
      // TLS does not allow an IP here. The certificate must contain it anyway.
      servername: isIP(name) === 0 ? name : '',
      checkServerIdentity: (_, cert) =>
        (tlsInsecureSkipVerify ? undefined : checkIdentity(name, cert)) ??
        this.#checkAllowedNames(new X509Certificate(cert.raw)),
    };
  }

  refusalOf(socket: nodeTls.TLSSocket): Error | undefined {
    return this.#checkAllowedNames(socket.getPeerX509Certificate());
  }

  supervise(socket: nodeTls.TLSSocket, remote: Address, role: 'client' | 'server'): void {
    if (!(role === 'server' ? this.#asksClients : this.#verifiesServers)) return;
    this.#verified.set(socket, remote);
    socket.once('close', () => this.#verified.delete(socket));
    // The handshake may have begun before the CAs changed.
    this.#endIfUntrusted(socket, remote);
  }

  explain(cause: Error, refusal?: unknown): TlsHandshakeError {
    return explainTlsFailure(cause, refusal);
  }

  [Symbol.dispose](): void {
    this.#timer[Symbol.dispose]();
    this.#end.abort();
    this.#servers.clear();
  }

  /** An error if the certificate contains none of `tlsAllowedNames`. T-48 */
  #checkAllowedNames(cert: X509Certificate | undefined): Error | undefined {
    const { tlsAllowedNames } = this.#options;
    if (tlsAllowedNames.length === 0) return undefined;
    const contains = (name: string): boolean =>
      (isIP(name) === 0 ? cert?.checkHost(name, { subject: 'never' }) : cert?.checkIP(name)) !==
      undefined;
    if (tlsAllowedNames.some(contains)) return undefined;
    return new TlsHandshakeError(
      `the certificate of the peer is for ${cert?.subjectAltName ?? 'no name'}, and none of that is in -cluster.tls-allowed-names`,
    );
  }

  #endIfUntrusted(socket: nodeTls.TLSSocket, remote: Address): void {
    const authorities = this.#changedAuthorities;
    if (authorities === undefined || socket.destroyed || isVouchedFor(socket, authorities)) return;
    this.#options.runtime.log.warn(
      { remote: formatAddress(remote) },
      'closed a connection: the CA that issued the certificate of the peer is no longer trusted',
    );
    socket.destroy();
  }

  /** Allowed names need a verified certificate, because anybody can put any name in a self-signed one. T-48 */
  get #verifiesServers(): boolean {
    const { tlsInsecureSkipVerify, tlsAllowedNames } = this.#options;
    return !tlsInsecureSkipVerify || tlsAllowedNames.length > 0;
  }

  /** Whether members that connect to us must show a certificate. */
  get #asksClients(): boolean {
    const { requireClientCertificate, tlsAllowedNames } = this.#options;
    return requireClientCertificate || tlsAllowedNames.length > 0;
  }

  #reload(): void {
    const { runtime, tlsCertPath } = this.#options;
    this.#readAt = runtime.clock.now();
    try {
      const read = readFiles(this.#options);
      const { cert, key, ca } = this.#certificates;
      this.#failing = false;
      if (read.cert === cert && read.key === key && read.ca === ca) return;
      const authorities = read.ca === ca ? this.#changedAuthorities : certificatesOf(read.ca ?? '');
      this.#context = this.#createContext(read);
      this.#changedAuthorities = authorities;
      this.#certificates = read;
      for (const server of this.#servers) server.setSecureContext(this.#contextOptions(read));
      runtime.log.info({ cert: tlsCertPath }, 'tls files changed and are in use');
      for (const [socket, remote] of this.#verified) this.#endIfUntrusted(socket, remote);
    } catch (err) {
      this.#reloadErrors.inc();
      if (!this.#failing) {
        runtime.log.warn({ err }, 'changed tls files are unusable, keeping the former');
      }
      this.#failing = true;
    }
  }

  #contextOptions({ cert, key, ca }: Certificates): nodeTls.SecureContextOptions {
    const { minVersion, ciphers } = this.#policy;
    return { cert, key, minVersion, ...(ca && { ca }), ...(ciphers && { ciphers }) };
  }

  #createContext(certificates: Certificates): nodeTls.SecureContext {
    try {
      return nodeTls.createSecureContext(this.#contextOptions(certificates));
    } catch (cause) {
      const { tlsCertPath, tlsKeyPath, tlsCaPath } = this.#options;
      const files = [tlsCertPath, tlsKeyPath, tlsCaPath].filter(Boolean).join(', ');
      throw new TlsConfigError(
        `the TLS files (${files}) and settings cannot be used together: ${errorMessage(cause)}`,
        { cause },
      );
    }
  }

  #warnOfMissingCiphers(): void {
    const known = new Set(nodeTls.getCiphers());
    const ciphers = this.#policy.requestedCiphers.filter((name) => !known.has(name.toLowerCase()));
    if (ciphers.length === 0) return;
    this.#options.runtime.log.warn({ ciphers }, 'tls cipher suites not available here');
  }
}

function readFiles({ tlsCertPath, tlsKeyPath, tlsCaPath }: TlsConfig): Certificates {
  return {
    ca:
      tlsCaPath === ''
        ? systemAuthorities()
        : readPem('-memberlist.tls-ca-path', tlsCaPath, 'certificate'),
    cert: readPem('-memberlist.tls-cert-path', tlsCertPath, 'certificate'),
    key: readPem('-memberlist.tls-key-path', tlsKeyPath, 'private key'),
  };
}

function readPem(setting: string, path: string, content: 'certificate' | 'private key'): string {
  let text: string;
  try {
    text = readFileSync(path, 'latin1');
  } catch (cause) {
    throw new TlsConfigError(`cannot read ${path} (${setting}): ${errorMessage(cause)}`, { cause });
  }
  // Keys have lines such as "BEGIN EC PRIVATE KEY".
  if (text.includes(`${content.toUpperCase()}-----`)) return text;
  throw new TlsConfigError(`${path} (${setting}) holds no PEM ${content}`);
}

let systemBundle: string | undefined;

function systemAuthorities(): string | undefined {
  const path = SYSTEM_BUNDLES.find((candidate) => existsSync(candidate));
  systemBundle ??= path === undefined ? undefined : readFileSync(path, 'latin1');
  return systemBundle;
}

/** Accepts subject alternative names only, never the common name, as Go does. */
function checkIdentity(name: string, cert: nodeTls.PeerCertificate): Error | undefined {
  const names = cert.subjectaltname;
  if (names === undefined || names === '') {
    return new TlsHandshakeError(
      'the certificate of the peer has no subject alternative name, and its common name does not count; issue it with the IPs or a name of the members',
    );
  }
  if (isIP(name) !== 0 && !names.includes('IP Address:')) {
    return new TlsHandshakeError(
      `the certificate of the peer is for ${names} and for no IP, but ${name} was dialled; set the TLS server name to one that the certificates contain`,
    );
  }
  // Node.js falls back to the common name if no alternative name is a DNS name.
  return nodeTls.checkServerIdentity(name, { ...cert, subject: { ...cert.subject, CN: '' } });
}

function expiryUnixS(pem: string): number {
  return Date.parse(new X509Certificate(pem).validTo) / 1000;
}
