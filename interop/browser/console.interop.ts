import { once } from 'node:events';
import { createServer, request } from 'node:http';

import axe, { type AxeResults } from 'axe-core';
import type { Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test } from 'vitest';

import { simulatedServer } from '../../apps/server/demo/serve.ts';
import type { ClusterView } from '../../apps/server/src/contract/schema/cluster.ts';
import { Browser, type WatchedPage } from '../harness/browser.ts';
import { BUILD_LIMIT_MS, goBinary, serverMain } from '../harness/build.ts';
import { eventually } from '../harness/eventually.ts';
import { type GoMember, MixedCluster } from '../harness/mixed-cluster.ts';
import { freePort } from '../harness/ports.ts';
import type { TsNode } from '../harness/ts-node.ts';
import { type } from './keyboard.ts';

const VIEWS = [
  '',
  'ring?key=a',
  'ring?by=instance',
  'members',
  'members/ts-1',
  'journal',
  'what-if',
  'values',
  'store',
];
/** A member is declared dead some 20 s after it is suspected, or after 120 s if nobody confirms that. */
const DETECTED_WITHIN_MS = 150_000;
/** Keys and their FNV-1a hashes, as its authors publish them. */
const HASHES = { a: 0xe40c292c, foobar: 0xbf9cf968 };
const SOON = { timeout: 60_000 };
const SAMPLES = 10_000;

const cleanup = new AsyncDisposableStack();
let cluster: MixedCluster;
let browser: Browser;
/** The node whose console is looked at. */
let node: TsNode;
let url: string;

beforeAll(async () => {
  await Promise.all([serverMain(), goBinary('peer')]);
  const started = await Promise.all([
    MixedCluster.start({
      go: [{ name: 'go', count: 3 }],
      ts: [{ name: 'ts-0' }, { name: 'ts-1' }, { name: 'ts-2' }],
      flags: { 'ring.replication-factor': 3 },
    }),
    Browser.start(),
  ]);
  [cluster, browser] = started;
  for (const resource of started) cleanup.use(resource);
  const shown = cluster.ts.find(({ name }) => name === 'ts-0');
  node = shown?.node ?? expect.fail('the cluster has no ts-0');
  url = node.http.url;
  await cluster.agree();
}, BUILD_LIMIT_MS);

afterEach(() => browser.closePages());

afterAll(async () => {
  await cleanup[Symbol.asyncDispose]();
});

async function open(path: string): Promise<WatchedPage> {
  const watched = await browser.open();
  await watched.page.goto(`${url}/ui/${path}`);
  await watched.page.locator('main > :not(.waiting)').first().waitFor();
  return watched;
}

/** What axe finds that keeps people from using the page. */
async function barriers(page: Page): Promise<readonly string[]> {
  await page.evaluate(axe.source);
  // Halfway through a transition, text has less contrast.
  await page.waitForFunction(() =>
    document.getAnimations().every(({ playState }) => playState !== 'running'),
  );
  const { violations } = await page.evaluate<AxeResults>('axe.run()');
  return violations
    .filter(({ impact }) => impact === 'serious' || impact === 'critical')
    .flatMap(({ id, nodes }) => nodes.map(({ html }) => `${id}: ${html.slice(0, 200)}`));
}

/** Records the messages of the status line. Each shows for only 4 s, which a busy machine can miss. */
async function announcements(page: Page): Promise<() => Promise<string>> {
  const said = await page.locator('.toast').evaluateHandle((line) => {
    const texts = [];
    const changes = { childList: true, characterData: true, subtree: true };
    new MutationObserver(() => texts.push(line.textContent)).observe(line, changes);
    return texts;
  });
  return async () => (await said.jsonValue()).join('\n');
}

/** Compares the numbers of the overview with those of the API. */
async function expectNumbersOfApi(page: Page): Promise<void> {
  const { total, healthy, keys } = await node.http.get<ClusterView>('/api/v1/cluster');
  await page.getByLabel(`${healthy} of ${total} instances are healthy`).waitFor();
  const legend = page.getByRole('list', { name: 'Keys by their healthy replicas' });
  const shown = (await legend.locator('b').allTextContents()).map(Number.parseFloat);
  const expected = keys.filter((share) => share > 0).reverse();
  expect(shown).toEqual(expected.map((share) => expect.closeTo(100 * share, 1)));
}

