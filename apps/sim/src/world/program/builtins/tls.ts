import { X509Certificate } from 'node:crypto';
import { EventEmitter } from 'node:events';
import realTls from 'node:tls';
import { isRecord } from '@ml/runtime/internal';
import { systemError } from '../node-realm.ts';
import { callbackOf, type Exports, type Host } from './host.ts';
import { makeServer, SERVER_METHODS } from './net.ts';
import { baseModule, refusal, refuse } from './refusal.ts';
import { addressOptions, type ConnectOptions, SimSocket } from './socket.ts';

type Pem = string | Buffer | readonly (string | Buffer)[];

/** The options of `node:tls` that have an effect here. */
interface TlsOptions extends ConnectOptions {
  readonly cert?: Pem;
  readonly ca?: Pem;
  readonly secureContext?: TlsOptions;
  readonly socket?: unknown;
  readonly servername?: string;
  readonly requestCert?: boolean;
  readonly rejectUnauthorized?: boolean;
  readonly checkServerIdentity?: typeof realTls.checkServerIdentity;
}

/** The start of a TLS handshake record, so that a peer without TLS can tell what it is talking to. */
const HELLO = '\x16\x03\x01\x02\x00\x01';
const ALERT = '\x15\x03\x03\x00\x02\x02';
const PEM_BLOCK = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;
const MAX_CACHED = 256;
const certificates = new Map<string, readonly X509Certificate[]>();
const verdicts = new Map<string, boolean>();

/**
 * `node:tls` without encryption. Both sides exchange their certificates in one round trip and check who issued them, so a
 * wrong secret or CA is refused. Expiry is not checked.
 */
