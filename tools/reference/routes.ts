import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { endpoints } from '../../apps/server/src/http/api/endpoints/index.ts';
import { baseServer } from '../../apps/server/src/http/base-server.ts';
import { consoleRoutes } from '../../apps/server/src/http/routes/console.ts';
import { serviceServer } from '../../apps/server/src/http/service-server.ts';
import { withPages } from '../../apps/server/test/support/pages.ts';
import { code, table } from './markdown.ts';

/** The routes outside the OpenAPI document, which carry no summary: a method with its paths, and what they answer. */
const PAGES: Readonly<Record<string, string>> = {
  'GET / /ui /ui/*': 'The [console](../guides/console.md).',
  'GET /admin': 'A list of the pages.',
  'GET /ready /-/ready': '200 `ready`, or 503 with the reason.',
  'GET /-/healthy': '200 while the process answers.',
  'GET /metrics': '[Metrics](metrics.md) for Prometheus.',
  'GET /memberlist':
    'Members, keys and messages. Takes `downloadKey`, or `viewKey` or `viewMsg` with a `format`: `json`, `json-pretty`, or anything else for plain text.',
  'POST /memberlist':
    '`deleteMessages=true` clears the message history. `deleteKey=<key>` deletes a key on all members. To delete a key that is in use, also send `confirm=<key>`.',
  'GET /ring /ring/:name /:name/ring': 'The instances of a ring. `tokens=true` lists their tokens.',
  'POST /ring /ring/:name /:name/ring':
    '`forget=<id>` removes an instance, and answers 302. `force=true` skips the [guard](verdicts.md#guards).',
  'GET /partition-ring /partition-ring/*': 'The first partition ring, or the one with that key.',
  'GET /services': 'The parts of the node, and their states.',
  'GET /config': 'The running configuration as YAML. Takes `mode=diff` or `mode=defaults`.',
  'GET /api/v1/status/config /api/v1/status/config/diff /api/v1/status/config/default':
    "The configuration at Pyroscope's paths.",
  'GET /api/v1/status/buildinfo': 'Version and revision as JSON.',
  'GET /api/v1/openapi.json /api/swagger.json': 'The OpenAPI document, and a redirect to it.',
  'GET /debug/pprof /debug/pprof/* /debug/fgprof': '404, with how to profile Node instead.',
  'DELETE /api/v1/service/missing':
    'Only in `ml-server attach`: stops reporting the missing member `id`.',
  'GET /api/v1/service': 'Only in `ml-server attach`: members, links, jobs and maps as JSON.',
  'GET /ui/playground': 'Only in `ml-server dev`: its nodes.',
  'POST /ui/playground': 'Only in `ml-server dev`: `kill=<name>` or `revive=<name>`.',
};

/** @throws unless the page has exactly the routes that the servers register */
export async function routesPage(): Promise<string> {
  const pages = Object.entries(PAGES).map(([routes, about]) => {
    const [method = '', ...paths] = routes.split(' ');
    return { method, paths, about };
  });
  const described = [
    ...pages.flatMap(({ method, paths }) => paths.map((path) => `${method} ${path}`)),
    ...endpoints.map(({ method, path }) => `${method} /api/v1${path.replace(/\{\w+\}$/, '*')}`),
  ];
  const served = await servedRoutes();
  const stray = [...served, ...described].filter(
    (one) => served.has(one) !== described.includes(one),
  );
  if (stray.length > 0) {
    throw new TypeError(
      `add to PAGES in tools/reference/routes.ts, or remove: ${stray.join(', ')}`,
    );
  }
  const apiRows = endpoints.map(({ method, path, query, summary }) => {
    const parameters = Object.entries(query.shape).map(([name, schema]) =>
      schema.safeParse(undefined).success ? code(name) : `${code(name)} (required)`,
    );
    return [method, code(`/api/v1${path}`), parameters.join(', '), summary];
  });
  const pageRows = pages.map(({ method, paths, about }) => [
    method,
    paths.map(code).join(', '),
    about,
  ]);
  return `# HTTP routes

\`ml-server\` serves these on port 4040. Changes, values and \`/config\` need [the admin token](security.md#the-pages-of-ml-server) or, if there is none, a local request.

## API

\`/api/v1/openapi.json\` has the schemas of parameters, bodies and answers. An error is \`application/problem+json\`, whose \`next\` says what to do.

${table(['method', 'path', 'query', 'meaning'], apiRows)}

## Pages and probes

The pages of members, rings and services answer JSON if \`Accept\` contains \`application/json\`.

${table(['method', 'path', 'meaning'], pageRows)}
`;
}

/** The routes of a node, of `attach` and of `dev`. */
async function servedRoutes(): Promise<ReadonlySet<string>> {
  const routes = new Set<string>();
  const record = (message: unknown): void => {
    // Fastify publishes each new instance on this channel.
    const { fastify } = message as { fastify: ReturnType<typeof baseServer> };
    fastify.addHook('onRoute', ({ method, url }) => {
      if (method !== 'HEAD') routes.add(`${method} ${url}`);
    });
  };
  const unused = (): never => {
    throw new TypeError('no request is sent');
  };
  subscribe('fastify.initialization', record);
  try {
    await withPages(async (app) => void (await app.ready()));
    await serviceServer({ view: unused, dismiss: unused }).ready();
    consoleRoutes(baseServer(), { playground: { nodes: unused, turn: unused } });
  } finally {
    unsubscribe('fastify.initialization', record);
  }
  return routes;
}
