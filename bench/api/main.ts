/**
 * What the API costs: `npm --prefix bench run api` after a build. It needs micromamba, for etcd.
 * Everything is counted in CPU time of the serving process, so that other work on the machine counts little.
 * Writes bench/results/api.md.
 */
import { type ChildProcess, fork } from 'node:child_process';
import type { AddressInfo } from 'node:net';
import { availableParallelism, cpus } from 'node:os';
import { type FastifyInstance, fastify } from 'fastify';
import { pagesOf } from '../../apps/server/test/support/pages.ts';
import { missTarget, writePage } from '../lib/outcome.ts';
import { sized } from '../lib/quick.ts';
import { type StatedLimit, verdict } from '../lib/verdict.ts';
import { type Call, sendFrom, sendLoads } from './load.ts';
import { cpuMs, KEY, observer } from './observer.ts';
import { routesTable } from './routes.ts';
import { valuesTable } from './values.ts';

const KEYS_AT_ONCE = 1000;
const HEARTBEATS_PER_S = 60;

const rounds = sized(7, 1);
const requestsARound = sized(2000, 50);
/** The first round is longer and does not count: compilers at run time need a while. */
const WARM_UP = 5;

/** A figure and what it must be. */
interface Row {
  readonly what: string;
  readonly value: string;
  readonly claim: string;
  readonly holds: boolean;
  readonly limit?: StatedLimit;
}

/** CPU time of one request, in microseconds. */
async function costOf(
  app: FastifyInstance,
  client: ChildProcess,
  { requests, ...call }: Call & { readonly requests: number },
): Promise<number> {
  const { port } = app.server.address() as AddressInfo;
  const since = process.cpuUsage();
  await sendFrom(client, { port, requests, calls: [call] });
  return (cpuMs(since) * 1000) / requests;
}

async function lookUps(client: ChildProcess): Promise<readonly Row[]> {
  const { cluster, member } = await observer(30);
  const api = pagesOf(member, cluster);
  const empty = fastify();
  empty.get('/', async () => ({}));
  for (const app of [api, empty]) await app.listen({ port: 0, host: '127.0.0.1' });
  const keys = Array.from({ length: KEYS_AT_ONCE }, (_, i) => `tenant-${i}/login`);
  const one = { path: '/api/v1/owners?key=tenant-42%2Flogin' };
  const many = { path: '/api/v1/owners', body: JSON.stringify({ keys }) };
  const costs = { empty: [] as number[], one: [] as number[], many: [] as number[] };
  for (let round = 0; round <= rounds; round++) {
    const requests = requestsARound * (round === 0 ? WARM_UP : 1);
    const now = {
      empty: await costOf(empty, client, { path: '/', requests }),
      one: await costOf(api, client, { ...one, requests }),
      many: await costOf(api, client, { ...many, requests: Math.ceil(requests / 10) }),
    };
    if (round === 0) continue;
    for (const name of ['empty', 'one', 'many'] as const) costs[name].push(now[name]);
  }
  for (const app of [api, empty]) await app.close();
  // What else the machine does only adds to a turn, so the cheapest one tells most.
  const single = Math.min(...costs.one);
  const rate = Math.min(...costs.empty) / single;
  const keysForOne = single / (Math.min(...costs.many) / KEYS_AT_ONCE);
  return [
    {
      what: 'Single lookups, beside the rate of an empty fastify route',
      value: `${(rate * 100).toFixed(0)}% (${single.toFixed(0)} µs each)`,
      claim: 'at least 60%',
      holds: rate >= 0.6,
    },
    {
      what: `Keys in requests of ${KEYS_AT_ONCE}, for each single lookup`,
      value: keysForOne.toFixed(0),
      claim: 'at least 20',
      holds: keysForOne >= 20,
    },
  ];
}

/** What one core spends while the heartbeats of 300 instances come in and a page reads the events. */
async function heartbeats(): Promise<readonly Row[]> {
  const { cluster, member, writer } = await observer(300);
  const { runtime } = cluster;
  const events = await pagesOf(member, cluster).inject({
    url: '/api/v1/events',
    payloadAsStream: true,
  });
  events.stream().resume();
  const run = async (seconds: number): Promise<number> => {
    const since = process.cpuUsage();
    for (let beat = 0; beat < seconds * HEARTBEATS_PER_S; beat++) {
      const heartbeatUnixS = Math.floor(runtime.clock.unixMs() / 1000);
      await writer.cas(KEY, (ring) => {
        const instance = ring?.instances[beat % ring.size];
        return instance && ring?.set(instance.with({ heartbeatUnixS }));
      });
      await runtime.runFor(1000 / HEARTBEATS_PER_S);
    }
    return cpuMs(since) / seconds / 1000;
  };
  await run(sized(30, 1));
  const share = await run(sized(60, 1));
  events.stream().destroy();
  return [
    {
      what: `300 instances, ${HEARTBEATS_PER_S} heartbeats a second, one page open: share of a core`,
      value: `${(share * 100).toFixed(1)}%`,
      claim: 'below 2%',
      holds: share < 0.02,
      limit: 'idle-cost',
    },
  ];
}

async function main(): Promise<void> {
  const client = fork(new URL(import.meta.url), ['load']);
  const values = await valuesTable(client);
  const routes = await routesTable();
  console.log(`${values}\n\n${routes}`);
  const rows = [...(await lookUps(client)), ...(await heartbeats())];
  client.kill();
  const table = [
    '| figure | measured | claim | |',
    '|---|---|---|---|',
    ...rows.map(
      ({ what, value, claim, holds, limit }) =>
        `| ${what} | ${value} | ${claim} | ${verdict(holds, limit)} |`,
    ),
  ].join('\n');
  console.log(table);
  const text = [
    '# What the API of ml-server costs',
    '',
    `- Node ${process.version} on ${availableParallelism()} × ${cpus()[0]?.model.trim()}`,
    '- `npm --prefix bench run api`',
    '',
    'Counted in CPU time of the serving process, all in one run. Requests come from another process over loopback, in',
    `turns of ${requestsARound}; the cheapest of ${rounds} counts. Heartbeats come by gossip in virtual time; what their sender spends is counted, too.`,
    '',
    table,
    '',
    'Each server below is a process of its own, with 16 connections. etcd is asked through its HTTP gateway, with serializable reads,',
    'and runs with `--unsafe-no-fsync` unless the write is durable.',
    '',
    values,
    '',
    'The routes and verbs below run in one process, without sockets. Each instance has 128 tokens, and none is confirmed by gossip.',
    '',
    routes,
    '',
  ].join('\n');
  writePage('results/api.md', text);
  if (rows.some(({ holds }) => !holds) || (values + routes).includes(verdict(false))) missTarget();
}

if (process.argv.includes('load')) sendLoads();
else {
  await main();
  process.exit();
}
