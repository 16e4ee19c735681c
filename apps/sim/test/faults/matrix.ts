// A cell is an entry of a timeline. It runs beside the same scenario without one thing: its verb, an option, or a repetition.

import { dirname, join } from 'node:path';
import { MlError } from '@ml/runtime';
import { readScenario, runScenario, type SimCluster } from '../../src/index.ts';
import { programFiles } from '../program/program.ts';
import { EXAMPLES, SILENT } from './matrix-cells.ts';

const ZONED = [{ count: 4, zones: ['a', 'b'] }];
const RING = { heartbeat_period: '2s', num_tokens: 4 };
export const WORLDS = {
  members: { mode: 'membership', nodes: ZONED },
  servers: { nodes: ZONED, config: { ring: RING } },
  sidecars: {
    nodes: ZONED,
    network: { mode: 'datagram' },
    config: {
      health_check: { url: 'http://app/up' },
      ring: { ...RING, lifecycler: 'classic', tokens_file_path: '/tokens' },
    },
  },
  product: {
    product: 'pyroscope',
    nodes: [
      { count: 3, zones: ['a', 'b'], component: 'ingester' },
      { count: 1, zone: 'b', component: 'querier' },
    ],
  },
  program: {
    program: 'app.mjs',
    nodes: 3,
    hostnames: ['app'],
    replace: { './db.mjs': 'fake.mjs', './cache.mjs': 'fake.mjs' },
  },
};
export type World = keyof typeof WORLDS;

/** Logs all that a fault can change: its clock, its fakes, DNS, and what its peers send. It is slow to shut down. */
const app = (version: number) => `
  import { lookup } from 'node:dns/promises';
  import { connect, createServer } from 'node:net';
  import * as cache from './cache.mjs';
  import * as db from './db.mjs';
  const hear = (socket) => socket.on('data', (bytes) => console.log('' + bytes)).on('error', ({ code }) => console.log(code));
  createServer((socket) => hear(socket).on('data', () => socket.write('answer'))).listen(7000);
  process.once('SIGTERM', () => setTimeout(process.exit, 1500));
  const peers = {};
  setInterval(async () => {
    console.log(${version}, process.env.VERSION, Date.now());
    for (const [name, fake] of Object.entries({ db, cache })) fake.get().then(() => console.log(name), () => {});
    const found = await lookup('app', { all: true }).catch(() => []);
    console.log(found.length, 'peers');
    for (const { address } of found) {
      if (!peers[address]?.writable) peers[address] = hear(connect(7000, address));
      peers[address].write('question');
    }
  }, 1000);`;

/** The path of a scenario that lies beside the program's files. */
export function scenarioPath(): string {
  const fake = 'export const get = async () => {};';
  const files = {
    'app.mjs': app(1),
    'next.mjs': app(2),
    'fake.mjs': fake,
    'db.mjs': fake,
    'cache.mjs': fake,
  };
  return join(dirname(programFiles(files)), 'scenario.yaml');
}

export function yamlOf(world: World, timeline: readonly object[], duration = '30s'): string {
  return JSON.stringify({ description: 'A cell.', duration, ...WORLDS[world], timeline });
}

export interface Cell {
  readonly name: string;
  readonly timeline: readonly object[];
  readonly without: readonly object[];
  /** Whether it tries the verb or an option, which some world must inject. The others try timing and selectors. */
  readonly isCore: boolean;
}

