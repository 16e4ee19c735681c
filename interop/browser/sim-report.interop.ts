import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { readScenario, runScenario } from '@ml/sim';
import axe, { type AxeResults } from 'axe-core';
import { afterAll, beforeAll, expect, test } from 'vitest';

import { runHtml } from '../../apps/sim/src/report/run-html.ts';
import { sweepHtml } from '../../apps/sim/src/studies/sweep/report.ts';
import { Browser } from '../harness/browser.ts';

const MARKUP = '</script><b id=injected>';
const SCENARIO = `
description: ${MARKUP}
mode: membership
nodes: 4
duration: 5m
timeline:
  - { at: 1m, note: "${MARKUP}" }
  - { at: 2m, kill: node-2, for: 90s }
assert: [members == 4 after 10s, false deaths == 0]`;

const folder = mkdtempSync(join(tmpdir(), 'ml-sim-report-'));
const file = pathToFileURL(join(folder, 'report.html'));
let browser: Browser;

beforeAll(async () => {
  writeFileSync(file, runHtml(await runScenario(readScenario('crash', SCENARIO))));
  browser = await Browser.start();
});

afterAll(async () => {
  await browser[Symbol.asyncDispose]();
  rmSync(folder, { recursive: true });
});

test.each([
  ['light', 1280],
  ['dark', 1280],
  ['light', 360],
] as const)(
  'the report is self-contained and accessible: %s, %d px',
  async (colorScheme, width) => {
    const { page, complaints, requests } = await browser.open({
      colorScheme,
      viewport: { width, height: 800 },
    });
    await page.goto(file.href);
    await page.waitForSelector('.lane');
    expect(await page.locator('.lane .name').allTextContents()).toEqual(
      [0, 1, 2, 3].map((n) => `node-${n}`),
    );
    expect(await page.locator('.label').allTextContents()).toEqual([
      'members == 4 after 10s',
      `note: ${MARKUP}`,
      'kill node-2',
    ]);
    expect(await page.locator('#injected').count()).toBe(0);
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(width);
    const { violations }: AxeResults = await page.evaluate(`${axe.source}; axe.run()`);
    expect(violations.map(({ id, nodes }) => `${id}: ${nodes[0]?.html}`)).toEqual([]);
    expect(requests.filter((url) => !url.startsWith('data:'))).toEqual([file.href]);
    expect(complaints).toEqual([]);
  },
);

test('dragging zooms, and a click on a lane shows its log', async () => {
  const { page } = await browser.open({ viewport: { width: 1280, height: 1200 } });
  await page.goto(file.href);
  const track = page.locator('[data-lane="node-1"] .track');
  await track.waitFor();
  const { x = 0, y = 0, width = 0 } = (await track.boundingBox()) ?? {};
  await page.mouse.move(x + width * 0.335, y + 10);
  await page.mouse.down();
  await page.mouse.move(x + width * 0.602, y + 10);
  await page.mouse.up();
  expect(await page.textContent('#range')).toBe('100s to 180s');
  expect(await page.locator('.label').allTextContents()).toEqual([
    'members == 4 after 10s',
    'kill node-2',
  ]);
  await track.click();
  expect(new Set(await page.locator('#log code').allTextContents())).toEqual(
    new Set(['', 'node-1']),
  );
  await page.click('[data-check]');
  expect(await page.textContent('#log .current')).toContain('Failed: members == 4 after 10s');
  await page.click('#zoom-all');
  expect(await page.textContent('#range')).toBe('0s to 300s');
});

test('a failed total has a time and a Show button, in the unit of its row', async () => {
  const totals = pathToFileURL(join(folder, 'totals.html'));
  const scenario = `
description: totals
nodes: 4
duration: 3m
workload: { every: 1s }
timeline: [{ at: 100s, kill: node-2 }]
assert: [detection max < 1ms, propagation p99 < 1ms, suspicions < 2, members == 4 after 10s]`;
  writeFileSync(totals, runHtml(await runScenario(readScenario('totals', scenario))));
  const { page } = await browser.open();
  await page.goto(totals.href);
  const shown = expect.stringMatching(/^Show [\d.]+m?s$/);
  expect(await page.locator('[data-check]').allTextContents()).toEqual(Array(4).fill(shown));
  await page.locator('li', { hasText: 'detection max' }).getByRole('button').press('Enter');
  expect(await page.textContent('#log .current')).toContain('Failed: detection max');
});

test("a sweep's chart is labelled, marks failures, spreads its points and follows the theme; a failed row has no star", async () => {
  const rows = [
    ['50ms', 90, 9000, 1],
    ['100ms', 160, 5000, 1],
    ['200ms', 300, 2800, 1],
    ['210ms', 305, 2790, 1],
    ['30s', 90_000, 400, 0],
  ].map(([value, p99Ms, bytesPerNodeS, held]) => ({
    settings: [`memberlist.gossip_interval=${value}`],
    runs: [{ outcome: { verdicts: [{}], warnings: [] } }],
    failed: held ? [] : [{ text: 'propagation p99 < 2s', found: '90s', seed: 1 }],
    ...{ p99Ms, bytesPerNodeS, held, undecided: [], deaths: 0, falseDeaths: 0, convergedMs: 1 },
  }));
  const sweep = pathToFileURL(join(folder, 'sweep.html'));
  const varied = [{ path: 'memberlist.gossip_interval' }];
  const head = { scenario: 's', description: '', commit: 'c', seeds: [1], wanted: 5 };
  writeFileSync(sweep, sweepHtml({ ...head, varied, rows }));
  const { page } = await browser.open({ colorScheme: 'dark' });
  await page.goto(sweep.href);
  expect(await page.locator('td.best').allTextContents()).toEqual(['90ms', '2.79 kB/s']);
  expect(await page.locator('svg text').allTextContents()).toEqual(
    expect.arrayContaining(['50ms', '100ms', '200ms | 210ms', '30s', 'passed', 'failed']),
  );
  expect(await page.locator('svg .failed title').allTextContents()).toEqual(['failed', '30s']);
  expect(await page.locator('svg :is(.passed, .failed) title').last().textContent()).toBe('50ms');
  const ticks = await page.locator('svg .tick[text-anchor=end]').allTextContents();
  expect(ticks).toEqual(['0.1', '0.2', '0.5', '1', '2', '5', '10', '20', '50', '100']);
  const heightOf = (label: string) => page.locator('circle', { hasText: label }).getAttribute('cy');
  expect((await heightOf('50ms')) - (await heightOf('200ms'))).toBeGreaterThan(20);
  const paper = await page.locator('.paper').evaluate((rect) => getComputedStyle(rect).fill);
  expect(paper).toBe('rgb(20, 23, 28)');

  await page.setViewportSize({ width: 360, height: 720 });
  const wrappings = await page
    .locator('th')
    .evaluateAll((cells) => cells.map((cell) => getComputedStyle(cell).overflowWrap));
  expect([...new Set(wrappings)]).toEqual(['normal']);
});
