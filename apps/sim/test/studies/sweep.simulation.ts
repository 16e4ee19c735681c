import { expect, test } from 'vitest';
import type { Cell } from '../../src/studies/sweep/cell.ts';
import { type CellResult, runCells } from '../../src/studies/sweep/node-cell-pool.ts';
import { bundled } from '../bundle.ts';

const SCENARIO = `description: Three servers write now and then.
nodes: 3
duration: 35s
config: { ring: { heartbeat_period: 5s, num_tokens: 2 } }
workload: { every: 500ms, from: 23s, until: 33s }
`;

test('worker threads give the same results as the calling thread', async () => {
  const cells: readonly Cell[] = [1, 2, 3].map((seed) => ({
    row: 0,
    seed,
    source: 'small.yaml',
    yaml: SCENARIO,
    set: ['memberlist.gossip_nodes=2'],
    heartbeats: { fromMs: 23_000, untilMs: 33_000 },
  }));
  await using bundle = await bundled('../src/studies/sweep/node-cell-worker.ts');
  const here = await all(runCells(cells, { workers: 1 }));
  const there = await all(runCells(cells, { workers: 2, script: bundle.script }));
  expect(there).toEqual(here);
  expect(new Set(here.map(({ outcome }) => outcome.traceSha256)).size).toBe(3);
  expect(here[0]?.outcome.heartbeats).toMatchObject({ missing: 0 });
  expect(here[0]?.outcome.heartbeats?.heartbeats).toBeGreaterThanOrEqual(5);
});

async function all(results: AsyncIterable<CellResult>): Promise<readonly CellResult[]> {
  const found: CellResult[] = [];
  for await (const result of results) found.push(result);
  return found.toSorted((a, b) => a.cell.seed - b.cell.seed);
}
