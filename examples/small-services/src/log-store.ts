/** One replica's disk, behind HTTP, and the client for it. */
import { once } from 'node:events';
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';

const { POD_IP = '127.0.0.1', LOG_FOLDER = tmpdir() } = process.env;
export const addr = `${POD_IP}:8080`;

const server = createServer(async (request, response) => {
  try {
    const file = join(LOG_FOLDER, `log-${encodeURIComponent(request.url ?? '')}`);
    if (request.method === 'POST') appendFileSync(file, `${await text(request)}\n`);
    response.end(request.method === 'GET' && existsSync(file) ? readFileSync(file) : '');
  } catch (error) {
    response.writeHead(500).end(String(error));
  }
});
await once(server.listen(8080, POD_IP), 'listening');

interface Replica {
  readonly addr: string;
}

export const urlOf = (to: Replica, stream: string): string =>
  `http://${to.addr}/${encodeURIComponent(stream)}`;

export async function linesAt(to: Replica, stream: string, signal: AbortSignal): Promise<string[]> {
  const response = await fetch(urlOf(to, stream), { signal });
  if (!response.ok) throw new RangeError(`${to.addr} answers ${response.status}`);
  return (await response.text()).split('\n').filter(Boolean);
}
