import { randomBytes } from 'node:crypto';
import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { io } from 'socket.io-client';
import { beforeAll, expect, test } from 'vitest';

import { commandsOf } from '../../tools/code-blocks.ts';
import { serverMain } from '../harness/build.ts';
import { CoreDns, ZONE } from '../harness/coredns.ts';
import { eventually } from '../harness/eventually.ts';
import { ManagedProcess } from '../harness/managed-process.ts';
import { Namespace } from '../harness/netns.ts';
import { INTEROP_DIR, REPOSITORY_DIR } from '../harness/paths.ts';
import { runCommand } from '../harness/run-command.ts';
import { scratchFolder } from '../harness/scratch.ts';
import { createLan } from './production/hosts.ts';
import { Traffic, wrongRuns } from './production/traffic.ts';

const EXAMPLE = join(REPOSITORY_DIR, 'examples/service');
const LIMIT = { timeout: 400_000 };
const [OLD, NEXT, SESSION_SECRET] = [1, 2, 3].map(() => randomBytes(32).toString('hex'));
const ENV = { SESSION_SECRET, SCHEDULE: '* * * * * *' };

beforeAll(() => runCommand(['npm', 'run', 'bundle', '--', '--conditions=@ml/source'], EXAMPLE));

async function expectBroadcast(urls: readonly string[]) {
  const clients = urls.map((url) => io(url, { transports: ['websocket'], forceNew: true }));
  await Promise.all(
    clients.map((client) => new Promise((resolve) => client.once('connect', resolve))),
  );
  const heard = clients.map((client) => new Promise((resolve) => client.once('said', resolve)));
  clients[0].emit('say', 'hello');
  expect(await Promise.all(heard)).toEqual(urls.map(() => 'hello'));
  for (const client of clients) client.close();
}

/** Waits until the job has run `more` times from now on. */
async function moreRuns(log: () => string, more: number) {
  const runs = () => log().split('report for').length;
  const wanted = runs() + more;
  await eventually(() => expect(runs()).toBeGreaterThanOrEqual(wanted), {
    what: 'the job runs',
    withinMs: 60_000,
    detail: log,
  });
}

test('on three hosts, deploys, scaling and a secret rotation lose nothing', LIMIT, async () => {
  await using cleanup = new AsyncDisposableStack();
  const { lan, hosts } = await createLan(cleanup, 3);
  const records = Object.fromEntries(
    hosts.map(({ lanAddress }, at) => [`host-${at}`, [`A ${lanAddress}`]]),
  );
  const dns = cleanup.use(await CoreDns.start({ namespace: lan, records }));
  const all = [];
  const [command, DATA_FILE] = [process.execPath, join(scratchFolder(), 'cluster.db')];
  const list = () =>
    dns.patchRecords({
      shop: all.filter(({ gone }) => !gone).map(({ at }) => `SRV 0 1 ${7000 + at} host-${at % 3}`),
    });
  const serving = () => all.filter(({ ready }) => ready);
  const urls = () => serving().map(({ url }) => url);
  const log = () => all.flatMap(({ child }) => child?.lines() ?? []).join('\n');

  async function start(count: number, secret: string) {
    const replicas = Array.from({ length: count }, (_, index) => ({ at: all.length + index }));
    all.push(...replicas);
    await list();
    const started = replicas.map(async (replica) => {
      const { namespace, lanAddress } = hosts[replica.at % 3];
      const [PORT, CLUSTER_PORT] = [`${3000 + replica.at}`, `${7000 + replica.at}`];
      const env = {
        ...ENV,
        PORT,
        CLUSTER_PORT,
        DATA_FILE,
        CLUSTER_SECRET: secret,
        JOIN: `dnssrv+shop.${ZONE}`,
      };
      const args = [join(EXAMPLE, 'dist/service.mjs')];
      replica.child = cleanup.use(
        await ManagedProcess.start({ name: PORT, command, args, env, namespace }),
      );
      expect(await replica.child.line(/^serving/, 70_000)).toContain(
        `${lanAddress}:${CLUSTER_PORT}`,
      );
      replica.url = `http://${namespace.address}:${PORT}`;
      await eventually(async () => expect((await fetch(`${replica.url}/ready`)).status).toBe(200), {
        what: 'ready',
      });
      replica.ready = true;
    });
    await Promise.all(started);
  }
  async function stop(replicas) {
    for (const replica of replicas) replica.ready = false;
    await traffic.settle();
    for (const end of await Promise.all(replicas.map(({ child }) => child.stop())))
      expect(end.code).toBe(0);
    for (const replica of replicas) replica.gone = true;
    await list();
  }

  await start(3, OLD);
  await moreRuns(log, 1);
  const traffic = cleanup.use(new Traffic(urls));
  // Each step of the rotation is a rolling deploy.
  for (const secret of [`${OLD},${NEXT}`, `${NEXT},${OLD}`, NEXT]) {
    for (const old of serving()) {
      await start(1, secret);
      await stop([old]);
    }
    await expectBroadcast(urls());
  }
  await stop(serving().slice(0, 2));
  await moreRuns(log, 3);
  await start(4, NEXT);
  await expectBroadcast(urls());
  await moreRuns(log, 3);
  await traffic[Symbol.asyncDispose]();

  expect(traffic.requests).toBeGreaterThan(100);
  expect([...traffic.faults, ...wrongRuns(log())], log()).toEqual([]);
  const metrics = await Promise.all(
    urls().map(async (url) => (await fetch(`${url}/metrics`)).text()),
  );
  const alerts = readFileSync(join(EXAMPLE, 'deploy/alerts.yaml'), 'utf8');
  for (const name of alerts.match(/\b(ml|memberlist)_\w+/g))
    expect(metrics.join('')).toContain(`# TYPE ${name} `);
});

