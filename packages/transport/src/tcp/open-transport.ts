import { noMetrics } from '@ml/metrics';
import { asRegisterer } from '@ml/metrics/internal';
import { formatAddress } from '../address.ts';
import { chooseAdvertised } from '../advertise.ts';
import { BindError } from '../errors.ts';
import { parseIp } from '../ip.ts';
import type { ClosableTransport } from '../transport.ts';
import { UdpPackets } from '../udp/udp-packets.ts';
import { Inbound } from './inbound.ts';
import { tcpTransportMetrics } from './metrics.ts';
import { tcpTransportDefaults } from './options.ts';
import { PacketSender } from './packet-sender.ts';
import { ConnectionPool } from './persistent/pool.ts';
import type { TcpListener } from './sockets.ts';
import { type OpenTcpTransportOptions, TcpTransport } from './tcp-transport.ts';

/**
 * A transport over the given sockets. It listens on all bind addresses, or on none if one of them fails.
 *
 * @throws {BindError} if an address is no IP or cannot be listened on.
 * @throws {AdvertiseError} if there is no address that other members could dial.
 */
export async function openTcpTransport(
  options: OpenTcpTransportOptions,
): Promise<ClosableTransport> {
  const { runtime, sockets, interfaces, datagrams } = options;
  const settings = { ...tcpTransportDefaults, ...options };
  const registerer = asRegisterer(options.metrics ?? noMetrics);
  const metrics = tcpTransportMetrics(registerer);
  const udp = datagrams && new UdpPackets(settings, runtime, registerer);
  const network = udp ? 'hashicorp' : 'dskit';
  const listeners: TcpListener[] = [];
  let pool: ConnectionPool | undefined;
  const inbound = new Inbound({
    settings,
    runtime,
    metrics,
    network,
    onPersistent: (socket, received) => (pool ? pool.accept(socket, received) : socket.destroy()),
    shed: () => {
      for (const listener of listeners) listener.shed();
    },
    sockets: () => Math.max(...listeners.map((listener) => listener.sockets)),
  });
  try {
    const addresses = settings.bindAddresses.length > 0 ? settings.bindAddresses : ['0.0.0.0'];
    for (const host of addresses) checkBindAddress(host);
    for (const host of addresses) {
      // If the first listener took a free port, the others use the same.
      const port = settings.bindPort || (listeners[0]?.port ?? 0);
      const listener = await sockets.listen({ host, port }, inbound);
      listeners.push(listener);
      if (datagrams) await udp?.bind(datagrams, { host, port: listener.port });
    }
    const advertised = chooseAdvertised({
      advertiseAddress: settings.advertiseAddress,
      advertisePort: settings.advertisePort,
      bindAddress: addresses[0] ?? '',
      boundPort: listeners[0]?.port ?? settings.bindPort,
      interfaces,
      seeds: options.seeds ?? [],
    });
    const sender = formatAddress(advertised.address);
    const packets = udp ?? new PacketSender({ settings, runtime, metrics, sockets, sender });
    if (udp === undefined && settings.persistentConnections !== false) {
      pool = new ConnectionPool({
        settings,
        runtime,
        metrics,
        sockets,
        advertised: advertised.address,
        budget: inbound.budget,
        onPacket: (packet) => inbound.deliverPacket(packet),
        onRejected: (remote, reason) => inbound.reject(remote, reason),
        sendAlone: (to, packet) => packets.send(to, packet),
      });
    }
    return new TcpTransport({
      settings,
      network,
      runtime,
      registerer,
      metrics,
      sockets,
      listeners,
      advertised,
      inbound,
      packets,
      pool,
    });
  } catch (error) {
    inbound.close();
    await Promise.all([udp?.close(0), ...listeners.map((listener) => listener.close())]);
    sockets.close();
    throw error;
  }
}

function checkBindAddress(host: string): void {
  if (parseIp(host) !== undefined) return;
  throw new BindError(
    `bind address ${JSON.stringify(host)} is not an IP address or a host name; the option bindAddresses takes no port`,
  );
}
