import { type Runtime, sleep } from '@ml/runtime';
import { DialError, type Stream, type Transport } from '@ml/transport';
import { changedTransport } from './changed-transport.ts';

/** A stateful firewall: it drops attempts to connect in one direction, and lets the answers to the other one pass. */
export class DialFirewall {
  /** Set it before the first dial. */
  runtime: Runtime | undefined;
  #blocks: (from: string, to: string) => boolean = () => false;
  #rejects: boolean = false;
  readonly #streams: { readonly from: string; readonly to: string; readonly stream: Stream }[] = [];

  /** @param resets whether the connections that are open in that direction end too */
  block(blocks: (from: string, to: string) => boolean, resets: boolean): void {
    this.#blocks = blocks;
    this.#rejects = false;
    for (const { from, to, stream } of resets ? this.#streams : []) {
      if (blocks(from, to)) void stream[Symbol.asyncDispose]();
    }
  }

  /** Ends the connections between these hosts and all others and refuses new ones, until the result is disposed. */
  reject(hosts: readonly string[]): Disposable {
    this.block((from, to) => hosts.includes(from) !== hosts.includes(to), true);
    this.#rejects = true;
    return { [Symbol.dispose]: () => this.block(() => false, false) };
  }

  /** Closes the open connections of a host, or all, as a proxy does when it reloads. */
  reset(host?: string): void {
    for (const { from, to, stream } of this.#streams)
      if ([undefined, from, to].includes(host)) void stream[Symbol.asyncDispose]();
  }

  guard(inner: Transport): Transport {
    const from = inner.advertised.host;
    return changedTransport(inner, {
      // Over TCP, a packet takes a connection of its own.
      sendPacket: (to, bytes) => {
        if (!this.#blocks(from, to.host)) inner.sendPacket(to, bytes);
      },
      dial: async (to, options) => {
        if (this.#rejects && this.#blocks(from, to.host))
          throw new DialError('refused', 'connection refused');
        if (this.runtime !== undefined && this.#blocks(from, to.host)) {
          await sleep(this.runtime, options.timeoutMs ?? 2000);
          throw new DialError('timeout', 'the connection has timed out');
        }
        const stream = await inner.dial(to, options);
        if (this.#rejects && this.#blocks(from, to.host)) void stream[Symbol.asyncDispose]();
        this.#streams.push({ from, to: to.host, stream });
        return stream;
      },
    });
  }
}
