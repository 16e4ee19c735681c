// The console shows what was asked for, as it is now, or says that it cannot.
import { Versions, versionsCodec } from '@ml/kv/internal/pyroscope';
import type { FastifyInstance } from 'fastify';
import type { Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, expect, onTestFinished, test } from 'vitest';

import { simulatedServer } from '../../apps/server/demo/serve.ts';
import { SimCluster } from '../../apps/server/test/support/cluster.ts';
import { pagesOf } from '../../apps/server/test/support/pages.ts';
import { singleBinaries } from '../../apps/server/test/support/single-binaries.ts';
import { Browser } from '../harness/browser.ts';
import { BUILD_LIMIT_MS, serverMain } from '../harness/build.ts';
import { button, choose, type } from './keyboard.ts';

const SOON = { timeout: 30_000 };
const HOUR_MS = 3_600_000;

let browser: Browser;
beforeAll(async () => {
  await serverMain();
  browser = await Browser.start();
}, BUILD_LIMIT_MS);
afterEach(() => browser.closePages());
afterAll(() => browser[Symbol.asyncDispose]());

async function serve(app: FastifyInstance) {
  const url = await app.listen({ host: '127.0.0.1', port: 0 });
  onTestFinished(() => app.close());
  const { page } = await browser.open();
  return {
    page,
    url,
    go: (path: string) => page.goto(`${url}/ui/${path}`),
    api: async (path: string) => await (await fetch(`${url}/api/v1/${path}`)).json(),
  };
}

function main(page: Page): Promise<string> {
  return page.locator('main').textContent();
}

async function servers(count: number, ring = {}): Promise<SimCluster> {
  const cluster = new SimCluster();
  const memberlist = { nodeName: 'vm', randomizeNodeName: true };
  for (let at = 0; at < count; at++) cluster.add(`ml-${at}`, { config: { ring, memberlist } });
  await cluster.start(10_000);
  return cluster;
}

test("the Ring view offers no example of a product's series, and judges none that lacks labels", async () => {
  const app = await simulatedServer({ size: 3, scenario: 'healthy', uptimeMs: 60_000 });
  const { page, go } = await serve(app);
  await go('ring');
  const field = page.getByLabel('Who holds this key?');
  expect(await field.getAttribute('placeholder')).toContain('all its labels');
  expect(await page.locator('.examples a').allTextContents()).toEqual([]);
  await type(page.getByLabel('Tenant'), 'anonymous');
  await type(field, '{service_name="cart5"}\n');
  await page.getByText('fewer labels have another token').waitFor();
  await type(field, 'shop.cpu{env=prod}\n');
  await page.getByText('A name for /ingest is not enough').waitFor();
  expect(await page.locator('.walk').count()).toBe(0);
});

test('a key of digits is a key', async () => {
  await using cluster = await servers(6);
  const { page, go, api } = await serve(pagesOf(cluster.members[0], cluster));
  await go('ring');
  const expectHoldersOf = async (key: string): Promise<void> => {
    const { token, walk } = await api(`owners?key=${key}`);
    await page
      .getByText(`0x${token.toString(16).padStart(8, '0')}`)
      .first()
      .waitFor();
    const ids = walk.filter((step) => step.replica).map(({ id }) => id);
    expect(await page.locator('.walk a').allTextContents()).toEqual(ids);
  };
  for (const key of ['42', '700123', '0x1f']) {
    await type(page.getByLabel('Who holds this key?'), `${key}\n`);
    await expectHoldersOf(key);
  }
  await type(page.getByLabel('Who holds this key?'), '0x0000002a\n');
  await choose(page.getByRole('link', { name: 'Look it up as a key' }));
  await expectHoldersOf('0x0000002a');
});

test('an open lookup follows a crash, first by gossip and then by the ring', async () => {
  await using cluster = await singleBinaries(3, 3);
  const { page, go } = await serve(cluster.app);
  await go(`ring?key=${encodeURIComponent('{__name__="cpu", service_name="shop"}')}`);
  await page.getByText('All 3 replicas are healthy').waitFor();
  for (const id of ['pyroscope-1', 'pyroscope-2']) cluster.crash(id);
  await cluster.runFor(15_000);
  await page.getByText('1 of 3 replicas is healthy, 2 are needed').waitFor();
  await page.getByText('Gossip has lost').waitFor();
  await cluster.runFor(60_000);
  await page.getByText('could only find 1').waitFor();
});

