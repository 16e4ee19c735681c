import { createServer, type IncomingMessage, type Server } from 'node:http';
import { json } from 'node:stream/consumers';
import { InvalidKeyError, ValuesFullError } from '@ml/kv';
import { register } from 'prom-client';
import { checkSchema } from './model.ts';
import type { Monitor } from './monitor.ts';

type Answer = readonly [status: number, body: unknown];

/** The HTTP API. Any process can answer any request, since each has all checks and their states. */
export function createApi(monitor: Monitor): Server {
  return createServer(async (request, response) => {
    const [status, body] = await answer(monitor, request).catch(refusalOf);
    response.writeHead(status).end(typeof body === 'string' ? body : JSON.stringify(body));
  });
}

async function answer(
  { kv, ring, checks, states, tasks }: Monitor,
  request: IncomingMessage,
): Promise<Answer> {
  const [, kind, ...path] = (request.url ?? '').split('/');
  const key = path.join('/');
  switch (`${request.method} ${kind}`) {
    case 'GET ready': {
      const reason = await ring.waitingFor();
      return reason === undefined ? [200, 'ready'] : [503, reason];
    }
    case 'GET metrics':
      return [200, await register.metrics()];
    case 'GET usage':
      return [200, await kv.counters({ prefix: 'usage/' })];
    case 'GET checks': {
      const check = await checks.get(key);
      if (check === undefined) return [404, 'no such check'];
      return [200, { check, state: await states.get(key), owner: tasks.owner(key)?.id }];
    }
    case 'PUT checks': {
      const { data, error } = checkSchema.safeParse(await json(request));
      if (error) return [400, error.issues];
      // The client's next request may go to another process.
      await checks.set(key, data, { waitForReplicas: true });
      return [200, data];
    }
    case 'DELETE checks':
      return (await checks.delete(key, { waitForReplicas: true }))
        ? [200, {}]
        : [404, 'no such check'];
    default:
      return [404, 'no such route'];
  }
}

function refusalOf(error: unknown): Answer {
  if (error instanceof SyntaxError || error instanceof InvalidKeyError) return [400, error.message];
  return [error instanceof ValuesFullError ? 507 : 500, String(error)];
}
