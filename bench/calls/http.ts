import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { sized } from '../lib/quick.ts';
import type { Figure } from '../lib/report.ts';

const SERVER = fileURLToPath(new URL('../../apps/server/bin/ml-server.js', import.meta.url));
const PORT = 14_040;
const REQUESTS = sized(1000, 20);

async function send(method: string, path: string, body?: string): Promise<string> {
  const response = await fetch(`http://127.0.0.1:${PORT}${path}`, { method, body: body ?? null });
  const text = await response.text();
  if (!response.ok) throw new RangeError(`${method} ${path}: ${text}`);
  return text;
}

async function cpuMicros(): Promise<number> {
  const [, seconds] = /^process_cpu_seconds_total (\S+)/m.exec(await send('GET', '/metrics')) ?? [];
  return Number(seconds) * 1e6;
}

/** The CPU time that `ml-server` takes for a request, while it holds this many ephemeral values and counters. */
export async function httpFigures(size: number): Promise<readonly Figure[]> {
  const folder = mkdtempSync(join(tmpdir(), 'bench-calls-'));
  const server = spawn(process.execPath, [
    SERVER,
    '-memberlist.bind-addr=127.0.0.1',
    '-memberlist.bind-port=0',
    '-server.http-listen-address=127.0.0.1',
    `-server.http-listen-port=${PORT}`,
    `-values.file-path=${join(folder, 'values')}`,
    '-log.level=error',
  ]);
  const requests = [
    ['PUT', '/ephemeral/{key}?ttl=1h', '"ann"'],
    ['GET', '/ephemeral/{key}'],
    ['GET', '/ephemeral'],
    ['POST', '/counters/{key}?durable=false', '1'],
    ['GET', '/counters/{key}'],
    ['GET', '/counters'],
  ] as const;
  const figures: Figure[] = [];
  try {
    while (
      !(await send('GET', '/api/v1/joined').then(
        () => true,
        () => server.exitCode !== null,
      ))
    )
      await sleep(200);
    for (const [method, path, body] of requests) {
      const count = path.includes('{key}') ? REQUESTS : 10;
      const round = async (times: number): Promise<void> => {
        for (let at = 0; at < times; at++)
          await send(method, `/api/v1${path.replace('{key}', `key-${at % size}`)}`, body);
      };
      await round(body === undefined ? count : Math.max(size, count));
      const before = await cpuMicros();
      await round(count);
      const value = ((await cpuMicros()) - before) / count;
      figures.push({ what: `\`${method} ${path}\` at ${size} keys`, unit: 'µs', value });
    }
    return figures;
  } finally {
    if (server.kill()) await once(server, 'exit');
    rmSync(folder, { recursive: true });
  }
}