test('the journal shows an old moment, and says which moments it does not know', async () => {
  await using cluster = await servers(2);
  await cluster.runtime.runFor(10_000);
  const then = cluster.runtime.clock.unixMs();
  await cluster.runtime.runFor(2.1 * HOUR_MS);
  const { page, go } = await serve(pagesOf(cluster.members[0], cluster));
  await go(`journal?t=${then}`);
  await page.getByText(`As it was at ${new Date(then).toISOString().slice(11, 19)} UTC`).waitFor();
  await page
    .getByRole('slider', { name: 'instances were active' })
    .or(page.getByText('is not known'))
    .waitFor();
  await go(`journal?t=${then - HOUR_MS}`);
  await page.getByText('The ring at this moment is not known').waitFor();
  expect(await page.getByRole('slider', { name: 'instances were active' }).count()).toBe(0);
  for (const t of ['soon', then + 9 * HOUR_MS]) {
    await go(`journal?t=${t}`);
    await page.getByRole('heading', { name: 'No such moment' }).waitFor();
  }
});

test('what if names a failure first, and answers for no other instance, zone or view', async () => {
  await using cluster = await singleBinaries(2, 3);
  const { page, go } = await serve(cluster.app);
  for (const [path, name] of [
    ['what-if?do=remove&i=pyroscope-0', '100% of the keys could not be written'],
    ['what-if?do=remove&i=gone', 'gone is not in the ring'],
    ['what-if?do=lose&z=gone', 'This ring has no zones'],
    ['what-if?do=add&c=500', 'This number cannot be used'],
    ['nowhere', 'No such view'],
  ]) {
    await go(path);
    await page.getByRole('heading', { level: 1, name }).waitFor();
  }
});

test("the compactors' ring says nothing of writes, and an instance has the events of its own ring", async () => {
  await using cluster = await singleBinaries(3, 3);
  cluster.crash('pyroscope-2');
  await cluster.runFor(90_000);
  const { page, go, url } = await serve(cluster.app);
  expect((await cluster.cli('ring forget pyroscope-2')).code).toBe(0);
  await go('');
  await page.getByLabel('Ring', { exact: true }).selectOption('compactor');
  await page
    .getByRole('heading', { level: 1, name: 'of the keys have no healthy owner' })
    .waitFor();
  expect((await main(page)).split('How this ring is judged')[0]).not.toMatch(/writ/i);

  await go('members/pyroscope-2?ring=store-gateway');
  await page.getByText('unhealthy in the ring').first().waitFor();
  expect(await page.locator('.events').textContent()).not.toMatch(/forgotten|left the ring/);
  expect(await page.getByText('unhealthy in the ring').count()).toBe(1);

  await go('');
  await page.keyboard.press('/');
  await page.keyboard.type('pyroscope-2');
  await page.getByRole('option', { name: 'Gone in compactor' }).waitFor();
  await page.keyboard.press('Enter');
  expect(page.url()).toContain(`${url}/ui/members/pyroscope-2?ring=`);
});

test('after Forget, the overview shows the dead store-gateway and a button for it', async () => {
  await using cluster = await singleBinaries(3, 1);
  cluster.crash('pyroscope-2');
  await cluster.runFor(90_000);
  const { page, go, url } = await serve(cluster.app);
  expect((await cluster.cli('ring forget pyroscope-2')).code).toBe(0);
  await go('members/pyroscope-2?ring=store-gateway');
  await page.getByText(`ring forget --ring store-gateway pyroscope-2 --url=${url}`).waitFor();
  await go('');
  await page.getByRole('link', { name: 'store-gateway 2 of 3 ready Breaks here' }).waitFor();
  const row = page.locator('.issue', { hasText: 'The ring store-gateway still holds pyroscope-2' });
  await choose(row.getByRole('button'));
  await choose(button(page, 'Forget'));
  await page.getByText('pyroscope-2 forgotten here').waitFor();
  await cluster.runFor(3000);
  await expect.poll(() => main(page), SOON).not.toContain('Breaks here');

  expect(await page.getByRole('link', { name: 'object storage' }).count()).toBe(0);
  await choose(page.getByRole('link', { name: /^query-frontend/ }));
  await page.getByRole('heading', { level: 1, name: 'query-frontend' }).waitFor();
});

test('on one IP, a crash shows within seconds, although no member has the name of its instance', async () => {
  await using cluster = await singleBinaries(3, 1, { sharesHost: true });
  const { page, go } = await serve(cluster.app);
  await go('');
  await page.getByRole('link', { name: 'ingester 3 of 3 ready' }).first().waitFor();
  cluster.crash('pyroscope-2');
  await cluster.runFor(7000);
  await page.getByRole('link', { name: 'ingester 2 of 3 ready Breaks here' }).first().waitFor();
});

