import { isIP } from 'node:net';
import { Duplex } from 'node:stream';
import type { Timer } from '@ml/runtime';
import { isRecord } from '@ml/runtime/internal';
import { PEERS } from '../activity.ts';
import type { Endpoint } from '../connection.ts';
import { isLoopback, isWildcard, type Listener } from '../network.ts';
import { realm, systemError } from '../node-realm.ts';
import { KeepAlive } from '../process.ts';
import { lookupError } from './dns.ts';
import { callbackOf, type Host } from './host.ts';
import { refusal, replaceHint } from './refusal.ts';

/** The options of `net.connect` that have an effect here. */
export interface ConnectOptions {
  readonly host?: string;
  readonly port?: number | string;
  readonly path?: string | null;
  readonly allowHalfOpen?: boolean;
  readonly timeout?: number;
  readonly signal?: AbortSignal;
}

// Taken now, because a test may install fake timers later.
const { setImmediate: realSetImmediate } = realm;
/** The default differs between versions of Node, and a run must not. */
const HIGH_WATER_BYTES = 64 * 1024;

const POSTGRES_HINT =
  'use the option postgres, or --postgres, and connect to DATABASE_URL as the simulation sets it';

/** The options in any of the argument lists that `connect` and `listen` take. */
export function addressOptions([first, second]: readonly unknown[]): ConnectOptions {
  if (isRecord(first)) return first;
  if (typeof first === 'string' && Number.isNaN(Number(first))) return { path: first };
  const port = typeof first === 'function' ? 0 : Number(first ?? 0);
  return { port, ...(typeof second === 'string' && { host: second }) };
}

/** @throws {RangeError} as Node does */
export function checkedPort(given: unknown): number {
  const port = Number(given);
  if (Number.isInteger(port) && port >= 0 && port < 65_536) return port;
  const text = `options.port should be >= 0 and < 65536. Received ${String(given)}.`;
  throw Object.assign(new realm.RangeError(text), { code: 'ERR_SOCKET_BAD_PORT' });
}

/** `net.Socket` on the simulated network. */
export class SimSocket extends Duplex {
  connecting: boolean = false;
  bytesRead = 0;
  bytesWritten = 0;
  timeout: number | undefined;
  /** Takes the next segment in place of the reader: the TLS handshake. */
  onHandshake: ((bytes: Buffer) => void) | undefined;
  readonly #host: Host;
  readonly #alive: KeepAlive;
  #endpoint: Endpoint | undefined;
  #idleTimer: Timer | undefined;
  /** What is at the other end. */
  #dependency: string | undefined;

  constructor(host: Host, { allowHalfOpen = false, signal }: ConnectOptions = {}) {
    super({
      allowHalfOpen,
      emitClose: false,
      highWaterMark: HIGH_WATER_BYTES,
      ...(signal && { signal }),
    });
    this.#host = host;
    this.#alive = new KeepAlive(host.owner);
  }

  get remoteAddress(): string | undefined {
    return this.#endpoint?.remote.address;
  }

  get remotePort(): number | undefined {
    return this.#endpoint?.remote.port;
  }

  get remoteFamily(): string {
    return 'IPv4';
  }

  get localAddress(): string | undefined {
    return this.#endpoint?.local.address;
  }

  get localPort(): number | undefined {
    return this.#endpoint?.local.port;
  }

  get pending(): boolean {
    return this.#endpoint === undefined;
  }

  get readyState(): string {
    if (this.connecting) return 'opening';
    if (this.readable) return this.writable ? 'open' : 'readOnly';
    return this.writable ? 'writeOnly' : 'closed';
  }

  /** Whether the other process has yet to read something that was written. */
  get hasUnread(): boolean {
    return this.#endpoint?.hasUnread ?? false;
  }

  address(): object {
    return this.#endpoint === undefined ? {} : { ...this.#endpoint.local, family: 'IPv4' };
  }

