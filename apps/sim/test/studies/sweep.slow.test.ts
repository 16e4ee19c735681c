import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Cell } from '../../src/studies/sweep/cell.ts';
import { bestRows, columnsOf, speedOf } from '../../src/studies/sweep/columns.ts';
import { type CellResult, runCells } from '../../src/studies/sweep/node-cell-pool.ts';
import { sweepText } from '../../src/studies/sweep/report.ts';
import { sweepRow } from '../../src/studies/sweep/rows.ts';
import { bundled } from '../bundle.ts';
import { mlSim } from '../ml-sim.ts';

const SCENARIO = `description: Three servers write now and then.
nodes: 3
duration: 35s
config: { ring: { heartbeat_period: 5s, num_tokens: 2 } }
workload: { every: 500ms, from: 23s, until: 33s }
assert: [propagation p99 < 250ms, deaths == 0]
`;

let folder = '';
let file = '';

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'ml-sim-sweep-'));
  file = join(folder, 'small.yaml');
  writeFileSync(file, SCENARIO);
});

afterAll(() => rmSync(folder, { recursive: true }));

const VARY = ['--vary', 'memberlist.gossip_interval=100ms,400ms'];

describe('ml-sim sweep', () => {
  test('prints a row for each combination, in order, and fails for the rows whose assertions do not hold', async () => {
    const argv = ['sweep', file, ...VARY, '--vary', 'network.loss=0%,1%', '--workers', '1'];
    const { code, out, err } = await mlSim(argv);
    expect(code).toBe(1);
    const rows = out.split('\n').filter((line) => /^ +[14]00ms/.test(line));
    expect(rows.map((line) => line.trim().split(/ +/).slice(0, 3))).toEqual([
      ['100ms', '0%', '1/1'],
      ['100ms', '1%', '1/1'],
      ['400ms', '0%', '0/1'],
      ['400ms', '1%', '0/1'],
    ]);
    expect(out).toMatch(
      /FAILED memberlist\.gossip_interval=400ms network\.loss=0%: propagation p99 < 250ms {2}\(\d+ms, seed 1; 1 of 1 runs failed\)/,
    );
    expect(out).toMatch(/\nfailed: an assertion did not hold in 2 of 4 runs\n$/);
    expect(err).toMatch(/4 of 4 runs, \d+x real time/);
  });

  test('names the best combination, marks the best values, and leaves out empty columns', async () => {
    const [idle, html] = [join(folder, 'idle.yaml'), join(folder, 'idle.html')];
    const timeline = 'timeline: [{ at: 20s, for: 1s, block: { from: node-0, to: node-1 } }]';
    writeFileSync(idle, SCENARIO.replace(/workload.*/s, `${timeline}\nassert: [deaths == 0]`));
    const vary = ['--vary', 'memberlist.pull_push_interval=1s,30s', '--workers', '1'];
    const { out } = await mlSim(['sweep', idle, ...vary, '--html', html]);
    expect(out).toMatch(/^pull_push_interval +held +oldest heartbeat +traffic per node/m);
    expect(out.match(/^ +\d+s .*B\/s \*/gm)).toEqual([expect.stringMatching(/^ +30s/)]);
    expect(out.match(/^WARN +timeline.0.block/gm)).toHaveLength(1);
    const page = readFileSync(html, 'utf8');
    expect(page).toMatch(/<h1>(Fastest|Cheapest)/);
    expect(page).toMatch(
      /<h\d>(Fastest and c|C)heapest: [^<]*<\/h\d><pre>memberlist.pull_push_interval=30s</,
    );
    expect(page).toMatch(/<td class="best">[\d.]+ k?B\/s</);
    for (const text of ['including its start', 'a workload', 'timeline.0.block'])
      expect(page).toContain(text);
  });

  test('does not rank by heartbeat ages that differ only by their resolution', () => {
    const rows = [
      { settings: ['i=slow'], oldestHeartbeatMs: 5000, convergedMs: 4000, bytesPerNodeS: 100 },
      { settings: ['i=fast'], oldestHeartbeatMs: 6000, convergedMs: 1000, bytesPerNodeS: 200 },
    ];
    expect(speedOf(rows).title).toBe('converged');
    expect(speedOf([...rows, { ...rows[0], oldestHeartbeatMs: 9000 }]).title).toBe(
      'oldest heartbeat',
    );
  });

  test('does not rank by heartbeat ages that a fault has set, nor by deaths', () => {
    const rows = [
      {
        hasFaults: true,
        oldestHeartbeatMs: 605_000,
        convergedMs: 40_000,
        bytesPerNodeS: 1,
        deaths: 1,
      },
      {
        hasFaults: true,
        oldestHeartbeatMs: 640_000,
        convergedMs: 9000,
        bytesPerNodeS: 2,
        deaths: 2,
      },
    ];
    expect(speedOf(rows).title).toBe('converged');
    const deaths = columnsOf(rows).find(({ title }) => title === 'deaths');
    expect(bestRows(deaths, rows)).toEqual([]);
  });

  test("compares a product's outages, also if no row passes", async () => {
    const product = join(folder, 'pyroscope.yaml');
    writeFileSync(
      product,
      `description: A partition.
product: pyroscope
nodes: [{ name: node, count: 3 }]
duration: 6m
timeline: [{ at: 1m, partition: [node-2, rest], for: 3m }]
assert: [writes succeed between 1m and 5m]
`,
    );
    const { out } = await mlSim([
      'sweep',
      product,
      '--vary',
      'memberlist.rejoin_interval=0s,10s',
      '--workers',
      '1',
    ]);
    expect(out).toMatch(/held +write outage +query outage/);
    expect(out).toMatch(/ 10s +0\/1 +[\d.]+s \* +[\d.]+s \* +[\d.]+s {3}/);
  });

  test('counts the runs that broke each assertion', () => {
    const runs = ['a', 'b'].map((broken, seed) => ({
      cell: { seed },
      outcome: {
        verdicts: ['a', 'b'].map((text) => ({ text, held: text !== broken, found: '1' })),
        propagation: { count: 0 },
        undecided: [],
        warnings: [],
      },
    }));
    const report = {
      varied: [{ path: 'x' }],
      seeds: [0, 1],
      wanted: 1,
      rows: [sweepRow(['x=1'], runs)],
    };
    expect(sweepText(report).match(/\d of 2 runs failed/g)).toEqual(
      Array(2).fill('1 of 2 runs failed'),
    );
  });

  test('gives the same output twice, and writes the same rows to its files', async () => {
    const json = join(folder, 'out.json');
    const html = join(folder, 'out.html');
    const argv = ['sweep', file, '--vary', 'memberlist.gossip-interval=50ms', '--seeds', '2'];
    const first = await mlSim([...argv, '--workers', '1', '--json', json, '--html', html]);
    expect(first.code).toBe(0);
    expect(first.out).toContain('passed: every assertion held in 2 of 2 runs');
    const written = readFileSync(json, 'utf8');
    const again = await mlSim([...argv, '--workers', '1', '--json', json]);
    expect(again.out).toBe(first.out);
    expect(readFileSync(json, 'utf8')).toBe(written);
    expect(JSON.parse(written)).toMatchObject({
      complete: true,
      seeds: [1, 2],
      rows: [
        {
          settings: ['memberlist.gossip_interval=50ms'],
          held: 2,
          runs: [{ seed: 1 }, { seed: 2 }],
        },
      ],
    });
    const page = readFileSync(html, 'utf8');
    expect(page).toContain('<td>50ms</td><td>2/2</td>');
    expect(page).toContain('<svg');
  });

  test('prints the finished rows when it is interrupted, and says that some are missing', async () => {
    const controller = new AbortController();
    const stop = (text: string): void => {
      if (text.includes('1 of 2 runs')) controller.abort();
    };
    const { code, out } = await mlSim(
      ['sweep', file, ...VARY, '--workers', '1'],
      controller.signal,
      stop,
    );
    expect(code).toBe(1);
    expect(out).toMatch(/^ +100ms +1\/1 /m);
    expect(out).not.toMatch(/^ +400ms/m);
    expect(out).toContain('PARTIAL: interrupted after 1 of 2 rows');
  });

  test.each([
    [
      ['--vary', 'memberlist.gosip_interval=1s'],
      /--vary memberlist\.gosip_interval: .* did you mean memberlist\.gossip_interval/,
    ],
    [['--vary', 'gossip_nodes=1'], /did you mean memberlist\.gossip_nodes/],
    [['--vary', 'memberlst.gossip_nodes=1'], /did you mean memberlist\.gossip_nodes/],
    [['--vary', 'netwrk.loss=1%'], /did you mean network\?/],
    [['--vary', 'network.lost=1%'], /did you mean network\.loss/],
    [['--vary', 'network.zzz=1'], /write network\. and one of mode, .*loss/],
    [
      ['--vary', 'memberlist.gossip_interval=soon'],
      /--vary memberlist\.gossip_interval=soon: .*"soon", which is not a duration/,
    ],
    [['--vary', 'network.loss=200%'], /--vary network\.loss=200%: write a fraction such as 1%/],
    [
      ['--vary', 'memberlist.gossip_nodes=2,2'],
      /--vary memberlist\.gossip_nodes: "2" is given twice/,
    ],
    [
      ['--vary', 'memberlist.gossip_nodes'],
      /--vary takes path=value,value,…,.* not "memberlist\.gossip_nodes"/,
    ],
    [[...VARY, ...VARY], /--vary memberlist\.gossip_interval is given twice/],
    [[...VARY, '--seeds', '6000'], /are 12000 runs, and at most 10000 can be made/],
    [[...VARY, '--seads', '2'], /sweep has no flag "--seads": did you mean --seeds\?/],
    [[...VARY, '--workers', '0'], /--workers takes an integer from 1 to 256, not "0"/],
    [[], /sweep needs --vary/],
  ])('%j ends with 2 and says what to write', async (argv, message) => {
    const { code, err } = await mlSim(['sweep', file, ...argv]);
    expect(err).toMatch(message);
    expect(code).toBe(2);
  });

  test('takes values with commas', async () => {
    const list = 'assert=["deaths == 0","unseen writes == 0"],[]';
    const { code, out } = await mlSim(['sweep', file, '--vary', list, '--workers', '1']);
    expect(code).toBe(0);
    expect(out).toContain('runs 2 rows');
  });
});

// That threads give the same results as the calling thread is tested in sweep.simulation.ts.
test('an invalid scenario ends a sweep, with and without worker threads', async () => {
  const set = ['memberlist.gossip_interval=soon'];
  const cell: Cell = { row: 0, seed: 1, source: 's', yaml: SCENARIO, set };
  await using bundle = await bundled('../src/studies/sweep/node-cell-worker.ts');
  const message = /"soon", which is not a duration/;
  await expect(all(runCells([cell, cell], { workers: 1 }))).rejects.toThrow(message);
  const threads = runCells([cell, cell], { workers: 2, script: bundle.script });
  await expect(all(threads)).rejects.toThrow(message);
});

async function all(results: AsyncIterable<CellResult>): Promise<readonly CellResult[]> {
  const found: CellResult[] = [];
  for await (const result of results) found.push(result);
  return found;
}
