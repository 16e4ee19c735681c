import { PassThrough } from 'node:stream';
import type { Clock } from '@ml/runtime';
import {
  type Address,
  DialError,
  type Stream,
  type Transport,
  type TransportHandler,
} from '@ml/transport';
import { formatAddress } from '@ml/transport/internal';

const HOST = '127.0.0.1';
const MAX_PACKET_BYTES = 10 * 1024 * 1024;

/** Transports within one process, which reach only each other and open no socket. */
export class MemoryNetwork {
  /** By port. Undefined until that transport listens. */
  readonly #handlers = new Map<number, TransportHandler | undefined>();
  #lastPort = 0;

  /** The addresses of the open transports. */
  get addresses(): readonly string[] {
    return [...this.#handlers.keys()].map((port) => formatAddress({ host: HOST, port }));
  }

  transport(clock: Clock): Transport {
    this.#lastPort += 1;
    const from = { host: HOST, port: this.#lastPort };
    const handlers = this.#handlers;
    handlers.set(from.port, undefined);
    return {
      advertised: from,
      advertisedIp: Uint8Array.of(127, 0, 0, 1),
      maxPacketBytes: MAX_PACKET_BYTES,
      listen: async (handler) => void handlers.set(from.port, handler),
      sendPacket: (to, bytes) =>
        queueMicrotask(() =>
          handlers.get(to.port)?.onPacket({ bytes, from, receivedAt: clock.now() }),
        ),
      dial: async (to, { type }) => {
        const handler = handlers.has(from.port) ? handlers.get(to.port) : undefined;
        if (handler === undefined)
          throw new DialError('refused', `no isolated member is at ${formatAddress(to)}`);
        const [there, back] = [new PassThrough(), new PassThrough()];
        if (type === 'messages') handler.onMessages?.(streamOf(from, there, back));
        else handler.onStream(streamOf(from, there, back));
        return streamOf(to, back, there);
      },
      [Symbol.asyncDispose]: async () => void handlers.delete(from.port),
    };
  }
}

function streamOf(remote: Address, input: PassThrough, output: PassThrough): Stream {
  // A write after the end is reported to its callback.
  output.on('error', () => {});
  return {
    remote,
    source: input.iterator({ destroyOnReturn: false }),
    write: (bytes) =>
      new Promise((resolve, reject) => {
        output.write(bytes, (error) => (error ? reject(error) : resolve()));
      }),
    closeWrite: async () => void output.end(),
    [Symbol.asyncDispose]: async () => {
      output.end();
      input.destroy();
    },
  };
}
