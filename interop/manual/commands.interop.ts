/** Runs shell commands as the manual has them. tools/test/code-blocks.test.ts says who runs the other blocks. */
import { once } from 'node:events';
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';

import { codeBlocks, commandsOf } from '../../tools/code-blocks.ts';
import { BUILD_LIMIT_MS, goBinary, serverMain } from '../harness/build.ts';
import { eventually } from '../harness/eventually.ts';
import { GoPeers } from '../harness/go-peer.ts';
import { newBuildFolder, REPOSITORY_DIR } from '../harness/paths.ts';
import { Terminals } from '../harness/terminals.ts';

const read = (page: string) => readFileSync(join(REPOSITORY_DIR, page), 'utf8');
const blocksOf = (page: string, language: string) =>
  codeBlocks(read(page)).flatMap((block) => (block.language === language ? [block.code] : []));
const firstBlock = (page: string, language: string) => blocksOf(page, language)[0] ?? '';
const soon = (what: string, terminals: Terminals, check: () => unknown) =>
  eventually(check, { what, withinMs: 240_000, everyMs: 500, detail: () => terminals.output() });

const CONFIGURE_GUIDE = 'docs/guides/configure-memberlist.md';
const SCENARIO_GUIDE = 'docs/guides/write-a-scenario.md';
// CI runs `npm test` itself, and interop/packaging the installations.
const README = commandsOf(read('README.md')).filter((line) => !/^npm (test$|install )/.test(line));
const [
  start = '',
  firstServer = '',
  secondServer = '',
  writeValue = '',
  readValue = '',
  listMembers = '',
  scrape = '',
  advise = '',
  runScenario = '',
  observe = '',
  showRing = '',
  ...unrunCommands
] = README;
const backup = blocksOf('packages/cluster/README.md', 'js').find((code) => code.includes('cron'));
const [worker = '', ...unrunPrograms] = blocksOf('README.md', 'js');
// nginx.interop.ts starts a server with the flags of the second command.
const [attach = '', _behindNginx, ...unrun] = commandsOf(read('docs/guides/console.md'));

/** What each process of an example prints when it has started, and what shows that the example works. */
const EXAMPLES: Readonly<Record<string, readonly [started: RegExp, works: RegExp]>> = {
  assemble: [/^worker-\d is ready/, /^3 starts; customer-42 is at worker-\d; \w+_count 3$/m],
  cache: [/^serves /, /(apple costs 5\n){2}apple costs 5/],
  // Its clients are browsers. examples/chat/test has them talk.
  chat: [/^serves /, /^serves http:\/\/127\.0\.0\.1:3002 /m],
  ingesters: [/is ready/, /\["hello"\]/],
  monitor: [/^serves /, /^acme\/home is down$/m],
  'once-a-night': [/^listens at /, /^finished /m],
  rooms: [/^Open ports 3000 and 3001 /, /^\[\]$/m],
  'sharded-counter': [/^counter-\d counts at/, /\{"key":"visits","total":1\}/],
};

/** A project with both programs installed. It is inside this workspace, so that its imports resolve. */
let project = '';

beforeAll(async () => {
  await Promise.all([serverMain(), goBinary('peer')]);
  project = newBuildFolder('project');
  mkdirSync(join(project, 'node_modules/.bin'), { recursive: true });
  for (const app of ['server', 'sim']) {
    const program = join(REPOSITORY_DIR, `apps/${app}/bin/ml-${app}.js`);
    symlinkSync(program, join(project, `node_modules/.bin/ml-${app}`));
  }
  writeFileSync(join(project, 'package.json'), '{}');
  writeFileSync(join(project, 'backup.mjs'), backup);
  writeFileSync(join(project, 'worker.mjs'), worker);
  writeFileSync(join(project, 'outage.yaml'), firstBlock('README.md', 'yaml'));
  for (const [at, name] of ['pyroscope.yaml', 'zone.yaml'].entries())
    writeFileSync(join(project, name), blocksOf(SCENARIO_GUIDE, 'yaml')[at]);
}, BUILD_LIMIT_MS);
afterAll(() => rmSync(project, { recursive: true, force: true }));