test('pods that were not asked do not count as unready', async () => {
  await using cluster = await singleBinaries(3, 3, { flags: ['-product.probe-ready=false'] });
  cluster.crash('pyroscope-2');
  await cluster.runFor(90_000);
  const { page, go } = await serve(cluster.app);
  await go('');
  await page.getByRole('link', { name: 'ingester 2 of 3 run, not asked' }).first().waitFor();
});

test('the time for which an instance is gone only grows', async () => {
  await using cluster = await singleBinaries(3, 3);
  const { page, go } = await serve(cluster.app);
  await go('');
  await page.getByText('All 3 instances are healthy').first().waitFor();
  cluster.crash('pyroscope-2');
  await cluster.runFor(12_000);
  const gone = page.getByRole('heading', { name: 'pyroscope-2 is gone for' });
  await gone.waitFor();
  await cluster.runFor(60_000);
  await expect.poll(() => gone.textContent(), SOON).toMatch(/for 1m \d\ds/);
});

test('one of several dead instances has its own member', async () => {
  const app = await simulatedServer({ size: 300, scenario: 'trouble', uptimeMs: 900_000 });
  const { page, go, api } = await serve(app);
  const { issues } = await api('cluster');
  const id = issues.find(({ kind, ids }) => kind === 'gone' && ids.length > 1).ids.at(-1);
  await go('members');
  await type(page.getByLabel('Filter by name or address'), `${id} `);
  await choose(page.getByRole('link', { name: id, exact: true }));
  await page.getByText('its member is dead').waitFor();
  await page
    .getByText(new RegExp(`^${id}(-[\\da-f]{8})?$`))
    .last()
    .waitFor();
  await page.keyboard.type('gs');
  await page.locator('.json').getByText('"ACTIVE"').first().waitFor();
});

test('a missing server is in every list, has one name, and Forget ends in a healthy ring', async () => {
  await using cluster = await servers(3);
  cluster.network.kill(cluster.members[2].ip);
  await cluster.runtime.runFor(240_000);
  const { page, go } = await serve(pagesOf(cluster.members[0], cluster));
  await go('members');
  await page.getByText('2 of 3 healthy').waitFor();
  await page.getByRole('row', { name: /^ml-2 Missing/ }).waitFor();
  await page.getByRole('link', { name: 'Members 1 down' }).waitFor();
  await page.getByText('Seen from ml-0').waitFor();
  expect(await page.locator('body').textContent()).not.toContain('vm-');
  await go('what-if?do=remove&i=ml-2');
  await page.getByRole('heading', { name: 'ml-2 is missing' }).waitFor();
  await page.keyboard.press('/');
  await page.keyboard.type('ml-2');
  await page.getByRole('option', { name: 'ml-2 Missing' }).waitFor();
  await page.keyboard.press('Enter');
  await page.getByText('It has crashed or is cut off').waitFor();
  await choose(button(page, 'Forget…'));
  await page.getByText('The ring counts as complete at its present size').waitFor();
  await choose(button(page, 'Forget'));
  await page.getByText('ml-2 forgotten here').waitFor();
  await cluster.runtime.runFor(3000);
  await page.keyboard.type('go');
  await page.getByRole('heading', { name: 'All 2 instances are healthy' }).waitFor();
  expect(await main(page)).toContain('any one of 2 instances');
  expect(await main(page)).toContain('have 2 of 2 replicas healthy');
});

test('two instances that went 40 s apart have an age each', async () => {
  await using cluster = await singleBinaries(4, 3);
  cluster.crash('pyroscope-1');
  await cluster.runFor(40_000);
  cluster.crash('pyroscope-2');
  await cluster.runFor(15_000);
  const { page, go } = await serve(cluster.app);
  await go('');
  await page.getByRole('heading', { name: /^2 instances are gone for 1\d s to 5\d s/ }).waitFor();
  await page.getByText(/pyroscope-1 for 5\d s\. pyroscope-2 for 1\d s\./).waitFor();
});

test('the Store view shows a time in nanoseconds with all its digits', async () => {
  await using cluster = await servers(1);
  const timestampUnixNs = 1799429477451780107n;
  const version = { id: 'a', addr: 'a:1', timestampUnixNs, querierApi: 1n, left: false };
  const client = cluster.members[0].kv.client(versionsCodec);
  await cluster.during(client.cas('versions', () => Versions.empty.with(version)));
  const { page, go } = await serve(pagesOf(cluster.members[0], cluster));
  await go('store?k=versions');
  await page.getByText(`${timestampUnixNs}`, { exact: true }).waitFor();
});
