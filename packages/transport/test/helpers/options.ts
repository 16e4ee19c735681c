import { fileURLToPath } from 'node:url';
import type { TcpTransportConfig } from '../../src/tcp/options.ts';

type Options = Partial<TcpTransportConfig>;

/** Options to listen on a free port of loopback. */
export const loopback: Options = { bindAddresses: ['127.0.0.1'], bindPort: 0 };

/** The same with TLS and one of the certificates in fixtures/tls. */
export function withTls(certificate: string, changes: Options = {}): Options {
  return {
    ...loopback,
    tlsEnabled: true,
    tlsCertPath: tlsFixture(`${certificate}.pem`),
    tlsKeyPath: tlsFixture(`${certificate}-key.pem`),
    tlsCaPath: tlsFixture('ca.pem'),
    ...changes,
  };
}

export function tlsFixture(file: string): string {
  return fileURLToPath(new URL(`../fixtures/tls/${file}`, import.meta.url));
}
