import { DialError, type Stream, type Transport } from '@ml/transport';
import type { SimNetwork } from '@ml/transport/sim';
import { changedTransport } from './changed-transport.ts';

/** A firewall that ends connections and refuses new ones, where a partition would drop their packets. */
export class RejectingFirewall {
  readonly #network: SimNetwork;
  readonly #rejected = new Set<string>();
  readonly #streams: { readonly link: string; readonly stream: Stream }[] = [];

  constructor(network: SimNetwork) {
    this.#network = network;
  }

  /** The transport of a host behind the firewall. */
  transport(host: string): Transport {
    const inner = this.#network.transport({ host, port: 7946 });
    return changedTransport(inner, {
      sendPacket: (to, bytes) => {
        if (!this.#rejected.has(linkOf(host, to.host))) inner.sendPacket(to, bytes);
      },
      dial: async (to, options) => {
        const link = linkOf(host, to.host);
        if (this.#rejected.has(link)) throw new DialError('refused', 'connection refused');
        const stream = await inner.dial(to, options);
        this.#streams.push({ link, stream });
        return stream;
      },
    });
  }

  /** Rejects all between two hosts, until the result is disposed. */
  reject(one: string, other: string): Disposable {
    const rejected = linkOf(one, other);
    this.#rejected.add(rejected);
    for (const { link, stream } of this.#streams) {
      if (link === rejected) void stream[Symbol.asyncDispose]();
    }
    return { [Symbol.dispose]: () => this.#rejected.delete(rejected) };
  }
}

function linkOf(one: string, other: string): string {
  return one < other ? `${one} ${other}` : `${other} ${one}`;
}
