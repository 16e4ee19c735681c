// This function has a module of its own, apart from the TLS code whose types come from Node.js. That lets the package's
// public type declarations compile without @types/node.
import { faultsOf } from '../tls/node-tls-faults.ts';
import { parseCredentials, readTlsFiles } from '../tls/node-tls-files.ts';
import { type TcpTransportSettings, tcpTransportDefaults } from './options.ts';

/**
 * Why members with the same TLS settings would refuse this one: for each fault its cause and its remedy. Empty without TLS.
 * @throws {TlsConfigError} if the files cannot be used at all
 */
export function certificateFaults(options: Partial<TcpTransportSettings>): readonly string[] {
  const settings = { ...tcpTransportDefaults, ...options };
  if (!settings.tlsEnabled) return [];
  return faultsOf(parseCredentials(readTlsFiles(settings), settings), settings);
}
