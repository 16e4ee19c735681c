import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { readScenario, runScenario } from '@ml/sim';
import axe, { type AxeResults } from 'axe-core';
import { afterAll, beforeAll, expect, test } from 'vitest';

import { runHtml } from '../../apps/sim/src/report/run-html.ts';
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
  expect(await page.textContent('#range')).toBe('1:40 to 3:00');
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
  expect(await page.textContent('#range')).toBe('0:00 to 5:00');
});
