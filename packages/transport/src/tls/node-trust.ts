// OpenSSL verifies handshakes. The functions in this file check only the signatures along a certificate chain. They are
// used where there is no handshake: for our own files, and for connections that are already established.
import { X509Certificate } from 'node:crypto';
import type { DetailedPeerCertificate, TLSSocket } from 'node:tls';

const MAX_CHAIN_LENGTH = 10;

/** From a certificate up to a trusted one, each signed by the next. */
type Path = readonly X509Certificate[];

interface Issuers {
  readonly intermediates: readonly X509Certificate[];
  readonly authorities: readonly X509Certificate[];
}

/** The certification path that expires last. Undefined if there is none. */
export function certificationPath(leaf: X509Certificate, issuers: Issuers): Path | undefined {
  const { intermediates, authorities } = issuers;
  const candidates = [...authorities, ...intermediates.filter(({ ca }) => ca)];
  // Best-first search. Each certificate is visited once, since cross-signed CAs form cycles.
  const visited = new Set([leaf]);
  const open: Path[] = [[leaf]];
  for (let path = open.pop(); path !== undefined; path = open.pop()) {
    const last = path.at(-1) ?? leaf;
    if (authorities.some(({ raw }) => raw.equals(last.raw))) return path;
    for (const issuer of candidates) {
      if (visited.has(issuer) || !isSignedBy(last, issuer)) continue;
      visited.add(issuer);
      open.push([...path, issuer]);
    }
    open.sort((a, b) => expiryUnixMs(...a) - expiryUnixMs(...b));
  }
  return undefined;
}

/** Whether the peer of an established connection has a certification path to one of these CAs. */
export function isVouchedFor(socket: TLSSocket, authorities: readonly X509Certificate[]): boolean {
  const [leaf, ...intermediates] = peerChain(socket);
  return (
    leaf !== undefined && certificationPath(leaf, { intermediates, authorities }) !== undefined
  );
}

/** When the first of these certificates expires. */
export function expiryUnixMs(...certs: readonly X509Certificate[]): number {
  return Math.min(...certs.map(({ validTo }) => Date.parse(validTo)));
}

export function isSignedBy(cert: X509Certificate, issuer: X509Certificate): boolean {
  return cert.issuer === issuer.subject && cert.verify(issuer.publicKey);
}

function peerChain(socket: TLSSocket): readonly X509Certificate[] {
  const chain: X509Certificate[] = [];
  let cert: Partial<DetailedPeerCertificate> | undefined = socket.getPeerCertificate(true);
  while (cert?.raw !== undefined && chain.length < MAX_CHAIN_LENGTH) {
    chain.push(new X509Certificate(cert.raw));
    cert = cert.issuerCertificate === cert ? undefined : cert.issuerCertificate;
  }
  return chain;
}
