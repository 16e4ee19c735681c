import { type MemoryMetrics, memoryMetrics } from '@ml/metrics';
import { type RecordingLogger, recordingLogger } from '@ml/runtime';
import { VirtualRuntime } from '@ml/runtime/virtual';
import { openTcpTransport } from '../../src/tcp/open-transport.ts';
import type { TcpTransportSettings } from '../../src/tcp/options.ts';
import type { TcpSocket } from '../../src/tcp/sockets.ts';
import type { ClosableTransport, Packet, Stream } from '../../src/transport.ts';
import { MemoryNetwork, type MemorySocket } from './memory-sockets.ts';

export interface MemoryMember {
  readonly transport: ClosableTransport;
  readonly runtime: VirtualRuntime;
  readonly network: MemoryNetwork;
  readonly metrics: MemoryMetrics;
  readonly log: RecordingLogger;
  readonly packets: Packet[];
  readonly streams: Stream[];
  count(name: string): number;
  /** A connection to the transport. */
  connect(): Promise<RawPeer>;
}

interface RawPeer {
  readonly socket: MemorySocket;
  readonly received: number[];
  send(...bytes: readonly number[]): void;
  end(): void;
}

export interface MemoryMemberOptions extends Partial<TcpTransportSettings> {
  readonly onPacket?: (packet: Packet) => void;
  /** Default: connections for messages are refused. */
  readonly onMessages?: (stream: Stream) => void;
}

/** The real transport over sockets in memory, in virtual time. It listens on 127.0.0.1:7946. */
export async function memoryMember(options: MemoryMemberOptions = {}): Promise<MemoryMember> {
  const log = recordingLogger();
  const runtime = new VirtualRuntime({ seed: 1, log });
  const network = new MemoryNetwork(runtime.timers);
  const metrics = memoryMetrics();
  const packets: Packet[] = [];
  const streams: Stream[] = [];
  const transport = await openTcpTransport({
    bindAddresses: ['127.0.0.1'],
    ...options,
    runtime,
    metrics,
    sockets: network.sockets(),
    interfaces: [],
  });
  await transport.listen({
    onPacket: (packet) => {
      packets.push(packet);
      options.onPacket?.(packet);
    },
    onStream: (stream) => streams.push(stream),
    ...(options.onMessages && { onMessages: options.onMessages }),
  });
  return {
    transport,
    runtime,
    network,
    metrics,
    log,
    packets,
    streams,
    count: (name) =>
      metrics.sum(name.startsWith('ml_') ? name : `memberlist_tcp_transport_${name}`),
    connect: () => connect(network, runtime),
  };
}

async function connect(network: MemoryNetwork, runtime: VirtualRuntime): Promise<RawPeer> {
  const socket = network.dial({ host: '127.0.0.1', port: 7946 });
  const received: number[] = [];
  socket.attach({ onClose: () => {}, onData: (chunk) => received.push(...chunk) });
  socket.resume();
  await runtime.runFor(5);
  return {
    socket,
    received,
    send: (...bytes) => socket.write(Uint8Array.from(bytes), () => {}),
    end: () => socket.end(() => {}),
  };
}

/** Reads everything from a connection. */
export function swallow(socket: TcpSocket): void {
  socket.attach({ onEnd: () => socket.destroy(), onClose: () => {} });
  socket.resume();
}
