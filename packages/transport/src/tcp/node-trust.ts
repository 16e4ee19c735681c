import { X509Certificate } from 'node:crypto';
import type { DetailedPeerCertificate, TLSSocket } from 'node:tls';

const PEM_CERTIFICATE = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;
const MAX_CHAIN_LENGTH = 10;

/** The certificates of a PEM bundle. @throws if one is malformed */
export function certificatesOf(bundle: string): readonly X509Certificate[] {
  return (bundle.match(PEM_CERTIFICATE) ?? []).map((pem) => new X509Certificate(pem));
}

/**
 * Whether the peer of an established connection has a chain of signatures up to one of these CAs. The handshake has checked
 * everything else.
 */
export function isVouchedFor(socket: TLSSocket, authorities: readonly X509Certificate[]): boolean {
  const chain = chainOf(socket);
  for (const [at, cert] of chain.entries()) {
    if (authorities.some((ca) => ca.raw.equals(cert.raw) || isSignedBy(cert, ca))) return true;
    // The peer chose what to send, and Node.js links it by names alone.
    const issuer = chain[at + 1];
    if (issuer === undefined || !issuer.ca || !isSignedBy(cert, issuer)) return false;
  }
  return false;
}

function isSignedBy(cert: X509Certificate, issuer: X509Certificate): boolean {
  return cert.issuer === issuer.subject && cert.verify(issuer.publicKey);
}

function chainOf(socket: TLSSocket): readonly X509Certificate[] {
  const chain: X509Certificate[] = [];
  let cert: Partial<DetailedPeerCertificate> | undefined = socket.getPeerCertificate(true);
  while (cert?.raw !== undefined && chain.length < MAX_CHAIN_LENGTH) {
    chain.push(new X509Certificate(cert.raw));
    cert = cert.issuerCertificate === cert ? undefined : cert.issuerCertificate;
  }
  return chain;
}