/** Moves the focus from one element to the next until it is on the one with this text. */
async function tabTo(page: Page, text: string): Promise<void> {
  for (let i = 0; i < 100; i++) {
    await page.keyboard.press('Tab');
    if ((await page.locator(':focus').allTextContents()).includes(text)) return;
  }
  expect.fail(`the focus never comes to ${text}`);
}

function goMember(index: number): GoMember {
  return cluster.go[index] ?? expect.fail(`no Go member ${index}`);
}

/** The instances that hold each of many keys, as Go finds them. */
async function holders(): Promise<readonly (readonly string[])[]> {
  const keys = Array.from({ length: SAMPLES }, (_, i) => Math.floor((i * 2 ** 32) / SAMPLES));
  const sets = await goMember(0).peer.lookup({ keys, op: 'Write' });
  return sets.map(({ instances }) => instances);
}

// Each test finds the cluster as the one before has left it.
describe('the console of three Go members and three of ours', () => {
  test.each(VIEWS)(
    'complains of nothing, asks nobody else, and has no serious barriers at /ui/%s',
    async (path) => {
      const { page, complaints, requests } = await open(path);
      for (const colorScheme of ['light', 'dark'] as const) {
        await page.emulateMedia({ colorScheme });
        expect(await barriers(page), `in ${colorScheme} colours`).toEqual([]);
      }
      expect(complaints).toEqual([]);
      const elsewhere = requests.filter((one) => !one.startsWith(url) && !one.startsWith('data:'));
      expect(elsewhere).toEqual([]);
    },
  );

  test('shows the numbers of the API', async () => {
    const { page } = await open('');
    expect(await page.locator('h1').textContent()).toBe('All 6 instances are healthy');
    await expectNumbersOfApi(page);
  });

  test('works behind a proxy that removes a path prefix and does not say so', async () => {
    const proxy = createServer((incoming, response) => {
      const [, path] = /^\/tools\/ring(\/.*)/.exec(incoming.url ?? '') ?? [];
      if (path === undefined) return void response.writeHead(404).end();
      request(url + path, { headers: incoming.headers }, (answer) => {
        answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.headers));
      })
        .on('error', () => response.destroy())
        .end();
    });
    const port = await freePort();
    await once(proxy.listen(port, '127.0.0.1'), 'listening');
    onTestFinished(() => proxy.close().closeAllConnections());
    const root = `http://127.0.0.1:${port}/tools/ring/`;
    const { page, complaints, requests } = await browser.open();
    await page.goto(`${root}ui/members/ts-1`);
    await page.getByRole('link', { name: 'Overview' }).click();
    await page.getByText('flag -ring.replication-factor').waitFor();
    expect([page.url(), complaints]).toEqual([`${root}ui/`, []]);
    expect(requests.filter((one) => !one.startsWith(root) && !one.startsWith('data:'))).toEqual([]);
  });

  test('explains that there is no such ring, and leads back', async () => {
    const { page } = await browser.open();
    await page.goto(`${url}/ui/members?ring=nowhere`);
    await page.getByRole('alert').getByText('nowhere').waitFor();
    await page.getByRole('button', { name: 'Show the ring of this node' }).click();
    await page.getByText('All 6 instances are healthy').waitFor();
  });

  test('finds the holders of a typed key that Go finds', async () => {
    const { page } = await open('ring');
    const sets = await goMember(0).peer.lookup({ keys: Object.values(HASHES), op: 'Write' });
    for (const [i, key] of Object.keys(HASHES).entries()) {
      await type(page.getByLabel('Who holds this key?'), key);
      await page.keyboard.press('Enter');
      await expect
        .poll(() => page.locator('.walk a').allTextContents(), SOON)
        .toEqual(sets[i]?.instances);
    }
  });

  test('works by keyboard alone', async () => {
    const { page } = await open('');
    await page.keyboard.press('/');
    await page.keyboard.type('ts-2');
    await page.keyboard.press('Enter');
    await expect.poll(() => page.url(), SOON).toBe(`${url}/ui/members/ts-2`);
    await page.keyboard.press('g');
    await page.keyboard.press('r');
    await expect.poll(() => page.url(), SOON).toBe(`${url}/ui/ring`);
    const ring = page.getByRole('slider');
    await ring.focus();
    await page.keyboard.press('ArrowRight');
    await expect
      .poll(() => ring.getAttribute('aria-valuetext'), SOON)
      .toMatch(/^(go|ts)-\d, Active, holds/);
    await page.keyboard.press('Enter');
    await expect.poll(() => page.url(), SOON).toMatch(/\/ui\/ring\?key=0x[0-9a-f]{8}$/);
  });

  test('foretells what moves when an instance leaves', async () => {
    const leaving = goMember(2);
    const { page } = await open(`what-if?do=remove&i=${leaving.name}`);
    const foretold = Number.parseFloat((await page.locator('h1').textContent()) ?? '');
    const shares = new Map(
      (await page.locator('.shares tr').allTextContents()).map((row) => {
        const [, id = '', after = ''] = /^((?:go|ts)-\d).*→ (.*)$/.exec(row) ?? [];
        return [id, after === 'none' ? 0 : Number.parseFloat(after)];
      }),
    );
    const before = await holders();

    await leaving.peer.leave();
    cluster.drop(leaving.name);
    await cluster.agree();

    const after = await holders();
    const moved = after.map((ids, i) => ids.filter((id) => !before[i]?.includes(id)).length);
    const replicas = after.flat();
    const inPercent = (n: number, of: number): number => (100 * n) / of;
    expect(Math.abs(inPercent(sum(moved), replicas.length) - foretold)).toBeLessThan(1);
    expect(new Set(shares.keys())).toEqual(new Set([...cluster.names, leaving.name]));
    for (const [id, share] of shares) {
      const held = replicas.filter((one) => one === id).length;
      expect(Math.abs(inPercent(held, after.length) - share), id).toBeLessThan(1);
    }
  });

  test(
    'tells without a reload that a node was killed and what that means for keys, forgets it by keyboard, and shows the ring as it was',
    async () => {
      const { page, complaints } = await open('');
      const headline = page.locator('h1');
      await cluster.drop('ts-2').process.kill();
      await page.getByText('ts-2 suspected').waitFor({ timeout: DETECTED_WITHIN_MS });
      await page.getByText('ts-2 declared dead').waitFor({ timeout: DETECTED_WITHIN_MS });
      await expect
        .poll(() => headline.textContent(), SOON)
        .toBe('1 of 5 instances is down, every key still works');
      await expectNumbersOfApi(page);
      const whileDead = Date.now();

      const said = await announcements(page);
      await tabTo(page, 'Forget…');
      await page.keyboard.press('Enter');
      await page.getByRole('heading', { name: 'Forget ts-2?' }).waitFor();
      await tabTo(page, 'Forget');
      await page.keyboard.press('Enter');
      await expect.poll(said, SOON).toContain('ts-2 forgotten here, spreading');
      // The instance that left in the test before is missing for three minutes, but the forgotten one is not.
      await expect
        .poll(() => headline.textContent(), SOON)
        .toMatch(/^(go-2 is missing|All 4 instances are healthy)$/);
      await eventually(() => cluster.expectAgreement(), { what: 'the others forget ts-2' });

      await page.goto(`${url}/ui/journal?t=${whileDead}`);
      await page.getByRole('slider', { name: '4 of 5 instances were active' }).waitFor();
      expect(complaints).toEqual([]);
    },
    2 * DETECTED_WITHIN_MS,
  );
});

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, n) => total + n, 0);
}