export function cellsOf(verb: string): readonly Cell[] {
  const { base, others = [], options = {}, around = [], needs } = EXAMPLES[verb];
  const entry = (details = base, more = {}) => ({ at: '8s', [verb]: details, ...more });
  const cell = (name: string, own: object, without: readonly object[], isCore = false): Cell => ({
    name: `${verb} ${name}`.trim(),
    timeline: [...around, own],
    without: [...around, ...without],
    isCore,
  });
  const [once, twice] = [{ for: '4s' }, { every: '10s', times: 2 }];
  /** The example with another selector in the place of node-1. */
  const selecting = (texts: unknown) =>
    JSON.parse(JSON.stringify(base).replace('"node-1"', JSON.stringify(texts)));
  const gone = { at: '1500ms', replace_machine: { nodes: 'node-2', after: '1s' } };
  const selectors = [
    cell('all at 0s', entry(selecting('all'), { at: '0s' }), [
      entry(selecting('node-0'), { at: '0s' }),
    ]),
    {
      name: `${verb} stale name`,
      timeline: [gone, ...around, entry(selecting(['node-1', 'node-2']))],
      without: [gone, ...around, entry()],
      isCore: false,
    },
  ];
  return [
    cell('', entry(), [], true),
    ...others.map((details) => cell(JSON.stringify(details), entry(details), [], true)),
    ...Object.entries(options).flatMap(([key, values]) =>
      values.map((value): Cell => {
        const { keys, around: others = around } = needs?.[key] ?? {};
        return {
          name: `${verb} ${key}: ${JSON.stringify(value)}`,
          timeline: [...others, entry({ ...Object(base), [key]: value }, keys)],
          without: [...others, entry(base, keys)],
          isCore: true,
        };
      }),
    ),
    cell('for', entry(base, once), [entry()]),
    cell('every', entry(base, twice), [entry()]),
    cell('for every', entry(base, { ...once, ...twice }), [entry(base, once)]),
    ...['reject', 'one-way'].map((mode) => cell(mode, entry(base, { mode }), [entry()])),
    ...(JSON.stringify(base).includes('"node-1"') ? selectors : []),
  ];
}

type Verdict = 'effect' | 'refused' | 'warns' | 'silent';

/** Judges cells. It makes each run once. */
export function judge(duration?: string): (world: World, cell: Cell) => Promise<Verdict> {
  const path = scenarioPath();
  const runs = new Map<string, ReturnType<typeof observe>>();
  const run = (yaml: string) => runs.get(yaml) ?? runs.set(yaml, observe(path, yaml)).get(yaml);
  return async (world, { timeline, without }) => {
    const own = await run(yamlOf(world, timeline, duration));
    if (own === undefined) return 'refused';
    const other = await run(yamlOf(world, without, duration));
    if (own.seen !== other?.seen) return 'effect';
    const place = `timeline.${timeline.length - 1}`;
    return own.warnings.some((text) => text.startsWith(place)) ? 'warns' : 'silent';
  };
}

/** What the nodes did; undefined if the scenario is refused. */
async function observe(path: string, yaml: string) {
  // The labels of faults enter the trace, and would make every cell differ.
  const onCluster = (cluster: SimCluster) => Object.assign(cluster, { note: () => {} });
  try {
    const result = await runScenario(readScenario(path, yaml), { onCluster });
    const { program, nodes, samples, traceSha256, verdicts, warnings = [] } = result;
    const crash = verdicts.find(({ text }) => text !== 'the scenario ran as written');
    if (crash) throw new Error(crash.found);
    const seen = program ? [program.logs, program.lives] : [traceSha256, nodes, samples];
    return { warnings, seen: JSON.stringify(seen) };
  } catch (error) {
    if (MlError.is(error, 'ML_SIM_SCENARIO') || MlError.is(error, 'ML_SIM_USAGE')) return undefined;
    throw error;
  }
}

/** What is wrong with a verdict: a cell is silent without a reason, or has a reason and is not silent. */
export function complaint(world: World, cell: Cell, verdict: Verdict): readonly string[] {
  const name = `${world}: ${cell.name}`;
  const isListed = SILENT.some(([pattern]) => pattern.test(name));
  const isRight = verdict === 'silent' ? isListed : !isListed || verdict !== 'effect';
  return isRight
    ? []
    : [`${name} is ${isListed ? 'listed as silent, and has an effect' : 'silent'}`];
}
