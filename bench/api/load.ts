import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { Agent, request } from 'node:http';

/** One request. Its default method is POST if it has a body, and otherwise GET. */
export interface Call {
  readonly path: string;
  readonly method?: string;
  readonly body?: string;
  /** The answer is a stream, which the client closes after this text. */
  readonly until?: string;
}

/** What to send: the calls in turn, until there have been so many requests. */
export interface Load {
  readonly requests: number;
  readonly port: number;
  readonly calls: readonly Call[];
}

const CONNECTIONS = 16;
const agent = new Agent({ keepAlive: true, maxSockets: CONNECTIONS });

function send(port: number, call: Call): Promise<void> {
  const { path, body, until, method = body === undefined ? 'GET' : 'POST' } = call;
  const headers = body === undefined ? {} : { 'content-type': 'application/json' };
  return new Promise((resolve, reject) => {
    request({ agent, host: '127.0.0.1', port, path, method, headers }, (answer) => {
      if (answer.statusCode !== 200) reject(new TypeError(`${path} answers ${answer.statusCode}`));
      answer.once('close', resolve).on('data', (chunk: Buffer) => {
        if (until !== undefined && chunk.includes(until)) answer.destroy();
      });
    })
      .once('error', reject)
      .end(body);
  });
}

/** Sends what the parent process asks for, and tells when it is done. */
export function sendLoads(): void {
  process.on('message', async ({ requests, port, calls }: Load) => {
    let sent = 0;
    const connection = async (): Promise<void> => {
      while (sent < requests) await send(port, calls[sent++ % calls.length] as Call);
    };
    await Promise.all(Array.from({ length: CONNECTIONS }, connection));
    process.send?.('done');
  });
}

/** Has a process that runs {@link sendLoads} send a load. */
export async function sendFrom(client: ChildProcess, load: Load): Promise<void> {
  client.send(load);
  await once(client, 'message');
}
