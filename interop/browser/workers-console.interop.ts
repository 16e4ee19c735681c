import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join as joinPath } from 'node:path';
import { joinCluster } from '@ml/cluster';
import { joinKv } from '@ml/kv/node';
import { joinRing } from '@ml/ring';
import { recordingLogger } from '@ml/runtime';
import { beforeAll, expect, onTestFinished, test } from 'vitest';

import { Browser } from '../harness/browser.ts';
import { BUILD_LIMIT_MS, serverMain } from '../harness/build.ts';
import { ManagedProcess } from '../harness/managed-process.ts';
import { scratchFolder } from '../harness/scratch.ts';
import { choose, type } from './keyboard.ts';

const SOON = { timeout: 60_000 };
const secret = randomBytes(32).toString('hex');

beforeAll(serverMain, BUILD_LIMIT_MS);

test.each([
  ['joinKv', joinKv],
  ['joinCluster', joinCluster],
])('ml-server console finds the rings of a worker on %s, and edits its values', async (_, join) => {
  const log = recordingLogger();
  await using worker = await join({
    name: 'a',
    host: '127.0.0.1',
    port: 0,
    label: 'shop',
    secret,
    log,
  });
  const kv = worker.kv ?? worker;
  const seed = `127.0.0.1:${kv.memberlist.self.address.port}`;
  const args = ['console', seed, '-memberlist.cluster-label=shop', '-server.http-listen-port=0'];
  await using server = await ManagedProcess.start({
    name: 'console',
    command: process.execPath,
    args: [await serverMain(), ...args],
    env: { ML_CLUSTER_SECRET: secret },
  });
  const [url] = /http:\S+(?=\/ui\/)/.exec(await server.line(/serving the console/));
  const rings = async () => {
    const view = await (await fetch(`${url}/api/v1/cluster`)).json();
    return view.rings.map(({ name, healthy, total }) => `${name} ${healthy}/${total}`);
  };
  await using browser = await Browser.start();
  const { page, complaints } = await browser.open();
  await page.goto(`${url}/ui/`);
  await page.getByRole('heading', { name: 'This ring has no instances' }).waitFor();
  await using crawlers = await joinRing({ kv, name: 'crawlers' });
  await page.getByRole('heading', { name: 'The only instance is healthy' }).waitFor();
  await using _later = await joinRing({ kv, name: 'archivers' });
  await expect.poll(rings, SOON).toEqual(['crawlers 1/1', 'archivers 1/1']);

  const markup = '<img src=x onerror=alert(1)>';
  const keys = [markup, ...Array.from({ length: 9999 }, (_, at) => `site-${at}`)];
  const crawl = (key) => key === markup && Promise.reject(new TypeError(markup));
  crawlers.runPerKey(keys, crawl, { shareErrorMessages: true, onError: () => undefined });
  await page.getByRole('heading', { name: /^10.000 tasks on 1 worker, 1 failing$/ }).waitFor();
  const cells = () => page.locator('tbody tr:first-child td').allTextContents();
  await expect
    .poll(cells, SOON)
    .toEqual([markup, 'a', ' failing', expect.stringContaining(markup)]);
  await page.getByRole('link', { name: 'Next' }).click();
  await expect.poll(cells, SOON).toContain('site-49');
  await page.getByLabel('Find a key, worker or state').pressSequentially('SITE-987');
  await expect.poll(cells, SOON).toEqual(['site-987', 'a', ' returned', '']);
  await page.goto(`${url}/ui/?task=site-99&skip=500`);
  await page.getByText('101 to 110 of 110').waitFor();
  await page.keyboard.type('gw');
  await page.getByRole('heading', { name: /^About [45]\d{3} of 10.000 tasks move/ }).waitFor();
  await page.getByRole('link', { name: 'Replicas' }).click();
  await page.getByRole('heading', { name: 'The only instance is healthy' }).waitFor();

  await page.goto(`${url}/ui/values`);
  await type(page.getByLabel('Key', { exact: true }), 'sites/docs');
  for (const depth of [1, 2]) {
    await type(page.getByLabel('Value, as JSON'), JSON.stringify({ depth }));
    await page.getByRole('button', { name: 'Save' }).click();
    await expect.poll(() => kv.values().get('sites/docs'), SOON).toEqual({ depth });
    await page.getByRole('button', { name: 'Delete' }).waitFor();
  }
  expect(complaints).toEqual([]);
  expect(log.lines.filter(({ level }) => level === 'warn' || level === 'error')).toEqual([]);

  await using _product = await joinRing({
    kv,
    name: 'ingester',
    key: 'collectors/ring',
    joinForeign: true,
  });
  await expect.poll(rings, SOON).toHaveLength(3);
  expect((await fetch(`${url}/api/v1/kv/k`, { method: 'PUT', body: '1' })).status).toBe(403);
  expect((await server.stop()).code).toBe(0);
});

