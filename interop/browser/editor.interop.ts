import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';

import { Browser } from '../harness/browser.ts';
import { BUILD_LIMIT_MS, serverMain } from '../harness/build.ts';
import { freePort } from '../harness/ports.ts';
import { scratchFolder } from '../harness/scratch.ts';
import { TsNode } from '../harness/ts-node.ts';
import { button, choose, type } from './keyboard.ts';

const SOON = { timeout: 30_000 };
const TOKEN = 'пароль-0123456789';

const cleanup = new AsyncDisposableStack();
let browser: Browser;
let a: TsNode;
let b: TsNode;

function flagsOf(folder: string) {
  return { 'values.file-path': join(folder, 'values') };
}

beforeAll(async () => {
  await serverMain();
  const start = async (name: string, join: readonly string[]) => {
    const folder = mkdtempSync(`${tmpdir()}/ml-editor-`);
    cleanup.defer(async () => rmSync(folder, { recursive: true }));
    return cleanup.use(await TsNode.start({ name, join, flags: flagsOf(folder) }));
  };
  a = await start('a', []);
  b = await start('b', [a.gossipAddress]);
  browser = cleanup.use(await Browser.start());
}, BUILD_LIMIT_MS);
afterEach(() => browser.closePages());
afterAll(() => cleanup[Symbol.asyncDispose]());

async function put(node: TsNode, key: string, body: string): Promise<void> {
  const url = `${node.http.url}/api/v1/kv/${encodeURIComponent(key)}`;
  expect((await fetch(url, { method: 'PUT', body })).status).toBe(200);
}

async function stored(node: TsNode, key: string): Promise<unknown> {
  const answer = await fetch(`${node.http.url}/api/v1/kv/${encodeURIComponent(key)}`);
  return (await answer.json()).value;
}

async function open(node: TsNode, key?: string): Promise<Page> {
  const { page } = await browser.open();
  await page.goto(`${node.http.url}/ui/values${key === undefined ? '' : `?k=${key}`}`);
  await editor(page).waitFor();
  return page;
}

function editor(page: Page) {
  return page.getByLabel('Value, as JSON');
}

test('no typed text reaches a shortcut', async () => {
  const page = await open(a);
  const text = '{"tags": ["a"], "url": "https://example.com/go/gr"}';
  await type(page.getByLabel('Key', { exact: true }), 'flags/gs');
  await page.keyboard.press('Tab');
  await page.keyboard.type(text);
  expect([page.url(), await editor(page).inputValue()]).toEqual([`${a.http.url}/ui/values`, text]);
  await choose(button(page, 'Save'));
  await expect.poll(() => stored(b, 'flags/gs'), SOON).toEqual(JSON.parse(text));
});

test('a double click on Delete only asks', async () => {
  await put(a, 'twice', '1');
  const page = await open(a, 'twice');
  await button(page, 'Delete').dblclick();
  // Wherever the dialog puts its button.
  await button(page, 'Delete on all nodes').dispatchEvent('click', { detail: 2 });
  await choose(button(page, 'Keep'));
  await page.getByRole('dialog').waitFor({ state: 'detached' });
  expect(await stored(a, 'twice')).toBe(1);
});

test('a draft is left only after a question, whichever way', async () => {
  await Promise.all([put(a, 'draft-1', '1'), put(a, 'draft-2', '2')]);
  const page = await open(a);
  await choose(page.getByRole('link', { name: 'draft-1' }));
  await type(editor(page), '"mine"');
  const questions: string[] = [];
  let answer: 'accept' | 'dismiss' = 'dismiss';
  page.on('dialog', (dialog) => {
    questions.push(dialog.type());
    void dialog[answer]();
  });
  await type(page.getByLabel('Search keys and values'), 'draft');
  await choose(page.getByRole('link', { name: 'draft-2' }));
  await page.keyboard.type('gs');
  await choose(button(page, 'New value'));
  await page.evaluate('history.back()');
  await expect.poll(() => questions.length, SOON).toBe(4);
  await page.evaluate('location.reload()');
  await expect.poll(() => questions.at(-1), SOON).toBe('beforeunload');
  expect(await editor(page).inputValue()).toBe('"mine"');
  expect(page.url()).toBe(`${a.http.url}/ui/values?q=draft&k=draft-1`);

  answer = 'accept';
  await choose(button(page, 'New value'));
  await page.keyboard.type(' spaced');
  await page.getByText('The spaces belong to the key: " spaced"').waitFor();
  expect(await editor(page).inputValue()).toBe('');
  await choose(button(page, 'New value'));
  await expect.poll(() => page.getByLabel('Key', { exact: true }).inputValue(), SOON).toBe('');
});

