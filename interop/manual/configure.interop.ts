// Runs every block of the guide "Configure memberlist": each flag, YAML and program form must join a real seed.
import { readFileSync } from 'node:fs';
import { copyFile, mkdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execPath } from 'node:process';

import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { parse } from 'yaml';

import { readCommand } from '../../apps/server/src/cli/command.ts';
import { codeBlocks } from '../../tools/code-blocks.ts';
import { BUILD_LIMIT_MS, serverMain } from '../harness/build.ts';
import { eventually } from '../harness/eventually.ts';
import { ManagedProcess } from '../harness/managed-process.ts';
import { Namespace } from '../harness/netns.ts';
import { newBuildFolder, REPOSITORY_DIR } from '../harness/paths.ts';
import { Prometheus } from '../harness/prometheus.ts';

const page = readFileSync(join(REPOSITORY_DIR, 'docs/guides/configure-memberlist.md'), 'utf8');
// commands.interop.ts runs the first block, which starts two members on loopback.
const blocks = codeBlocks(page).slice(1);
const service = blocks.find(({ code }) => code.includes('kind: Service'));
const query = blocks.find(({ language }) => language === 'promql');
const examples = blocks.flatMap(({ language, code, line }, at) => {
  if (language !== 'sh') return [];
  const [yaml, program] = [blocks[at + 1].code, blocks[at + 2].code];
  const flags = code.match(/(?<=\s)-\S+/g);
  const title = page.split('\n').findLast((text, row) => row < line && text.startsWith('#'));
  return [{ title, line, flags, yaml, program }];
});

const SEEDS = `
import { joinKv } from '@ml/kv/node';
const tls = { certPath: 'tls/member.pem', keyPath: 'tls/member-key.pem', caPath: 'tls/ca.pem', serverName: 'member.test' };
const onEvent = ({ type, member }) => console.log(type, member?.name, member?.address.host + ':' + member?.address.port);
for (const options of [{ host: '10.0.0.1', secret: process.env.CLUSTER_SECRET }, { host: '10.0.0.9', tls }]) {
  const { memberlist } = await joinKv({ port: 7946, log: false, ...options });
  (async () => { for await (const event of memberlist.events()) onEvent(event); })();
}
console.log('listening');`;

const SECRET = '6f1d0c7be2a94c58a3b07d91e45f28c6';

const cleanup = new AsyncDisposableStack();
let namespace: Namespace;
let folder: string;
let seeds: ManagedProcess;

function start(name: string, args: readonly string[]): Promise<ManagedProcess> {
  const hasTls = args.includes('-memberlist.tls-enabled');
  const env = hasTls ? {} : { CLUSTER_SECRET: SECRET, ML_CLUSTER_SECRET: SECRET };
  return ManagedProcess.start({ name, command: execPath, args, env, namespace, cwd: folder });
}

/** The records that the guide names. Those of the Service are derived from its manifest, as Kubernetes does. */
function dnsRecords(): readonly string[] {
  const { metadata, spec } = parse(service.code);
  expect(spec).toMatchObject({ clusterIP: 'None', publishNotReadyAddresses: true });
  expect(spec.ports).toEqual([{ name: 'gossip', port: 7946 }]);
  const names = ['seed.example.internal', 'members.example.internal'];
  names.push(`${metadata.name}.${metadata.namespace}.svc.cluster.local`);
  return [
    ...names.map((name) => `--host-record=${name},10.0.0.1`),
    '--host-record=gateway.example.internal,10.0.0.6',
    '--srv-host=_gossip._tcp.example.internal,seed.example.internal,7946',
  ];
}

beforeAll(async () => {
  await serverMain();
  namespace = cleanup.use(await Namespace.create());
  for (const last of [1, 5, 6, 9]) {
    await namespace.exec('ip', 'address', 'add', `10.0.0.${last}/32`, 'dev', 'lo');
  }
  // Below interop/, so that the programs find the packages.
  folder = newBuildFolder('configure');
  cleanup.defer(() => rm(folder, { recursive: true }));
  await mkdir(join(folder, 'tls'));
  for (const file of ['named.pem', 'named-key.pem', 'ca.pem']) {
    const fixture = join(REPOSITORY_DIR, 'packages/transport/test/fixtures/tls', file);
    await copyFile(fixture, join(folder, 'tls', file.replace('named', 'member')));
  }
  const args = ['--no-daemon', '--conf-file=/dev/null', '--no-resolv', '--no-hosts', '--local=/#/'];
  const dns = { name: 'dns', command: 'dnsmasq', args: [...args, ...dnsRecords()], namespace };
  await cleanup.use(await ManagedProcess.start(dns)).line(/started/);
  await writeFile(join(folder, 'seeds.mjs'), SEEDS);
  seeds = cleanup.use(await start('seeds', ['seeds.mjs']));
  await seeds.line(/listening/);
}, BUILD_LIMIT_MS);

afterAll(() => cleanup[Symbol.asyncDispose]());

test('every block belongs to an example, or is the Service or the query', () => {
  expect(
    blocks.filter((block) => block !== service && block !== query).map(({ language }) => language),
  ).toEqual(examples.flatMap(() => ['sh', 'yaml', 'js']));
});

describe.each(examples)('$title', ({ line, flags, yaml, program }) => {
  const advertised = yaml.includes('advertise_addr') ? '10.0.0.6:17950' : '';

  async function yamlFlag(): Promise<string> {
    const file = join(folder, `${line}.yaml`);
    await writeFile(file, yaml);
    return `-config.file=${file}`;
  }

  test('has flags and YAML that say the same', async () => {
    expect(readCommand([await yamlFlag()], {}).config).toEqual(readCommand(flags, {}).config);
  });

  test('joins as ml-server', async () => {
    const name = `server-${line}`;
    // The seeds have the default port in this namespace.
    const own = [
      `-memberlist.nodename=${name}`,
      ...(advertised ? [] : ['-memberlist.bind-port=0']),
    ];
    const http = [
      `-server.http-listen-address=${namespace.address}`,
      '-server.http-listen-port=4040',
    ];
    await using server = await start(name, [await serverMain(), ...flags, ...own, ...http]);
    await seeds.line(new RegExp(`^joined ${name}-\\S+ ${advertised}`), 50_000);
    if (yaml.includes('heartbeat_period')) await checkQuery(`${namespace.address}:4040`, server);
  });

  test('joins as a program', async () => {
    const serving = `(await import('node:http')).createServer(async (_, response) => response.setHeader('content-type', register.contentType).end(await register.metrics())).listen(4041);`;
    const hasMetrics = program.includes('prom-client');
    const more = `console.log(JSON.stringify(kv.name));\n${hasMetrics ? serving : ''}`;
    await writeFile(join(folder, `${line}.mjs`), program + more);
    await using running = await start('program', [`${line}.mjs`]);
    await seeds.line(new RegExp(`^joined ${await running.firstJson()} ${advertised}`), 50_000);
    if (hasMetrics) await checkQuery(`${namespace.address}:4041`, running);
  });
});

async function checkQuery(target: string, process: ManagedProcess): Promise<void> {
  await using prometheus = await Prometheus.start([{ job: 'members', targets: [target] }]);
  const check = async () => {
    const [{ value }] = await prometheus.query(query.code);
    expect(value).toBeGreaterThan(-1);
    expect(value).toBeLessThan(15);
  };
  await eventually(check, {
    what: 'a heartbeat age',
    withinMs: 40_000,
    detail: () => process.tail(),
  });
}
