import { readdirSync, readFileSync } from 'node:fs';

function read(pid: number, file: string, pattern: RegExp): number {
  return Number(pattern.exec(readFileSync(`/proc/${pid}/${file}`, 'utf8'))?.[1]);
}

/** The CPU time of all running threads. The scheduler counts it exactly, whereas `stat` has ticks of 10 ms. */
export function cpuMs(pid: number): number {
  const threads = readdirSync(`/proc/${pid}/task`);
  return threads.reduce((ms, id) => ms + read(pid, `task/${id}/schedstat`, /(\d+)/) / 1e6, 0);
}

export function rssMiB(pid: number): number {
  return read(pid, 'status', /^VmRSS:\s*(\d+) kB/m) / 1024;
}

/** The RSS without the pages of the program file, which all processes share. */
export function memoryMiB(pid: number): number {
  return read(pid, 'status', /^RssAnon:\s*(\d+) kB/m) / 1024;
}

/** What the loopback of the process's network namespace has carried, and the namespace's open TCP sockets. */
export function networkUsage(
  pid: number,
): Readonly<Record<'bytes' | 'packets' | 'sockets', number>> {
  return {
    bytes: read(pid, 'net/dev', /lo:\s*(\d+)/),
    packets: read(pid, 'net/dev', /lo:\s*\d+\s+(\d+)/),
    sockets: read(pid, 'net/sockstat', /TCP: inuse (\d+)/),
  };
}