test("with the commands of the example's README, a PM2 reload loses nothing", LIMIT, async () => {
  await serverMain();
  await using cleanup = new AsyncDisposableStack();
  const namespace = cleanup.use(await Namespace.create());
  const home = scratchFolder();
  // By default, the database would stay in the checkout.
  const data = process.getBuiltinModule('node:sqlite') && { DATA_FILE: join(home, 'cluster.db') };
  const env = { ...ENV, ...data, PM2_HOME: home, PM2_DISABLE_VERSION_CHECK: 'true' };
  // npx would download it.
  const pm2 = createRequire(import.meta.url).resolve('pm2/bin/pm2');
  const run = (commands: readonly string[], cwd = EXAMPLE) => {
    const script = commands.join('\n').replaceAll('npx pm2', `node '${pm2}'`);
    return runCommand([...namespace.execPrefix, 'sh', '-ec', script], cwd, env);
  };
  const commands = commandsOf(readFileSync(join(EXAMPLE, 'README.md'), 'utf8'));
  const reload = commands.indexOf('npx pm2 reload shop');
  const log = () =>
    readdirSync(join(home, 'logs'))
      .map((file) => readFileSync(join(home, 'logs', file), 'utf8'))
      .join('\n');
  const url = `http://${namespace.address}:3000`;

  cleanup.defer(async () => rmSync(join(EXAMPLE, 'jar'), { force: true }));
  cleanup.defer(() => run(['npx pm2 kill']));
  expect(await run(commands.slice(0, reload), REPOSITORY_DIR)).toMatch(/"visits":1\b/);
  await moreRuns(log, 1);
  const traffic = cleanup.use(new Traffic(() => [url]));
  expect(await run(commands.slice(reload))).toMatch(/"visits":2\b/);
  await expectBroadcast([url, url, url]);
  await moreRuns(log, 3);
  await traffic[Symbol.asyncDispose]();

  expect(log().match(/^serving/gm)).toHaveLength(6);
  expect(traffic.requests).toBeGreaterThan(20);
  expect([...traffic.faults, ...wrongRuns(log())], log()).toEqual([]);
});

test("the example's alerts fire when they should, and not before", async () => {
  expect(
    await runCommand(
      ['promtool', 'test', 'rules', 'processes/production/alerts.test.yaml'],
      INTEROP_DIR,
    ),
  ).toContain('SUCCESS');
});
