import { createSocket, type Socket } from 'node:dgram';
import { bindAnyFamily, bindError } from '../bind.ts';
import type { Address } from '../transport.ts';
import type { DatagramEvents, DatagramSocket } from './sockets.ts';

/** As in memberlist. The system may grant less. T-61 */
const BUFFER_BYTES = 2 * 1024 * 1024;
const MIN_BUFFER_BYTES = 64 * 1024;
/** How a dual-stack socket writes an IPv4 address. */
const MAPPED = '::ffff:';

/** Binds a socket of node:dgram. @throws {BindError} */
export function bindUdp(wanted: Address, events: DatagramEvents): Promise<DatagramSocket> {
  return bindAnyFamily(wanted, async (at) => {
    const isIpv6 = at.host.includes(':');
    const socket = createSocket({
      type: isIpv6 ? 'udp6' : 'udp4',
      // Destinations are IPs. The default lookup would parse each IP again, and send the datagram a tick later.
      lookup: (host, _options, found) => found(null, host, isIpv6 ? 6 : 4),
    });
    await new Promise<void>((resolve, reject) => {
      socket.once('error', (cause) => {
        socket.close();
        reject(bindError(wanted, cause, 'UDP'));
      });
      // Without `exclusive` the workers of node:cluster would share one port.
      socket.bind({ address: at.host, port: at.port, exclusive: true }, resolve);
    });
    socket.removeAllListeners('error').on('error', (error) => events.onError(error));
    enlargeBuffers(socket);
    socket.on('message', ({ buffer, byteOffset, byteLength }, { address, port }) => {
      const host = address.startsWith(MAPPED) ? address.slice(MAPPED.length) : address;
      events.onDatagram(new Uint8Array(buffer, byteOffset, byteLength), { host, port });
    });
    const isDualStack = at.host === '::';
    return {
      reaches: (host) => isDualStack || host.includes(':') === isIpv6,
      send: ({ host, port }, bytes, done) =>
        socket.send(bytes, port, isIpv6 && !host.includes(':') ? MAPPED + host : host, done),
      close: () => new Promise((resolve) => socket.close(resolve)),
    };
  });
}

/**
 * Enlarges the receive and send buffers. The send buffer matters too: datagrams for an unreachable host on the local
 * network stay in it while the kernel waits for an ARP reply.
 */
function enlargeBuffers(socket: Socket): void {
  for (let bytes = BUFFER_BYTES; bytes >= MIN_BUFFER_BYTES; bytes /= 2) {
    try {
      socket.setRecvBufferSize(bytes);
      socket.setSendBufferSize(bytes);
      return;
    } catch {
      // Linux caps the size by itself. Other systems refuse, so try half.
    }
  }
}
