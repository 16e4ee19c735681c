import { readFileSync } from 'node:fs';

/** Linux counts CPU time in these. */
const TICK_MS = 10;

export function cpuMs(pid: number): number {
  const [, fields = ''] = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ');
  const [user, system] = fields.split(' ').slice(11);
  return (Number(user) + Number(system)) * TICK_MS;
}

/** Without the pages of the program file, which all processes share. */
export function memoryMiB(pid: number): number {
  const status = readFileSync(`/proc/${pid}/status`, 'utf8');
  return Number(/^RssAnon:\s*(\d+) kB/m.exec(status)?.[1]) / 1024;
}
