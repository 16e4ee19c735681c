import { readSync } from 'node:fs';
import type { Server, Socket } from 'node:net';
import { setTimeout } from 'node:timers';
import { errorCode } from '@ml/runtime/internal';
import { canonicalIp } from '../ip.ts';
import type { ListenerEvents } from './sockets.ts';
import { PACKET_TYPE } from './wire.ts';

/**
 * How long to wait after accepting a connection before reading it. dskit sends a packet with three writes and then
 * closes the connection, and most packets have arrived completely after this time.
 */
const ARRIVAL_MS = 2;
const MAX_BYTES = 256 * 1024;

/** The parts of Node's undocumented TCP handle that are used here. `node:cluster` relies on them too. */
interface Handle {
  /** -1 on Windows. */
  readonly fd: number;
  onconnection: (this: Handle, status: number, accepted?: Handle) => void;
  getpeername(into: { address: string; port: number }): number;
  close(): void;
}

let scratch: Uint8Array | undefined;

/**
 * If an accepted connection already holds a whole packet, reads it straight from the file descriptor, without creating
 * a socket object. A `net.Socket` for each packet would take a fifth of the CPU time of a member whose peers run dskit.
 * Every other connection becomes a socket as usual. If the server lacks Node's TCP handle, all connections do.
 */
export function readWholePackets(server: Server, events: ListenerEvents): void {
  const listener: Handle | undefined = Reflect.get(server, '_handle');
  const isNode = !('bun' in process.versions || 'deno' in process.versions);
  if (!isNode || typeof listener?.onconnection !== 'function' || !(listener.fd >= 0)) return;
  const makeSocket = listener.onconnection.bind(listener);
  const take = (accepted: Handle): void => {
    if (!server.listening) {
      accepted.close();
      return;
    }
    const { bytes, end } = readArrived(accepted.fd);
    if (end === undefined) {
      server.prependOnceListener('connection', (socket: Socket) => socket.unshift(bytes));
      makeSocket(0, accepted);
      return;
    }
    const peer = { address: '', port: 0 };
    accepted.getpeername(peer);
    accepted.close();
    const remote = { host: canonicalIp(peer.address) ?? peer.address, port: peer.port };
    events.onPacket(remote, bytes.subarray(1), end);
  };
  listener.onconnection = (status, accepted) => {
    if (accepted !== undefined && events.expectsPackets) setTimeout(take, ARRIVAL_MS, accepted);
    else makeSocket(status, accepted);
  };
}

/**
 * Reads the bytes that are available on a non-blocking descriptor. `end` is set only if they are a packet and the
 * connection has ended or broken.
 */
function readArrived(fd: number): {
  readonly bytes: Uint8Array;
  readonly end: 'ended' | 'broken' | undefined;
} {
  scratch ??= new Uint8Array(MAX_BYTES + 1);
  let length = 0;
  let end: 'ended' | 'broken' | undefined;
  try {
    length = readSync(fd, scratch, 0, MAX_BYTES, null);
    if (length > 0 && scratch[0] === PACKET_TYPE) {
      if (readSync(fd, scratch, length, 1, null) === 0) end = 'ended';
      else length += 1;
    }
  } catch (error) {
    if (length > 0 && errorCode(error) !== 'EAGAIN') end = 'broken';
  }
  return { bytes: scratch.slice(0, length), end };
}
