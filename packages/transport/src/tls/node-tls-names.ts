import type { X509Certificate } from 'node:crypto';
import { withoutBrackets } from '../address.ts';
import { canonicalIp } from '../ip.ts';

/** The server name indication for a name. RFC 6066 allows neither an IP nor a final dot, and Go refuses the dot. T-44 */
export function sniOf(name: string): string {
  return ipOf(name) === undefined ? name.replace(/\.+$/, '') : '';
}

/** Whether a subject alternative name matches a DNS name or an IP. As in Go, the common name does not count. */
export function hasName(cert: X509Certificate, name: string): boolean {
  // tls.checkServerIdentity() is not used, because it matches no IPv6 address in Node.js 26.5.
  const ip = ipOf(name);
  if (ip !== undefined) return cert.checkIP(ip) !== undefined;
  const host = sniOf(name);
  // For these names, checkHost() would throw in the middle of a handshake.
  if (host === '' || host.includes('\0')) return false;
  // Tries three forms of the name: as it is, with a final dot, and with `*` for its first label. The last form matches
  // a wildcard certificate literally. It is needed because OpenSSL, unlike Go, does not apply a wildcard such as
  // `*.internal`, or apply one to a label with an underscore.
  return [host, `${host}.`, host.replace(/^[^.]+\./, '*.')].some(
    (form) => cert.checkHost(form, { subject: 'never' }) !== undefined,
  );
}

/** Whether any subject alternative name is an IP. */
export function hasAnyIp({ subjectAltName = '' }: X509Certificate): boolean {
  return subjectAltName.includes('IP Address:');
}

/** Why the certificate of a dialled peer does not match the expected name. Undefined if it does. */
export function nameMismatch(cert: X509Certificate, name: string): string | undefined {
  // A name with a leading dot is refused, because OpenSSL would match it with every subdomain.
  if (!name.startsWith('.') && hasName(cert, name)) return undefined;
  const names = cert.subjectAltName;
  if (!names) {
    return 'the certificate of the peer has no subject alternative name, and its common name does not count; issue it with the IPs or a name of the members';
  }
  return ipOf(name) !== undefined && !hasAnyIp(cert)
    ? `the certificate of the peer is for ${names} and for no IP, but ${name} was dialled; set the TLS server name to one that the certificates contain`
    : `the certificate of the peer is for another name or IP; set the TLS server name to one that the certificates of all members contain: ${name} is not in ${names}`;
}

function ipOf(name: string): string | undefined {
  return canonicalIp(withoutBrackets(name));
}