test('a newer value is shown beside the draft, and replaced only after a question', async () => {
  await put(a, 'late', '1');
  const page = await open(a, 'late');
  await type(editor(page), '"mine"');
  await put(b, 'late', '"theirs"');
  await expect.poll(() => page.getByLabel('The cluster has').inputValue(), SOON).toBe('"theirs"');
  await choose(button(page, 'Save'));
  await button(page, 'Replace it').waitFor();
  expect(await stored(a, 'late')).toBe('theirs');
  await choose(button(page, 'Replace it'));
  await expect.poll(() => stored(b, 'late'), SOON).toBe('mine');
});

test('the server refuses a save that a newer one has overtaken on its way', async () => {
  await put(a, 'overtaken', '1');
  const page = await open(a, 'overtaken');
  await page.route('**/kv/overtaken?*', async (route) => {
    await put(a, 'overtaken', '"theirs"');
    await route.continue();
  });
  await type(editor(page), '"mine"');
  await choose(button(page, 'Save'));
  await expect.poll(() => page.getByLabel('The cluster has').inputValue(), SOON).toBe('"theirs"');
  expect([await editor(page).inputValue(), await stored(a, 'overtaken')]).toEqual([
    '"mine"',
    'theirs',
  ]);
});

test('a save that loses against one at another server is reported, in any view', async () => {
  await put(a, 'race', '1');
  const page = await open(a, 'race');
  await type(editor(page), '"mine"');
  await choose(button(page, 'Save'));
  await page.getByText('race saved here').waitFor();
  await page.keyboard.type('gm');
  await page.getByLabel('Filter by name or address').waitFor();
  await put(b, 'race', '"theirs"');
  await page.getByRole('alert').getByText('Your save of race was replaced').waitFor();
  expect(await page.getByLabel('What you saved').inputValue()).toBe('"mine"');
});

test('Enter in the token field completes a Delete, with a token in Cyrillic, and a read-only port offers none', async () => {
  const folder = scratchFolder();
  const file = join(folder, 'token');
  writeFileSync(file, 'before-the-rotation');
  const admin = `127.0.0.1:${await freePort()}`;
  const flags = { 'server.admin-token-file': file, 'server.admin-listen-address': admin };
  await using node = await TsNode.start({
    name: 'locked',
    join: [a.gossipAddress],
    flags: { ...flagsOf(folder), ...flags },
  });
  await put(a, 'doomed', '1');
  const { page } = await browser.open();
  const unlock = async (url: string): Promise<void> => {
    await page.goto(`${url}/ui/values?k=doomed`);
    await type(page.getByLabel('its token'), 'before-the-rotation\n');
    await editor(page).waitFor();
  };
  await unlock(node.http.url);
  await page.getByText(`Read-only. Change values at http://${admin}`).waitFor();
  expect(await page.locator('main button').count()).toBe(0);

  await unlock(`http://${admin}`);
  await choose(button(page, 'Delete'));
  writeFileSync(file, TOKEN);
  await choose(button(page, 'Delete on all nodes'));
  await page.getByLabel('its token').waitFor();
  await page.keyboard.type('не тот\n');
  await page.getByText('This is not the token.').waitFor();
  rmSync(file);
  await page.keyboard.type(`${TOKEN}\n`);
  await page.getByRole('dialog').getByText('Restore that file').waitFor();
  writeFileSync(file, TOKEN);
  await page.keyboard.press('Enter');
  await expect.poll(() => stored(a, 'doomed'), SOON).toBeUndefined();
  await node.stop();
});

test.each([
  ['unanswered', '1'],
  ['unanswered-new', undefined],
])('the save of %s is not taken for the change of another', async (key, before) => {
  if (before !== undefined) await put(a, key, before);
  const page = await open(a, before && key);
  if (before === undefined) await type(page.getByLabel('Key', { exact: true }), key);
  await page.route(`**/kv/${key}?*`, async (route) => {
    await route.fetch();
    await route.abort();
  });
  await type(editor(page), '{"rate": 1.50}');
  await choose(button(page, 'Save'));
  await page.getByText(`The change of ${key} was made after all`).waitFor();
  await button(page, 'Delete').waitFor();
  expect(await page.getByRole('alert').allTextContents()).toEqual([]);
});

test('a read-only token shows the values, and a save asks for the admin token', async () => {
  const folder = scratchFolder();
  for (const name of ['admin', 'reader']) writeFileSync(join(folder, name), `${name}-token`);
  await using node = await TsNode.start({
    name: 'guarded',
    flags: {
      ...flagsOf(folder),
      'server.admin-token-file': join(folder, 'admin'),
      'server.read-token-file': join(folder, 'reader'),
    },
  });
  const { page } = await browser.open();
  await page.goto(`${node.http.url}/ui/values`);
  await type(page.getByLabel('its token'), 'reader-token\n');
  await type(page.getByLabel('Key', { exact: true }), 'plan');
  await type(editor(page), '1');
  await choose(button(page, 'Save'));
  await page.getByText('This token is read-only.').waitFor();
  await type(page.getByLabel('takes changes only with its token'), 'admin-token\n');
  await page.getByText('plan saved here').waitFor();
});
