import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';

import { Browser, REBOUND_HOST } from '../harness/browser.ts';
import { BUILD_LIMIT_MS, serverMain } from '../harness/build.ts';
import { ManagedProcess } from '../harness/managed-process.ts';
import { freePort } from '../harness/ports.ts';
import { scratchFolder } from '../harness/scratch.ts';
import { TsNode } from '../harness/ts-node.ts';
import { button, choose, type } from './keyboard.ts';

const SOON = { timeout: 60_000 };
const TOKEN = 'a-token-that-is-long-enough-0123456789';
/** nginx would merge its slashes if it decoded the path. */
const KEY = 'https://example.com/a b?';

beforeAll(serverMain, BUILD_LIMIT_MS);

/** The block of the guide, and below `/bare/` the same without its Host header. */
async function nginx(folder: string, port: number, node: TsNode): Promise<AsyncDisposable> {
  const guide = readFileSync(new URL('../../docs/guides/console.md', import.meta.url), 'utf8');
  const block = /```nginx\n(.*?)```/s
    .exec(guide)[1]
    .replace('http://127.0.0.1:4040', node.http.url);
  const bare = block.replaceAll('/ml', '/bare').replace(/proxy_set_header Host .*/, '');
  const paths = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
    (name) => `${name}_temp_path ${name};`,
  );
  writeFileSync(
    join(folder, 'nginx.conf'),
    `daemon off; master_process off; pid pid; error_log stderr notice; events {}
    http { access_log off; ${paths.join(' ')} server { listen 127.0.0.1:${port}; ${block} ${bare} } }`,
  );
  const args = ['-p', folder, '-c', 'nginx.conf', '-e', 'stderr'];
  const proxy = await ManagedProcess.start({ name: 'nginx', command: '/usr/sbin/nginx', args });
  await proxy.line(/using the "epoll" event method/);
  return proxy;
}

test("through the guide's nginx, both streams are live, changes take the token, and a stop is no answer", {
  timeout: 240_000,
}, async () => {
  const folder = scratchFolder();
  writeFileSync(join(folder, 'token'), TOKEN);
  const flags = {
    'server.admin-token-file': join(folder, 'token'),
    'server.allowed-hosts': REBOUND_HOST,
    'values.file-path': join(folder, 'values'),
  };
  await using node = await TsNode.start({ name: 'proxied', flags });
  const port = await freePort();
  await using _proxy = await nginx(folder, port, node);
  await using browser = await Browser.start();
  const { page } = await browser.open();
  const root = `http://${REBOUND_HOST}:${port}`;

  await page.goto(`${root}/ml/`);
  await page.getByText('Seen from proxied, live').waitFor();
  expect(page.url()).toBe(`${root}/ml/ui/`);
  for (let second = 0; second < 8; second++) {
    await page.waitForTimeout(1000);
    expect(await page.locator('.silence').count()).toBe(0);
  }

  await page.keyboard.type('gv');
  await type(page.getByLabel('its token'), `${TOKEN}\n`);
  await page.getByText('There are no values yet').waitFor();
  const headers = { authorization: `Bearer ${TOKEN}` };
  await fetch(`${node.http.url}/api/v1/kv/outside`, { method: 'PUT', body: '1', headers });
  await page.getByRole('link', { name: 'outside' }).waitFor();
  await type(page.getByLabel('Key', { exact: true }), KEY);
  await type(page.getByLabel('Value, as JSON'), 'true');
  await choose(button(page, 'Save'));
  await expect
    .poll(async () => (await fetch(`${node.http.url}/api/v1/kv`, { headers })).json(), SOON)
    .toContainEqual({ key: KEY, value: true });

  await using other = await TsNode.start({
    name: 'other',
    join: [node.gossipAddress],
  });
  const forget = async (): Promise<void> => {
    await choose(button(page, 'Forget…'));
    await type(page.getByLabel('To do it anyway'), 'other\n');
  };
  await page.goto(`${root}/bare/ui/members/other`);
  await forget();
  await page.getByRole('alert').getByText('proxy_set_header Host $http_host').waitFor();
  await page.goto(`${root}/ml/ui/members/other`);
  await forget();
  await type(page.getByLabel('its token'), `${TOKEN}\n`);
  await page.getByText('other forgotten here').waitFor();

  await page.keyboard.type('gv');
  await page.getByRole('link', { name: 'outside' }).waitFor();
  await Promise.all([other.process.kill(), node.process.kill()]);
  await page.getByText('proxied has not answered for').waitFor(SOON);
  await page.getByText('This list may be out of date. The node does not answer.').waitFor();
  await page.keyboard.type('gs');
  await page.getByText('The store cannot be shown. The node does not answer.').waitFor();
  expect(await page.locator('body').textContent()).not.toMatch(/nginx|refused/);
});
