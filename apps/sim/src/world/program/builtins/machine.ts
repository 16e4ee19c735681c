import { EventEmitter } from 'node:events';
import { isLoopback } from '../network.ts';
import { TEMPORARY } from './disk/node-disk.ts';
import { callbackOf, type Exports, type Host } from './host.ts';
import { baseModule, refuse } from './refusal.ts';

/** The user and the group of every process. */
export const USER_ID = 1000;
const MEMORY_BYTES = 8 * 2 ** 30;

/** `node:os` of a Linux machine with two cores and one network interface. */
export function osModule(host: Host): Exports {
  const { owner } = host;
  const homedir = (): string => owner.env['HOME'] ?? '/home/node';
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
    ...baseModule(host, 'os'),
    homedir,
    userInfo: () => ({
      uid: USER_ID,
      gid: USER_ID,
      username: 'node',
      homedir: homedir(),
      shell: '/bin/sh',
    }),
    ...{ release: () => '6.0.0', version: () => 'simulated', machine: () => 'x86_64' },
    ...{ getPriority: () => 0, setPriority() {} },
    tmpdir: () => owner.env['TMPDIR'] ?? TEMPORARY,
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
  return { ...baseModule(host, 'dgram'), createSocket };
}
