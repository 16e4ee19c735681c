import { randomBytes } from 'node:crypto';
import { joinCluster } from '@ml/cluster';
import axe from 'axe-core';
import { afterAll, beforeAll, expect, test } from 'vitest';

import { Browser } from '../harness/browser.ts';
import { BUILD_LIMIT_MS, serverMain } from '../harness/build.ts';
import { ManagedProcess } from '../harness/managed-process.ts';

const secret = randomBytes(32).toString('hex');
const MARKUP = '<b id=injected>\u001b[2J';
const cleanup = new AsyncDisposableStack();
const members = [];
const warnings = [];

async function join(name: string, seeds: string[]) {
  const log = {
    ...console,
    debug() {},
    info() {},
    warn: (...line) => warnings.push(line),
    error: (...line) => warnings.push(line),
  };
  return cleanup.use(
    await joinCluster({
      name,
      join: seeds,
      label: 'shop',
      host: '127.0.0.1',
      port: 0,
      secret,
      detector: 'grafana',
      log,
    }),
  );
}

async function mlServer(args: string[], ML_CLUSTER_SECRET = secret) {
  const argv = [await serverMain(), ...args, '-memberlist.cluster-label=shop'];
  return cleanup.use(
    await ManagedProcess.start({
      name: 'ml-server',
      command: process.execPath,
      args: argv,
      env: { ML_CLUSTER_SECRET },
    }),
  );
}

async function doctor(args: string[], withSecret?: string) {
  const child = await mlServer(['doctor', 'service', ...args], withSecret);
  return { code: (await child.ended).code, text: child.lines().join('\n') };
}

beforeAll(async () => {
  await serverMain();
  for (const name of ['web-1', 'web-2', 'web-3'])
    members.push(
      await join(
        name,
        members.map(({ address }) => address),
      ),
    );
  await Promise.all(members.map((member) => member.ready()));
  await members[0].map(MARKUP).set('key', 'value', { waitForReplicas: true });
  const due = new Date();
  const jobs = members.map((member) => member.once());
  await Promise.all(jobs.map((once) => once.run('backup', due, () => {})));
  for (const once of jobs) once.every('monthly', 30 * 86_400_000, () => {});
  const [carts] = members.map((member) => member.shardedMap('open carts', { backups: 0 }));
  for (const key of ['a', 'b', 'c', 'd']) await carts.set(key, 1);
  warnings.length = 0;
}, BUILD_LIMIT_MS);
afterAll(() => cleanup[Symbol.asyncDispose]());

test('the doctor lists members, jobs and maps, without joining or causing a warning', async () => {
  const { code, text } = await doctor([members[0].address]);
  expect(text.match(/ready, sees 3 of 3 members/g)).toHaveLength(3);
  expect(text).toMatch(/job backup: .* succeeded/);
  expect(text).toContain('job monthly: has not run yet, due every 30 days');
  expect(text).toMatch(/sharded map open carts: 4 items, \d+ bytes on 3 members/);
  expect(text).toContain('map <b id=injected>\\u001b[2J: 1 items');
  expect([code, warnings, members[0].members.length]).toEqual([0, [], 3]);
});

test('the doctor names a split, a wrong secret and a flag without effect', async () => {
  await using apart = await join('apart', []);
  expect(await doctor([members[0].address, apart.address])).toEqual({
    code: 1,
    text: expect.stringContaining('split into 2 groups'),
  });
  expect(await doctor([members[0].address], 'f0'.repeat(8) + secret)).toEqual({
    code: 1,
    text: expect.stringMatching(/no member answers.*secret/),
  });
  expect(await doctor([members[0].address, '-ring.replication-factor=2'])).toEqual({
    code: 2,
    text: expect.stringContaining('no effect'),
  });
});

test('the console shows the cluster, a member that fails, and that its server is gone', async () => {
  const server = await mlServer(['attach', members[0].address, '-server.http-listen-port=0']);
  const [url] = /http:\S+\/ui\//.exec(await server.line(/serving the console/));
  const { page, complaints } = await cleanup
    .use(await Browser.start())
    .open({ viewport: { width: 360, height: 800 } });
  await page.goto(url);
  await page.getByText('3 members, no findings').waitFor();
  expect(await page.locator('td.mono').allTextContents()).toEqual([
    ...members.map(({ self }) => self.id),
    'backup',
    'monthly',
    MARKUP,
    'open carts',
  ]);
  expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(360);
  await page.evaluate(axe.source);
  const { violations } = await page.evaluate('axe.run()');
  expect([violations.map(({ id }) => id), complaints]).toEqual([[], []]);

  await members[2].close();
  await page.getByText(`${members[2].self.id} at`).waitFor();
  expect((await server.stop()).code).toBe(0);
  await page.getByText('ml-server does not answer').waitFor();
});

/** A replica in a process of its own, which can be killed or frozen. */
async function replica(seeds: string[]) {
  const options = { join: seeds, label: 'shop', host: '127.0.0.1', port: 0, secret, log: false };
  const program = `
    const { joinCluster } = await import('@ml/cluster');
    const cluster = await joinCluster(${JSON.stringify(options)});
    await cluster.ready();
    console.log('ready', cluster.address, cluster.self.id);`;
  const child = cleanup.use(
    await ManagedProcess.start({
      name: 'replica',
      command: process.execPath,
      args: ['--input-type=module', '--eval', program],
      cwd: import.meta.dirname,
    }),
  );
  const [, address, id] = /ready (\S+) (\S+)/.exec(await child.line(/ready /));
  return { child, address, id };
}

test('the doctor names a crashed replica that the others have dropped, unless it is dismissed', async () => {
  const first = await replica([]);
  const { child, address, id } = await replica([first.address]);
  await child.kill();
  const ask = (...flags: string[]) => doctor([first.address, address, ...flags]);
  await expect.poll(async () => (await ask()).text).toContain('sees 1 of 1 members');
  expect(await ask()).toEqual({ code: 1, text: expect.stringContaining(`${id} is missing`) });
  expect((await ask(`--dismiss=${id}`)).code).toBe(0);
  expect((await ask('--dismiss', id)).code).toBe(2);
});

test('the console blames a frozen replica, and not its own server', async () => {
  const { child, address } = await replica([]);
  const server = await mlServer(['attach', address, '-server.http-listen-port=0']);
  const [url] = /http:\S+\/ui\//.exec(await server.line(/serving the console/));
  const { page } = await cleanup.use(await Browser.start()).open();
  await page.goto(url);
  await page.getByText('1 member, no findings').waitFor();
  child.signal('SIGSTOP');
  const blame = page.getByText(/no member answers|ml-server does not answer/).first();
  expect(await blame.textContent({ timeout: 60_000 })).toContain('no member answers');
  await child.kill();
});
