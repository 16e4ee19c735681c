import { Readable } from 'node:stream';
import type { FastifyInstance } from 'fastify';
import { readCommand } from '../../src/cli/command.ts';
import { ApiClient } from '../../src/cli/verbs/api-client.ts';
import { host } from './pages.ts';

/**
 * Runs a command line against pages in virtual time. Returns its exit code and what it printed.
 * @param waits after how many waits a verb that polls is interrupted, or after how many lines one that streams
 */
export async function run(app: FastifyInstance, line: string | string[], waits = 0) {
  const command = readCommand(Array.isArray(line) ? line : line.split(' '), {});
  if (command.type !== 'verb') throw new TypeError(`${line} is no verb`);
  const { verb, args, options } = command.verb;
  let text = '';
  let left = waits;
  const ending = new AbortController();
  const fetch = async (url: string | URL | Request, init: RequestInit = {}) => {
    const isStream = String(url).includes('-events');
    const answer = await app.inject({
      payloadAsStream: isStream,
      method: (init.method ?? 'GET') as 'GET',
      url: new Request(url).url.replace('http://node', ''),
      headers: { ...Object.fromEntries(new Headers(init.headers)), host },
      ...(typeof init.body === 'string' && { payload: init.body }),
    });
    const headers = { 'content-type': String(answer.headers['content-type']) };
    const stream = isStream ? answer.stream() : undefined;
    const body = stream ? Readable.toWeb(stream) : Uint8Array.from(answer.rawPayload);
    init.signal?.addEventListener('abort', () => stream?.destroy());
    return new Response(body, { status: answer.statusCode, headers });
  };
  const api = new ApiClient({ url: 'http://node', fetch });
  const terminal = {
    write: (more: string) => {
      text += more;
      if (text.split('\n').length > waits) ending.abort();
    },
    warn: () => {},
    ending: ending.signal,
    now: () => 0,
    rows: undefined,
    wait: async () => left-- > 0,
  };
  return { code: await verb.run({ api, args, options, terminal }), text };
}
