import { expect, test } from 'vitest';
import type { Conditions } from '../../src/studies/advise/conditions.ts';
import { measureLadders } from '../../src/studies/tuning/ladders.ts';
import { tuningPage } from '../../src/studies/tuning/report.ts';

const CONDITIONS: Conditions = {
  nodes: 12,
  zones: 1,
  rttMs: 1,
  zoneRttMs: 1,
  loss: 0,
  heartbeatPeriodMs: 15_000,
  tokens: 1,
  grafana: false,
};
const { signal } = new AbortController();

test('the page has the figures of the runs, a picture for each knob, and the command that wrote it', async () => {
  const found = await measureLadders({
    conditions: { ...CONDITIONS, nodes: 3 },
    seeds: 1,
    periods: 1,
    workers: 1,
    signal,
  });
  if (found === undefined) throw new TypeError('the ladders were not measured');
  expect(found.ladders.map(({ knob, rows }) => [knob.flag, rows.length])).toEqual([
    ['memberlist.gossip-interval', 5],
    ['memberlist.gossip-nodes', 5],
    ['memberlist.pullpush-interval', 5],
    ['memberlist.retransmit-factor', 5],
  ]);
  const { markdown, images } = tuningPage(found, 'ml-sim tuning --out x.md');
  expect(markdown).toContain('Written by `ml-sim tuning --out x.md`: 3 servers');
  expect(markdown).not.toMatch(/NaN|undefined|Infinity/);
  for (const [name, svg] of images) {
    expect(markdown).toContain(`](images/${name})`);
    expect(svg).toMatch(/^<svg xmlns="http:\/\/www\.w3\.org\/2000\/svg"/);
    expect(svg).not.toContain('NaN');
  }
  expect(images.size).toBe(5);
});

test('an interrupted study writes no page', async () => {
  const options = { conditions: CONDITIONS, seeds: 1, periods: 1, workers: 1 };
  expect(await measureLadders({ ...options, signal: AbortSignal.abort() })).toBeUndefined();
});