  connect(...args: unknown[]): this {
    const { port, path, timeout, ...options } = addressOptions(args);
    const host = options.host || 'localhost';
    if (path) throw refusal(this.#host, 'node:net', `a connection to the socket ${path}`);
    if (port !== undefined) checkedPort(port);
    const { owner, names, network } = this.#host;
    const callback = callbackOf(args);
    if (callback !== undefined) this.once('connect', callback);
    if (timeout) this.setTimeout(timeout);
    this.connecting = true;
    this.#alive.setActive(true);
    // A connection to anything but a replica is probably to a server that needs a fake.
    const isSimulated = network.isMachine(host) || network.dependencyAt(host, owner.machine);
    const caller = isSimulated ? undefined : this.#host.caller();
    if (caller?.isOurs === false) this.#recordIfUnreachable(host, Number(port), caller.dependency);
    if (isIP(host) !== 0) {
      this.#dial(isWildcard(host) ? '127.0.0.1' : host, Number(port), caller?.dependency);
      return this;
    }
    const { afterMs, machines } = names.resolve(owner, host);
    owner.complete(afterMs, () => {
      if (typeof machines === 'string')
        this.destroy(lookupError(machines, host, caller?.dependency));
      else this.#dial(machines[0]?.address ?? '', Number(port), caller?.dependency);
    });
    return this;
  }

  /** Connects to a listener wherever it is bound, as the test's clients do. */
  connectTo(listener: Listener): this {
    const { owner, network } = this.#host;
    const to = { address: listener.owner.machine.address, port: listener.port };
    this.connecting = true;
    network.connect(owner, listener, { to, done: (endpoint) => this.#onConnected(endpoint) });
    return this;
  }

  /** Becomes the socket of a connection. */
  open(endpoint: Endpoint): void {
    this.#endpoint = endpoint;
    this.connecting = false;
    this.#alive.setActive(true);
    const { owner, network } = this.#host;
    owner.cleanups.add(this.#closeParser);
    const { name, machine } = endpoint.remoteProcess;
    // Replicas that join through loopback addresses share a machine.
    const isNeighbour = name !== owner.name && machine === owner.machine;
    this.#dependency = isNeighbour ? PEERS : network.dependencyAt(machine.address, owner.machine);
    endpoint.attach({
      onData: owner.inContext((bytes) => {
        const { onHandshake } = this;
        this.onHandshake = undefined;
        this.bytesRead += bytes.length;
        this.#touch();
        onHandshake?.(bytes);
        return onHandshake !== undefined || this.push(bytes);
      }),
      onEnd: owner.inContext(() => {
        this.push(null);
        this.read(0);
      }),
      onError: owner.inContext((code) =>
        this.destroy(systemError(code, `read ${code}`, { syscall: 'read' })),
      ),
    });
  }

  /** Sends a part of the TLS handshake, ahead of what the program writes. */
  sendHandshake(bytes: Buffer): void {
    this.#endpoint?.write(bytes, () => {});
  }

  setTimeout(ms: number, callback?: () => void): this {
    this.timeout = ms;
    if (callback !== undefined && ms > 0) this.once('timeout', callback);
    else if (callback !== undefined) this.off('timeout', callback);
    this.#touch();
    return this;
  }

  setNoDelay(): this {
    return this;
  }

  setKeepAlive(): this {
    return this;
  }

  ref(): this {
    this.#alive.setWanted(true);
    return this;
  }

  unref(): this {
    this.#alive.setWanted(false);
    return this;
  }

  destroySoon(): void {
    if (this.writable) this.end();
    if (this.writableFinished) this.destroy();
    else this.once('finish', () => this.destroy());
  }

  resetAndDestroy(): this {
    this.#endpoint?.close(true);
    return this.destroy();
  }

  override _read(): void {
    this.#endpoint?.resume();
  }

  override _write(chunk: Buffer, encoding: BufferEncoding, done: () => void): void {
    if (this.#endpoint === undefined) {
      this.once('connect', () => this._write(chunk, encoding, done));
      return;
    }
    this.bytesWritten += chunk.length;
    if (this.#dependency !== undefined) this.#host.owner.activity.use(this.#dependency);
    this.#touch();
    this.#host.journal.payloads?.add(this.#sends, chunk);
    // A copy, because the writer may reuse its buffer.
    this.#endpoint.write(Buffer.from(chunk), done);
  }

  override _final(done: () => void): void {
    if (this.#endpoint === undefined) {
      this.once('connect', () => this._final(done));
      return;
    }
    this.#endpoint.end();
    done();
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.connecting = false;
    this.#endpoint?.close();
    this.#host.owner.cleanups.delete(this.#closeParser);
    this.#alive.setActive(false);
    this.#touch();
    done(error);
    realm.process.nextTick(() => this.#host.owner.guard(() => this.emit('close', error !== null)));
  }

  /** Node never collects an HTTP parser that is in use, and it would keep the whole simulation in memory. */
  readonly #closeParser = (): void => {
    if (!Reflect.get(this, 'parser')) return;
    // Not now, because the parser may be on the stack.
    realSetImmediate(() => {
      const { parser } = Object(this);
      parser?.remove();
      parser?.close();
    });
  };

  get #sends(): string {
    return `${this.#host.owner.name} sends to ${this.remoteAddress}:${this.remotePort}`;
  }

  /** A client that retries forever would hide that its server is not part of the simulation. */
  #recordIfUnreachable(name: string, port: number, dependency: string | undefined): void {
    const { owner, network, names, journal } = this.#host;
    const isLocal = name === 'localhost' || isLoopback(name) || isWildcard(name);
    const isReachable = (): boolean => (isLocal ? network.hasListened(port) : names.isKnown(name));
    if (isReachable()) return;
    const by = dependency === undefined ? '' : ` by the package ${dependency}`;
    const hint = port === 5432 ? POSTGRES_HINT : replaceHint(dependency ?? 'name-of-its-client');
    const text = `a connection to ${name}:${port}${by} reaches no simulated server: ${hint}`;
    journal.refuse(owner.name, text, { unless: isReachable });
  }

  #dial(address: string, port: number, caller: string | undefined): void {
    const { owner, network } = this.#host;
    const dependency = network.dependencyAt(address, owner.machine);
    if (dependency !== undefined) owner.activity.use(dependency);
    network.dial(owner, {
      to: { address, port },
      wanted: () => !this.destroyed,
      done: owner.inContext((outcome) => {
        if (typeof outcome === 'string') {
          const hint =
            caller !== undefined && !network.isMachine(address)
              ? `: no real server is reachable in a simulation; ${replaceHint(caller)}`
              : '';
          const fields = { syscall: 'connect', address, port };
          this.destroy(
            systemError(outcome, `connect ${outcome} ${address}:${port}${hint}`, fields),
          );
        } else this.#onConnected(outcome);
      }),
    });
  }

  #onConnected(endpoint: Endpoint): void {
    if (this.destroyed) {
      endpoint.close();
      return;
    }
    this.open(endpoint);
    this.emit('connect');
    this.emit('ready');
  }

  /** Restarts the idle timeout. */
  #touch(): void {
    this.#idleTimer?.[Symbol.dispose]();
    this.#idleTimer = undefined;
    if (!this.timeout || this.destroyed) return;
    const timer = this.#host.owner.timer(this.timeout, () => {
      if (timer === this.#idleTimer) this.emit('timeout');
    });
    this.#idleTimer = timer;
  }
}
