import { type FastifyInstance, fastify } from 'fastify';
import { MAX_FORM_BYTES } from './form.ts';
import { compressAnswers } from './gzip.ts';
import { prefixOf } from './prefix.ts';

/** Limit for receiving a whole request, in milliseconds. As -server.http-read-timeout in dskit. */
const REQUEST_TIMEOUT_MS = 30_000;

function noCompiler(): never {
  throw new TypeError('routes are checked by zod, not by a JSON Schema');
}

/** A server without routes: limits, compression, and redirects that keep a proxy's prefix. */
export function baseServer(): FastifyInstance {
  const app = fastify({
    bodyLimit: MAX_FORM_BYTES,
    requestTimeout: REQUEST_TIMEOUT_MS,
    keepAliveTimeout: 120_000,
    forceCloseConnections: true,
    logger: false,
    routerOptions: { ignoreTrailingSlash: true },
    // No route has a JSON Schema. By default Fastify would still load its two schema compilers, which are 110 files.
    schemaController: {
      compilersFactory: { buildValidator: noCompiler, buildSerializer: noCompiler },
    },
  });
  compressAnswers(app);
  app.addHook('onRequest', (_request, reply, done) => {
    reply.header('x-content-type-options', 'nosniff');
    done();
  });
  app.addHook('onSend', (request, reply, _payload, done) => {
    const location = reply.getHeader('location');
    if (typeof location === 'string' && location.startsWith('/')) {
      reply.header('location', prefixOf(request) + location);
    }
    done();
  });
  return app;
}
