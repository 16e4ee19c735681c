import { EventEmitter } from 'node:events';
import { Duplex } from 'node:stream';
import { type Global, moveToRealm } from '../node-context.ts';
import { realm } from '../node-realm.ts';
import { KeepAlive, type SimProcess } from '../process.ts';
import type { Callback, Exports } from './host.ts';
import { codecStream } from './zlib.ts';

const CODECS: Readonly<Record<string, readonly [compress: string, decompress: string]>> = {
  gzip: ['Gzip', 'Gunzip'],
  deflate: ['Deflate', 'Inflate'],
  'deflate-raw': ['DeflateRaw', 'InflateRaw'],
};

/** The web and language globals whose real versions finish in real time, or depend on the garbage collector. */
export function webGlobals(owner: SimProcess, global: Global): Exports {
  const structuredClone = (...args: Parameters<Global['structuredClone']>): unknown =>
    moveToRealm(realm.structuredClone(...args), global);
  return {
    structuredClone,
    WebAssembly: webAssembly(owner),
    CompressionStream: compressionClass(owner, 0),
    DecompressionStream: compressionClass(owner, 1),
    MessageChannel: channelClass(owner, structuredClone),
    // The specification allows a collector that never runs.
    WeakRef: class {
      readonly #target: unknown;

      constructor(target: unknown) {
        this.#target = target;
      }

      deref(): unknown {
        return this.#target;
      }
    },
    FinalizationRegistry: class {
      register(): void {}

      unregister(): boolean {
        return false;
      }
    },
  };
}

function webAssembly(owner: SimProcess): unknown {
  const real = Reflect.get(realm, 'WebAssembly');
  const compile = (bytes: unknown): Promise<unknown> => owner.compute(real.compile(bytes));
  const instantiate = async (source: unknown, imports: unknown): Promise<unknown> => {
    if (source instanceof real.Module) return new real.Instance(source, imports);
    const module = await compile(source);
    // Not in the thread pool, because its start function can call the program.
    return { module, instance: new real.Instance(module, imports) };
  };
  const bytesOf = async (response: Promise<Response>) => await (await response).arrayBuffer();
  const own = {
    compile,
    instantiate,
    compileStreaming: async (response: Promise<Response>) => await compile(await bytesOf(response)),
    instantiateStreaming: async (response: Promise<Response>, imports: unknown) =>
      await instantiate(await bytesOf(response), imports),
  };
  return Object.assign(Object.create(null, Object.getOwnPropertyDescriptors(real)), own);
}

function compressionClass(owner: SimProcess, direction: 0 | 1): unknown {
  return function CompressionStream(this: object, format: string) {
    const name = CODECS[format]?.[direction];
    if (name === undefined) throw new realm.TypeError(`'${format}' is not a compression format`);
    Object.assign(this, Duplex.toWeb(codecStream(owner, name)));
  };
}

/** A `MessageChannel` within one thread. */
function channelClass(owner: SimProcess, copy: (value: unknown) => unknown): unknown {
  class MessagePort extends EventEmitter {
    peer: MessagePort | undefined;
    readonly #alive = new KeepAlive(owner);
    readonly #listeners = new Set<Callback>();
    #onmessage: Callback | undefined;

    get onmessage(): Callback | undefined {
      return this.#onmessage;
    }

    set onmessage(listener: Callback | undefined) {
      this.#onmessage = listener;
      this.#alive.setActive(Boolean(listener));
    }

    addEventListener(type: string, listener: Callback): void {
      if (type === 'message') this.#listeners.add(listener);
    }

    removeEventListener(_type: string, listener: Callback): void {
      this.#listeners.delete(listener);
    }

    postMessage(value: unknown): void {
      const { peer } = this;
      const data = copy(value);
      if (peer === undefined) return;
      owner.complete(0, () => {
        peer.emit('message', data);
        for (const listener of [peer.#onmessage, ...peer.#listeners]) listener?.({ data });
      });
    }

    close(): void {
      for (const port of this.peer === undefined ? [] : [this, this.peer]) {
        port.peer = undefined;
        port.#alive.setActive(false);
        owner.complete(0, () => port.emit('close'));
      }
    }

    start(): void {}

    ref(): void {
      this.#alive.setWanted(true);
    }

    unref(): void {
      this.#alive.setWanted(false);
    }
  }
  return class MessageChannel {
    readonly port1 = new MessagePort();
    readonly port2 = new MessagePort();

    constructor() {
      this.port1.peer = this.port2;
      this.port2.peer = this.port1;
    }
  };
}