export function tlsModule(host: Host): Exports {
  class Server extends EventEmitter {
    #options: TlsOptions;

    constructor(...args: unknown[]) {
      super();
      this.#options = isRecord(args[0]) ? args[0] : {};
      const { allowHalfOpen = false } = this.#options;
      makeServer(this, host, { allowHalfOpen, speaksHttp: false });
      this.on('connection', (socket: SimSocket) => accept(this, socket, this.#options));
      const onConnection = callbackOf(args);
      if (onConnection !== undefined) this.on('secureConnection', onConnection);
    }

    setSecureContext(options: TlsOptions): void {
      this.#options = { ...this.#options, ...options };
    }
  }
  // http2-wrapper, which got imports, creates one around a stream only to get at a class inside it.
  class TLSSocket extends SimSocket {
    readonly _handle = { _parentWrap: new SimSocket(host) };
    override _write = refuse(host, 'node:tls', 'TLS over an open socket');

    constructor() {
      super(host);
    }

    static override [Symbol.hasInstance](value: unknown): boolean {
      return value instanceof SimSocket && 'encrypted' in value;
    }
  }
  Object.assign(Server.prototype, SERVER_METHODS);
  return {
    ...baseModule(host, 'tls'),
    Server,
    TLSSocket,
    createServer: (...args: unknown[]) => new Server(...args),
    createSecureContext(options: realTls.SecureContextOptions = {}) {
      realTls.createSecureContext(options); // throws if the key does not fit
      return { cert: options.cert, ca: options.ca };
    },
    connect(...args: unknown[]) {
      const given: TlsOptions = { ...addressOptions(args), ...args.find(isRecord) };
      if (given.socket !== undefined) throw refusal(host, 'node:tls', 'TLS over an open socket');
      const socket = connect(new SimSocket(host, given), { ...given, ...given.secureContext });
      const callback = callbackOf(args);
      return callback === undefined ? socket : socket.once('secureConnect', callback);
    },
  };
}

function connect(socket: SimSocket, options: TlsOptions): SimSocket {
  const { rejectUnauthorized = true, checkServerIdentity = realTls.checkServerIdentity } = options;
  const onEnd = (): void => {
    const text = 'Client network socket disconnected before secure TLS connection was established';
    socket.destroy(systemError('ECONNRESET', text));
  };
  socket.cork();
  socket.once('connect', () => socket.sendHandshake(hello(options)));
  socket.once('end', onEnd);
  socket.onHandshake = (bytes) => {
    socket.off('end', onEnd);
    const name = options.servername || options.host || 'localhost';
    const { peer, error: untrusted } = examine(socket, bytes, options);
    const error = untrusted ?? (peer && checkServerIdentity(name, peer.toLegacyObject()));
    if (error !== undefined && (rejectUnauthorized || peer === undefined)) {
      socket.destroy(error);
      return;
    }
    socket.uncork();
    socket.emit('secureConnect');
  };
  return socket.connect(options);
}

function accept(server: EventEmitter, socket: SimSocket, options: TlsOptions): void {
  const { requestCert = false, rejectUnauthorized = true } = options;
  const onError = (error: Error): boolean => server.emit('tlsClientError', error, socket);
  const onEnd = (): unknown => socket.destroy(systemError('ECONNRESET', 'socket hang up'));
  socket.on('error', onError).once('end', onEnd);
  // One object is both the TLS socket and the TCP socket below it.
  Object.assign(socket, { _parent: socket });
  const onHello = (bytes: Buffer): void => {
    const { error, isTls } = examine(socket, bytes, options);
    socket.sendHandshake(isTls ? hello(options) : Buffer.from(ALERT, 'latin1'));
    if (!isTls || (error !== undefined && requestCert && rejectUnauthorized)) {
      socket.destroy(error);
      return;
    }
    socket.off('error', onError).off('end', onEnd);
    server.emit('secureConnection', socket);
  };
  // A server that has peeked at the first bytes has put them back.
  const peeked: Buffer | null = socket.read();
  if (peeked === null) socket.onHandshake = onHello;
  else onHello(peeked);
}

function hello({ cert = '' }: TlsOptions): Buffer {
  return Buffer.from(`${HELLO}${cert}`, 'latin1');
}

/** Reads the other side's hello, and gives the socket the properties of a `TLSSocket`. */
function examine(socket: SimSocket, bytes: Buffer, { ca = '' }: TlsOptions) {
  const text = bytes.toString('latin1');
  const isTls = text.startsWith(HELLO);
  const [peer] = isTls ? parsed(text) : [];
  let error: Error | undefined;
  if (!isTls) error = systemError('ERR_SSL_WRONG_VERSION_NUMBER', 'wrong version number');
  else if (peer === undefined) {
    const code = 'ERR_SSL_PEER_DID_NOT_RETURN_A_CERTIFICATE';
    error = systemError(code, 'peer did not return a certificate');
  } else if (!isTrusted(text, String(ca))) {
    error =
      peer.issuer === peer.subject
        ? systemError('DEPTH_ZERO_SELF_SIGNED_CERT', 'self-signed certificate')
        : systemError('UNABLE_TO_VERIFY_LEAF_SIGNATURE', 'unable to verify the first certificate');
  }
  Object.assign(socket, {
    encrypted: true,
    authorized: error === undefined,
    authorizationError: error && Reflect.get(error, 'code'),
    getProtocol: () => 'TLSv1.3',
    getPeerX509Certificate: () => peer,
    getPeerCertificate: () => peer?.toLegacyObject() ?? {},
  });
  return { peer, error, isTls };
}

/** Whether a chain leads from its first certificate to one of the CAs. */
function isTrusted(chain: string, authorities: string): boolean {
  return cached(verdicts, chain + authorities, () => {
    const links = parsed(chain);
    const signs = (issuer: X509Certificate | undefined, cert: X509Certificate): boolean =>
      issuer?.subject === cert.issuer && cert.verify(issuer.publicKey);
    for (const [at, cert] of links.entries()) {
      if (parsed(authorities).some((authority) => signs(authority, cert))) return true;
      if (!signs(links[at + 1], cert)) break;
    }
    return false;
  });
}

function parsed(pem: string): readonly X509Certificate[] {
  return cached(certificates, pem, () =>
    (pem.match(PEM_BLOCK) ?? []).map((block) => new X509Certificate(block)),
  );
}

function cached<T>(cache: Map<string, T>, key: string, make: () => T): T {
  const value = cache.get(key) ?? make();
  if (cache.size >= MAX_CACHED) cache.clear();
  cache.set(key, value);
  return value;
}
