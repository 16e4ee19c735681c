import { warnUnknownOptions } from '@ml/runtime';
import { TlsConfigError } from '../errors.ts';
import { nodeInterfaces } from '../node-interfaces.ts';
import type { Transport } from '../transport.ts';
import { nodeSockets } from './node-sockets.ts';
import { NodeTls } from './node-tls.ts';
import { type TcpTransportOptions, tcpTransportDefaults } from './options.ts';
import { openTcpTransport } from './tcp-transport.ts';

/**
 * Opens dskit's TCP-only transport. Resolves when it listens on all its addresses. Packets and streams arrive after
 * {@link Transport.listen}.
 *
 * @throws {TlsConfigError} if the TLS settings or files cannot be used.
 * @throws {BindError} if an address is no IP or cannot be listened on.
 * @throws {AdvertiseError} if there is no address that other members could dial.
 */
export async function createTcpTransport(options: TcpTransportOptions): Promise<Transport> {
  warnUnknownOptions(
    'createTcpTransport',
    options,
    { ...tcpTransportDefaults, runtime: true, metrics: true, interfaces: true },
    options.runtime.log,
  );
  const settings = { ...tcpTransportDefaults, ...options };
  const { requireClientCertificate, tlsAllowedNames, tlsEnabled } = settings;
  if (!tlsEnabled && (requireClientCertificate || tlsAllowedNames.length > 0)) {
    throw new TlsConfigError(
      'client certificates are required but TLS is off; set -memberlist.tls-enabled',
    );
  }
  if (!tlsEnabled && settings.tlsCertPath !== '') {
    options.runtime.log.warn(
      { certificate: settings.tlsCertPath },
      'TLS is off although there is a certificate: everybody on the way can read the messages; set -memberlist.tls-enabled',
    );
  }
  const tls = tlsEnabled ? new NodeTls(settings) : undefined;
  const interfaces = options.interfaces ?? nodeInterfaces();
  return await openTcpTransport({ ...options, sockets: nodeSockets(tls), interfaces });
}
