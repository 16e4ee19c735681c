import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';

import { Browser } from '../harness/browser.ts';
import { BUILD_LIMIT_MS, goBinary, serverMain } from '../harness/build.ts';
import { type FaultSite, FaultSites } from '../harness/faultnet.ts';
import { flagArguments, ManagedProcess } from '../harness/managed-process.ts';
import { scratchFolder } from '../harness/scratch.ts';
import { TsNode } from '../harness/ts-node.ts';
import { button, choose, type } from './keyboard.ts';

const SOON = { timeout: 120_000 };
const TOKEN = 'the-token-of-both-consoles';
const secret = randomBytes(32).toString('hex');

beforeAll(async () => void (await goBinary('faultnet')), BUILD_LIMIT_MS);

test('two consoles on separate hosts save one key during a partition, and the loser is told', {
  timeout: 400_000,
}, async () => {
  await using hosts = await FaultSites.create(2, 1);
  await using cleanup = new AsyncDisposableStack();
  const folder = scratchFolder();
  writeFileSync(join(folder, 'token'), TOKEN);
  const seeds = hosts.sites.map(({ address }) => `${address}:7946`);

  /** Starts a member and a console on a host. Resolves to the console's URL. */
  const start = async ({ namespace, address }: FaultSite, at: number): Promise<string> => {
    const name = `member-${at}`;
    const flags = { 'values.file-path': join(folder, name) };
    cleanup.use(
      await TsNode.start({ name, namespace, bindAddress: address, join: seeds, secret, flags }),
    );
    const options = flagArguments({
      'memberlist.bind-addr': address,
      'server.http-listen-address': namespace.address,
      'server.http-listen-port': 4041,
      'server.admin-token-file': join(folder, 'token'),
    });
    const console = await ManagedProcess.start({
      name: `console ${at}`,
      command: process.execPath,
      args: [await serverMain(), 'console', ...seeds, ...options],
      env: { ML_CLUSTER_SECRET: secret },
      namespace,
    });
    await cleanup.use(console).line(/serving the console/);
    return `http://${namespace.address}:4041`;
  };
  const urls = await Promise.all(hosts.sites.map(start));

  // Only now, because Chromium aborts its requests when a network interface appears.
  await using browser = await Browser.start();
  const open = async (url: string) => {
    const { page } = await browser.open();
    await page.goto(`${url}/ui/values?k=plan`);
    await type(page.getByLabel('its token'), `${TOKEN}\n`);
    const editor = page.getByLabel('Value, as JSON');
    await editor.waitFor(SOON);
    const save = async (json: string): Promise<void> => {
      await type(editor, json);
      await choose(button(page, 'Save'));
      await page.getByRole('cell', { name: json }).waitFor();
    };
    return { page, save, shown: () => editor.inputValue() };
  };
  const [left, right] = [await open(urls[0]), await open(urls[1])];
  await left.save('"basic"');
  await expect.poll(right.shown, SOON).toBe('"basic"');

  await hosts.net.partition(...hosts.sites.map(({ address }) => [address]));
  await left.save('"earlier"');
  await right.save('"later"');
  // Each side says that it lacks the other, and shows its own value.
  for (const [at, url] of urls.entries()) {
    const { page } = await browser.open();
    await page.goto(`${url}/ui/`);
    await page.getByRole('heading', { name: `member-${1 - at} is gone` }).waitFor(SOON);
  }
  expect([await left.shown(), await right.shown()]).toEqual(['"earlier"', '"later"']);

  await hosts.net.heal();
  await left.page.getByRole('alert').getByText('Your save of plan was replaced').waitFor(SOON);
  expect(await left.page.getByLabel('What you saved').inputValue()).toBe('"earlier"');
  expect([await left.shown(), await right.shown()]).toEqual(['"later"', '"later"']);
  expect(await right.page.getByRole('alert').count()).toBe(0);
});