describe('the console of a cluster in trouble', () => {
  test('has no serious barriers, and forgets an instance after asking', async () => {
    const app = await simulatedServer({ size: 30, scenario: 'trouble', uptimeMs: 900_000 });
    const simulated = await app.listen({ port: 0, host: '127.0.0.1' });
    cleanup.defer(async () => await app.close());
    const { page } = await browser.open();
    await page.goto(`${simulated}/ui/`);
    const said = await announcements(page);
    await page.getByRole('button', { name: 'Forget…' }).click();
    await page.getByRole('dialog').waitFor();
    expect(await barriers(page)).toEqual([]);
    await page.getByRole('dialog').getByRole('button', { name: 'Forget' }).click();
    await expect.poll(said, SOON).toContain('ingester-zone-b-3 forgotten here, spreading');
    await expect.poll(() => page.locator('h1').textContent(), SOON).toContain('1 of 29 instances');
  });

  test('keeps the last state when the node falls silent, and says since when', async () => {
    const app = await simulatedServer({ size: 5, scenario: 'trouble', uptimeMs: 900_000 });
    const simulated = await app.listen({ port: 0, host: '127.0.0.1' });
    const { page } = await browser.open();
    await page.goto(`${simulated}/ui/`);
    const headline = page.locator('h1');
    await headline.waitFor();
    await app.close();
    await page.getByText('ml-0 has not answered for').waitFor(SOON);
    expect(await headline.textContent()).toContain('1 of 5 instances is down');
  });
});
