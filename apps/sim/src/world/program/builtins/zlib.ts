import { Transform, type TransformCallback } from 'node:stream';
import realZlib from 'node:zlib';
import { share } from '../node-patches.ts';
import type { SimProcess } from '../process.ts';
import { pooled } from './computation.ts';
import { callbackOf, type Exports, type Host } from './host.ts';
import { baseModule } from './refusal.ts';

/** Matches the functions of the compression formats. Those for ZIP archives read real files and the real clock. */
const OF_CODEC =
  /^(create)?(gzip|gunzip|unzip|(de|in)flate(raw)?|(brotli|zstd)(de)?compress)(sync)?$/i;

/** `node:zlib`, whose results arrive in virtual time. */
export function zlibModule(host: Host): Exports {
  share(CodecStream);
  const names = Object.keys(realZlib).filter((name) => OF_CODEC.test(name));
  const synchronous = names.filter((name) => name.endsWith('Sync'));
  const streams = names
    .filter((name) => name.startsWith('create'))
    .map((name) => name.slice('create'.length))
    .flatMap((name) => {
      class Codec extends CodecStream {
        constructor(options: unknown) {
          super(host.owner, Reflect.get(realZlib, `create${name}`)(options));
        }
      }
      const create = (options: unknown): Transform => new Codec(options);
      // Node's classes also work without `new`.
      const callable = new Proxy(Codec, { apply: (_, _self, [options]) => create(options) });
      return [
        [name, callable],
        [`create${name}`, create],
      ];
    });
  return {
    ...baseModule(host, 'zlib'),
    ...Object.fromEntries(synchronous.map((name) => [name, Reflect.get(realZlib, name)])),
    ...Object.fromEntries(streams),
    ...pooled(
      host.owner,
      realZlib,
      synchronous.map((name) => name.slice(0, -'Sync'.length)),
    ),
  };
}

/** A stream such as `Gunzip`. */
export function codecStream(owner: SimProcess, name: string, options?: unknown): Transform {
  return new CodecStream(owner, Reflect.get(realZlib, `create${name}`)(options));
}

/** Wraps a real zlib stream, which runs in Node's thread pool, so that the output of each write arrives in virtual time. */
class CodecStream extends Transform {
  readonly #owner: SimProcess;
  readonly #real: realZlib.Deflate;
  readonly #output: Buffer[] = [];
  /** The empty chunks that stand for a flush, with its kind. */
  readonly #flushes = new WeakMap<Buffer, number | 'default'>();
  /** Ends the current step. */
  #settle: (error?: Error | null) => void = () => {};

  constructor(owner: SimProcess, real: realZlib.Deflate) {
    super();
    this.#owner = owner;
    this.#real = real;
    real.on('data', (chunk: Buffer) => this.#output.push(chunk));
    real.on('error', (error) => this.#settle(error));
    real.on('close', () => this.#settle());
  }

  get bytesWritten(): number {
    return this.#real.bytesWritten;
  }

  flush(...args: unknown[]): void {
    const [kind] = args;
    const done = callbackOf(args) ?? (() => {});
    const marker = Buffer.alloc(0);
    this.#flushes.set(marker, typeof kind === 'number' ? kind : 'default');
    if (this.writableFinished) this.#owner.complete(0, done);
    else if (this.writableEnded) this.once('end', done);
    else this.write(marker, () => done());
  }

  reset(): void {
    this.#real.reset();
  }

  close(done?: () => void): void {
    if (done !== undefined) this.#owner.complete(0, done);
    this.destroy();
  }

  override _transform(chunk: Buffer, _encoding: BufferEncoding, done: TransformCallback): void {
    this.#step(done, (settle) => {
      const kind = this.#flushes.get(chunk);
      if (kind === undefined) this.#real.write(chunk, settle);
      else if (kind === 'default') this.#real.flush(settle);
      else this.#real.flush(kind, settle);
    });
  }

  override _flush(done: TransformCallback): void {
    this.#step(done, () => this.#real.end());
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.#real.destroy();
    done(error);
  }

  #step(done: TransformCallback, begin: (settle: (error?: Error | null) => void) => void): void {
    const work = new Promise<Error | null | undefined>((resolve) => {
      this.#settle = resolve;
      begin(resolve);
    });
    void this.#owner.compute(work).then((error) => {
      const output = Buffer.concat(this.#output.splice(0));
      if (output.length > 0) this.push(output);
      // Compressed data can end before its input does.
      if (this.#real.readableEnded) this.push(null);
      done(error);
    });
  }
}
