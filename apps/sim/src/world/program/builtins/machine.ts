import realDgram from 'node:dgram';
import { EventEmitter } from 'node:events';
import realFs from 'node:fs';
import realOs from 'node:os';
import { resolve, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { callbackify } from 'node:util';
import { isLoopback } from '../network.ts';
import { type Callback, callbackOf, type Exports, type Host } from './host.ts';
import { refusal, refuse, refusing } from './refusal.ts';

const MEMORY_BYTES = 8 * 2 ** 30;
const READS = ['readFile', 'readdir', 'stat', 'lstat', 'access', 'realpath'];

/** `node:os` of a Linux machine with two cores and one network interface. */
export function osModule({ owner }: Host): Exports {
  const inet = (address: string, bits: number, internal: boolean) => [
    {
      address,
      netmask: '255.0.0.0',
      family: 'IPv4',
      mac: '00:00:00:00:00:00',
      internal,
      cidr: `${address}/${bits}`,
    },
  ];
  const times = { user: 0, nice: 0, sys: 0, idle: 0, irq: 0 };
  return {
    ...realOs,
    hostname: () => owner.machine.name,
    networkInterfaces: () => ({
      lo: inet('127.0.0.1', 8, true),
      eth0: inet(owner.machine.address, 8, false),
    }),
    uptime: () => owner.scheduler.now / 1000,
    availableParallelism: () => 2,
    cpus: () => [0, 1].map(() => ({ model: 'simulated', speed: 0, times })),
    loadavg: () => [0, 0, 0],
    totalmem: () => MEMORY_BYTES,
    freemem: () => MEMORY_BYTES / 2,
  };
}

/** `node:dgram`, only as far as programs use it to learn the source address of a route. */
export function dgramModule(host: Host): Exports {
  const { owner, network } = host;
  const createSocket = (): EventEmitter => {
    const socket = new EventEmitter();
    let address = '0.0.0.0';
    const port = network.freePort();
    const finish = (event: string, args: readonly unknown[]): void => {
      const callback = callbackOf(args);
      if (callback !== undefined) socket.once(event, callback);
      owner.complete(0, () => socket.emit(event));
    };
    return Object.assign(socket, {
      connect(_port: number, ...args: unknown[]) {
        const [to] = args;
        address = typeof to === 'string' && !isLoopback(to) ? owner.machine.address : '127.0.0.1';
        finish('connect', args);
      },
      address: () => ({ address, family: 'IPv4', port }),
      close: (...args: unknown[]) => finish('close', args),
      ref: () => socket,
      unref: () => socket,
      bind: refuse(host, 'node:dgram', 'bind() of node:dgram'),
      send: refuse(host, 'node:dgram', 'send() of node:dgram'),
    });
  };
  return { ...refusing(host, 'dgram', realDgram), createSocket };
}

/** `node:fs`. It reads the files that the simulation allows, and writes to standard output and error. */
export function fsModule(host: Host): Exports {
  const { owner, files } = host;
  const pathOf = (file: unknown): string =>
    file instanceof URL ? fileURLToPath(file) : resolve(String(file));
  const isAllowed = (file: unknown): boolean =>
    files.some((allowed) => `${pathOf(file)}${sep}`.startsWith(`${allowed}${sep}`));
  const module = refusing(host, 'fs', realFs);
  const promises = refusing(host, 'fs/promises', realFs.promises);
  for (const name of READS) {
    const read: Callback = (file, options) => {
      if (isAllowed(file)) return Reflect.get(realFs, `${name}Sync`)(file, options);
      const more = 'allow reading it with the option files or --file, or ';
      throw refusal(host, 'node:fs', `${name}(${JSON.stringify(String(file))}) of node:fs`, more);
    };
    const later = (...args: unknown[]) => owner.receive((async () => read(...args))());
    Object.assign(module, { [`${name}Sync`]: read, [name]: callbackify(later) });
    promises[name] = later;
  }
  // Loggers such as pino write to the descriptors directly.
  const writeSync = (descriptor: number, data: string | Buffer): number => {
    if (descriptor !== 1 && descriptor !== 2) throw refusal(host, 'node:fs', 'write() of node:fs');
    owner.print(descriptor === 1 ? 'stdout' : 'stderr', String(data));
    return Buffer.byteLength(data);
  };
  return {
    ...module,
    promises,
    existsSync: (file: string) => isAllowed(file) && realFs.existsSync(file),
    writeSync,
    write(descriptor: number, data: string | Buffer, ...args: unknown[]) {
      const bytes = writeSync(descriptor, data);
      owner.complete(0, () => callbackOf(args)?.(null, bytes));
    },
    fsyncSync() {},
  };
}