test('no program of the README, no command of the console guide and no example is left out', () => {
  expect([...unrunPrograms, ...unrunCommands, ...unrun]).toEqual([]);
  // configure.interop.ts runs the guide's query in Prometheus.
  expect(blocksOf('README.md', 'promql')).toEqual(blocksOf(CONFIGURE_GUIDE, 'promql'));
  const examples = readdirSync(join(REPOSITORY_DIR, 'examples')).filter((name) =>
    existsSync(join(REPOSITORY_DIR, 'examples', name, 'README.md')),
  );
  // These have tests of their own.
  const others = [
    'service',
    'small-services',
    'redis-streams',
    'fastify',
    'hono',
    'nestjs',
    'nextjs',
  ];
  expect(new Set(examples)).toEqual(new Set([...Object.keys(EXAMPLES), ...others]));
});

// The first test mostly waits, so the others run beside it.
describe.concurrent('as written', { timeout: 900_000 }, () => {
  test('operate.md leads from an empty folder to a cluster with TLS', async () => {
    await using terminals = await Terminals.in(project);
    const script = blocksOf('docs/guides/operate.md', 'sh');
    // At normal priority, because its commands wait for a minute at most.
    const output = await terminals.run(['set -u', ...script].join('\n'), 0);
    expect(output).toMatch(/^ml-server, version \S+ \(branch: .*, revision: [0-9a-f]{12}\)$/m);
    expect(output.match(/^node-\d\S* +alive/gm)).toHaveLength(3);
    for (const shown of blocksOf('docs/guides/operate.md', 'text')) expect(output).toContain(shown);
    expect(output).toContain('Forgotten here, spreading: node-3');
  });

  test('the simulations pass, and write their reports', async () => {
    await using terminals = await Terminals.in(project);
    for (const command of [
      advise,
      runScenario,
      'npx ml-sim run backup.mjs',
      ...commandsOf(read(SCENARIO_GUIDE)),
    ]) {
      await terminals.run(command);
    }
    // The measured values change with the protocol.
    const withoutValues = (text: string) => text.replace(/ {2}\(.*\)$/gm, '');
    for (const shown of blocksOf(SCENARIO_GUIDE, 'text')) {
      expect(withoutValues(terminals.output())).toContain(withoutValues(shown));
    }
    const reports = readdirSync(project).filter((file) => file.endsWith('.html'));
    expect(reports).toEqual(['backup.sim.html', 'mine.html', 'outage.html', 'zone.html']);
  });

  test('the first two members of the README and configure-memberlist.md find each other', async () => {
    await using terminals = await Terminals.in(project);
    const commands = firstBlock(CONFIGURE_GUIDE, 'sh').trim().split('\n');
    expect(commands).toEqual([firstServer, secondServer]);
    for (const command of commands) await terminals.start(command);
    await soon('two members', terminals, async () =>
      expect((await terminals.run(listMembers)).match(/ alive /g)).toHaveLength(2),
    );
    const value = '{"key":"flags/dark-mode","value":{"percent":10}}';
    expect(await terminals.run(writeValue)).toContain(value);
    await soon('the value', terminals, async () =>
      expect(await terminals.run(readValue)).toContain(value),
    );
    await soon('a heartbeat', terminals, async () =>
      expect(await terminals.run(scrape)).toMatch(/state="ACTIVE".* [1-9]\d{9}$/m),
    );
  });

  test('npm start serves a console', async () => {
    await using terminals = await Terminals.in(REPOSITORY_DIR);
    await (await terminals.start(start)).line(/^http:\/\/127\.0\.0\.1:4040\/ui\/$/, 240_000);
    expect(await terminals.run('curl --fail http://127.0.0.1:4040/ui/')).toContain('<html');
  });

  test("the README's workers share values and a ring, and a killed owner's key moves", async () => {
    await using terminals = await Terminals.in(project);
    const names = ['a', 'b', 'c'];
    const workers = await Promise.all(
      names.map((name) => terminals.start(`node worker.mjs ${name}`)),
    );
    const lineAt = (name: string) =>
      /^(\d) running; customer-42 is at (\w)/.exec(
        workers[names.indexOf(name)].lines().at(-1) ?? '',
      );
    const ownerAt = (name: string) => lineAt(name)?.[2];
    const agreeAmong = (live: readonly string[]) =>
      soon(`one owner among ${live}`, terminals, () => {
        expect(live).toContain(ownerAt(live[0]));
        expect(live.map((name) => Number(lineAt(name)?.[1]))).toEqual(live.map(() => live.length));
        expect(new Set(live.map(ownerAt)).size).toBe(1);
      });
    await agreeAmong(names);
    const owner = ownerAt('a');
    workers[names.indexOf(owner)].signal('SIGKILL');
    await agreeAmong(names.filter((name) => name !== owner));
  });

  test("the README's worker exits with 0 after Ctrl-C", async () => {
    await using terminals = await Terminals.in(project);
    const script = [
      'node worker.mjs a >$TMPDIR/out &',
      'until grep -s running $TMPDIR/out; do sleep 1; done',
      'kill -INT $! && wait $!',
    ];
    expect(await terminals.run(script.join('\n'))).toContain('customer-42 is at a');
  });

  test("the cluster README's job runs in three terminals, and the console attaches to them", async () => {
    await using terminals = await Terminals.in(project, { hosts: ['127.0.0.1 shop-gossip'] });
    for (const _ of [1, 2, 3]) await terminals.start('node backup.mjs');
    await soon('a backup', terminals, () => expect(terminals.output()).toMatch(/^backup$/m));
    await terminals.start(attach);
    await soon('a report of the job', terminals, async () => {
      const report = await terminals.run('curl --fail http://127.0.0.1:4040/api/v1/service');
      expect(report).toContain('"backup"');
    });
  });

  test("an observer joins dskit through the URL of the product's config", async () => {
    await using terminals = await Terminals.in(project);
    const { namespace } = terminals;
    await using ingester = await GoPeers.start({ namespace });
    // Stands in for Pyroscope's distributor.
    const config = `pyroscopedb: {}\nmemberlist: { join_members: ['${ingester.first.gossipAddress}'] }`;
    await using distributor = createServer((_request, response) => response.end(config));
    await once(distributor.listen(0, namespace.hostAddress), 'listening');
    const { address, port } = distributor.address() as AddressInfo;
    const command = observe.replace(/pyroscope-\w+:4040/g, `${address}:${port}`);

    await terminals.start(command);
    await soon('readiness', terminals, () => terminals.run('curl --fail 127.0.0.1:4040/ready'));
    await soon('the ingester', terminals, async () =>
      expect(await terminals.run(showRing)).toMatch(/1 of 1 instances? (is|are) healthy/),
    );
  });

  test.for(Object.entries(EXAMPLES))('the example %s', async ([name, [started, works]]) => {
    await using terminals = await Terminals.in(join(REPOSITORY_DIR, 'examples', name));
    const commands = commandsOf(read(`examples/${name}/README.md`));
    const count = commands.filter((line) => line.includes('npm start')).length;
    const processes = await Promise.all(
      commands.slice(0, count).map((line) => terminals.start(line)),
    );
    await Promise.all(processes.map((each) => each.line(started, 240_000)));
    for (const request of commands.slice(count))
      await terminals.run(request.replace('curl', 'curl --silent'));
    await soon(name, terminals, () => expect(terminals.output()).toMatch(works));
    expect(processes.map(({ end }) => end)).toEqual(processes.map(() => undefined));
  });
});
