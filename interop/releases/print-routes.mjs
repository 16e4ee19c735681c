// Preloaded into a server, so that it prints each route that it registers.
import diagnostics from 'node:diagnostics_channel';

diagnostics.subscribe('fastify.initialization', ({ fastify }) => {
  fastify.addHook('onRoute', (route) => {
    for (const method of [route.method].flat()) console.log(`ROUTE ${method} ${route.url}`);
  });
});
