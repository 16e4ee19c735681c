import type { FastifyInstance } from 'fastify';
import { host, pagesOf } from '../../apps/server/test/support/pages.ts';
import { run } from '../../apps/server/test/support/run-verb.ts';
import { sized } from '../lib/quick.ts';
import { verdict } from '../lib/verdict.ts';
import { cpuMs, observer } from './observer.ts';

const SIZES = sized([100, 1000], [3, 6]);
const ROUNDS = sized(3, 1);
const MAX_TURN_MS = 100;

const ROUTES = [
  ...['cluster', 'members', 'instances', 'instances/ingester-zone-a-0', 'tokens'],
  ...['safe-to-restart?target=ingester-zone-a-0', 'journal', 'series', 'verdicts'],
  ...['store', 'store/collectors%2Fml-ring', 'owners?key=a&tenant=t&shardSize=3'],
].map((path) => `/api/v1/${path}`);
const PAGES = [
  ...['/metrics', '/ring', '/ring?tokens=true', '/memberlist'],
  '/memberlist?viewKey=collectors/ml-ring&format=json-pretty',
];
const VERBS = ['members', 'ring show', 'ring owner a', 'ring plan add 3 zone-a', 'kv list', 'top'];

async function ask(app: FastifyInstance, what: string): Promise<unknown> {
  if (VERBS.includes(what)) return await run(app, what);
  const { statusCode } = await app.inject({ url: what, headers: { host } });
  // 503 is the restart gate's no.
  if (statusCode !== 200 && statusCode !== 503)
    throw new TypeError(`${what} answers ${statusCode}`);
  return undefined;
}

/** The CPU time of each route and verb. A second passes before each, so that no answer is cached. */
async function costsOf(size: number): Promise<ReadonlyMap<string, number>> {
  const { cluster, member } = await observer(size);
  const app = pagesOf(member, cluster);
  const costs = new Map<string, number>();
  for (let round = 0; round < ROUNDS; round++) {
    for (const what of [...ROUTES, ...PAGES, ...VERBS]) {
      await cluster.runtime.runFor(1000);
      const since = process.cpuUsage();
      await ask(app, what);
      costs.set(what, Math.min(costs.get(what) ?? Infinity, cpuMs(since)));
    }
  }
  return costs;
}

/** The routes and verbs that read a ring, at its usual size and at ten times that, as Markdown. */
export async function routesTable(): Promise<string> {
  const [usual, large] = [await costsOf(SIZES[0] ?? 0), await costsOf(SIZES[1] ?? 0)];
  const rows = Array.from(large, ([what, ms]) => {
    const target = VERBS.includes(what)
      ? ' | '
      : `≤ ${MAX_TURN_MS} | ${verdict(ms <= MAX_TURN_MS)}`;
    return `| \`${what}\` | ${usual.get(what)?.toFixed(1)} ms | ${ms.toFixed(1)} ms | ${target} |`;
  });
  const head = `| route or verb | ${SIZES.join(' instances | ')} instances | target | |`;
  return [head, '|---|---:|---:|---|---|', ...rows].join('\n');
}