test("what if a worker goes: its tasks move; and the journal's first event is not shown with today's ring", async () => {
  const options = { host: '127.0.0.1', port: 0, label: 'shop', secret, log: false };
  await using a = await joinKv({ ...options, name: 'a' });
  const seed = `127.0.0.1:${a.memberlist.self.address.port}`;
  await using b = await joinKv({ ...options, name: 'b', join: seed });
  await using ofA = await joinRing({ kv: a, name: 'crawlers' });
  await using ofB = await joinRing({ kv: b, name: 'crawlers' });
  const keys = Array.from({ length: 20 }, (_, at) => `site-${at}`);
  for (const ring of [ofA, ofB]) ring.runPerKey(keys, () => undefined);
  await using server = await ManagedProcess.start({
    name: 'console',
    command: process.execPath,
    args: [
      await serverMain(),
      'console',
      seed,
      '-memberlist.cluster-label=shop',
      '-server.http-listen-port=0',
    ],
    env: { ML_CLUSTER_SECRET: secret },
  });
  const [url] = /http:\S+(?=\/ui\/)/.exec(await server.line(/serving the console/));
  await using browser = await Browser.start();
  const { page } = await browser.open();
  await page.goto(`${url}/ui/what-if?do=remove&i=b`);
  await page
    .getByRole('heading', { name: /^[1-9]\d? of 20 tasks move to other workers/ })
    .waitFor(SOON);

  await page.keyboard.type('gj');
  await choose(page.locator('a.event').last());
  const t = new URL(page.url()).searchParams.get('t');
  const { ok } = await fetch(`${url}/api/v1/cluster?at=${t}`);
  await page
    .getByText(ok ? 'joining or leaving' : 'The ring at this moment is not known')
    .waitFor();
  expect(await page.getByRole('list', { name: 'Colours' }).count()).toBe(Number(ok));
});

/** Three workers that run the keys of the tutorial, and what the console says of the removal of `a`. */
async function whatIfRemoved(placement: object) {
  const cleanup = new AsyncDisposableStack();
  onTestFinished(() => cleanup[Symbol.asyncDispose]());
  const options = { host: '127.0.0.1', port: 0, label: 'shop', secret, log: false };
  const [join, rings] = [[], []];
  for (const name of ['a', 'b', 'c']) {
    const kv = cleanup.use(await joinKv({ name, join: [...join], ...options }));
    join.push(`127.0.0.1:${kv.memberlist.self.address.port}`);
    rings.push(cleanup.use(await joinRing({ kv, name: 'crawlers' })));
  }
  await Promise.all(rings.map((ring) => ring.ready()));
  const keys = ['docs', 'blog', 'shop', 'news', 'wiki', 'mail'];
  const crawl = (_, { signal }) => new Promise((end) => signal.addEventListener('abort', end));
  const tasks = rings.map((ring) => ring.runPerKey(keys, crawl, placement));
  const owned = () => tasks.map((one) => [...one.owned]);
  const flags = ['-memberlist.cluster-label=shop', '-server.http-listen-port=0'];
  const server = cleanup.use(
    await ManagedProcess.start({
      name: 'console',
      command: process.execPath,
      args: [await serverMain(), 'console', ...join, ...flags],
      env: { ML_CLUSTER_SECRET: secret },
    }),
  );
  const [url] = /http:\S+\/ui\//.exec(await server.line(/serving the console/));
  const { page } = await cleanup.use(await Browser.start()).open();
  await page.goto(url);
  await page.getByRole('heading', { name: '6 tasks on 3 workers', exact: true }).waitFor(SOON);
  await expect.poll(() => owned().flat().length).toBe(6);
  await page.goto(`${url}what-if?do=remove&i=a`);
  const answer = page.locator('.answer').filter({ hasText: /to other workers|No task moves/ });
  return { said: await answer.textContent(SOON), owned, remove: () => rings[0].leave() };
}

test('what if warns of the keys that maxTasks leaves without a worker', async () => {
  const { said } = await whatIfRemoved({ balance: true, maxTasks: 2 });
  expect(said).toContain('2 keys would not run');
});

test('what if also counts the tasks that move between the remaining workers', async () => {
  const { said, owned, remove } = await whatIfRemoved({ balance: true });
  const before = owned();
  await remove();
  await expect.poll(() => owned().map(({ length }) => length)).toEqual([0, 3, 3]);
  const moved = owned().flatMap((keys, at) => keys.filter((key) => !before[at].includes(key)));
  expect(said).toContain(`${moved.length} of 6 tasks move`);
});

test('before it has its token, the console gives no verdict on tasks and no forecast', async () => {
  const options = { host: '127.0.0.1', port: 0, secret, log: false };
  await using a = await joinKv({ ...options, name: 'a' });
  const seed = `127.0.0.1:${a.memberlist.self.address.port}`;
  await using ring = await joinRing({ kv: a, name: 'crawlers' });
  ring.runPerKey(['docs'], () => Promise.reject(new Error('down')), { onError: () => undefined });
  const file = joinPath(scratchFolder(), 'token');
  writeFileSync(file, 'the-token');
  const flags = [`-server.admin-token-file=${file}`, '-server.http-listen-port=0'];
  await using server = await ManagedProcess.start({
    name: 'console',
    command: process.execPath,
    args: [await serverMain(), 'console', seed, ...flags],
    env: { ML_CLUSTER_SECRET: secret },
  });
  const [url] = /http:\S+\/ui\//.exec(await server.line(/serving the console/));
  await using browser = await Browser.start();
  const { page } = await browser.open();
  await page.goto(url);
  await page.getByRole('heading', { name: 'The tasks were not checked' }).waitFor(SOON);
  expect(await page.locator('.pill').allTextContents()).toEqual(['Unsure']);
  expect(await page.locator('main .grid > *').first().textContent()).toContain('Show tasks');
  await page.keyboard.type('gw');
  await page.getByRole('link', { name: 'Remove one' }).waitFor();
  expect(await page.locator('.answer').count()).toBe(0);
  await type(page.getByLabel('its token'), 'the-token\n');
  await page.getByRole('heading', { name: /of 1 task moves/ }).waitFor();
  await page.getByRole('link', { name: 'Overview' }).click();
  await page.getByRole('heading', { name: '1 task on 1 worker, 1 failing' }).waitFor();
});
