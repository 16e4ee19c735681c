import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { ChartV2 } from '../../apps/server/test/support/chart-v2.ts';
import { Browser } from '../harness/browser.ts';
import { BUILD_LIMIT_MS, serverMain } from '../harness/build.ts';

beforeAll(async () => void (await serverMain()), BUILD_LIMIT_MS);

test("the console shows all processes of Pyroscope's v2, and no key shares", async () => {
  await using chart = await ChartV2.install();
  await chart.set('metastore-2', 'crashed');
  await chart.cluster.runFor(6000);
  const { app } = chart.cluster;
  const url = await app.listen({ host: '127.0.0.1', port: 0 });
  onTestFinished(() => app.close());
  await using browser = await Browser.start();
  const { page, complaints } = await browser.open();

  await page.goto(`${url}/ui/`);
  await page.getByRole('heading', { level: 1, name: '2 of 3 metastore pods are ready' }).waitFor();
  await page.getByRole('link', { name: 'Members' }).first().click();
  await page.getByRole('table', { name: 'Members outside this ring' }).waitFor();
  const text = await page.locator('main').ariaSnapshot();
  for (const id of [
    ...chart.cluster.processes.keys(),
    'metastore-2',
    'query-backend at',
    '(this node)',
  ])
    expect(text).toContain(id);
  expect(text).not.toMatch(/holds|%/i);
  expect(complaints).toEqual([]);
});
