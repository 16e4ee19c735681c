import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { decodePem } from './node-pem.ts';

/** The usual paths of the system's CA bundle. The first file that exists is read. */
const BUNDLES = [
  '/etc/ssl/certs/ca-certificates.crt',
  '/etc/pki/tls/certs/ca-bundle.crt',
  '/etc/ssl/ca-bundle.pem',
  '/etc/pki/tls/cacert.pem',
  '/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem',
  '/etc/ssl/cert.pem',
];
const FOLDERS = ['/etc/ssl/certs', '/etc/pki/tls/certs'];

let cached: string | undefined;

/** The CAs of the system as PEM, from the places where Go looks. They are read once. T-44 */
export function systemAuthorities(): string {
  cached ??= paths()
    .flatMap((path) => ifReadable(() => [decodePem(readFileSync(path))]))
    .join('\n');
  return cached;
}

function paths(): readonly string[] {
  const { SSL_CERT_FILE: file, SSL_CERT_DIR: folders } = process.env;
  const bundle = file || BUNDLES.find((path) => existsSync(path));
  const others = (folders ? folders.split(delimiter) : FOLDERS).flatMap((folder) =>
    ifReadable(() => readdirSync(folder)).map((name) => join(folder, name)),
  );
  return bundle === undefined ? others : [bundle, ...others];
}

function ifReadable(read: () => readonly string[]): readonly string[] {
  try {
    return read();
  } catch (_unreadable) {
    return [];
  }
}
