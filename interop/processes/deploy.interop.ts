// Runs the command lines of deploy/ on three hosts, without systemd, Docker and Kubernetes. Only paths and IPs are replaced.
import { randomBytes } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execPath } from 'node:process';
import { expect, test } from 'vitest';
import { parse, parseAllDocuments } from 'yaml';

import { serverMain } from '../harness/build.ts';
import { ManagedProcess } from '../harness/managed-process.ts';
import { REPOSITORY_DIR } from '../harness/paths.ts';
import { scratchFolder } from '../harness/scratch.ts';
import { createLan, type Host } from './production/hosts.ts';

const [SECRET, TOKEN] = [1, 2].map(() => randomBytes(32).toString('hex'));
const SOON = { timeout: 90_000, interval: 500 };
const VALUE = '/api/v1/kv/plan';

const read = (path: string) => readFileSync(join(REPOSITORY_DIR, 'deploy', path), 'utf8');
const urlOf = ({ namespace }: Host) => `http://${namespace.address}:4040`;

/** Starts a server on each host, under a host name and with folders of its own, and waits until they are one ring. */
async function startAll(
  cleanup: AsyncDisposableStack,
  hosts: readonly Host[],
  args: readonly string[],
) {
  for (const [at, { namespace, lanAddress }] of hosts.entries()) {
    const root = scratchFolder();
    const local = (text: string) =>
      text
        .replaceAll(/\$\{CREDENTIALS_DIRECTORY\}\//g, '/etc/ml-server/')
        .replace(/\/(etc|var\/lib)\/ml-server/g, `${root}$&`)
        .replaceAll('10.0.0.', '10.78.0.')
        .replaceAll('$(NAMESPACE)', 'shop')
        .replaceAll('$(POD_IP)', lanAddress);
    for (const folder of ['/etc/ml-server', '/var/lib/ml-server'])
      mkdirSync(local(folder), { recursive: true });
    const files = { secret: SECRET, token: TOKEN, 'config.yaml': read('systemd/config.yaml') };
    for (const [name, text] of Object.entries(files))
      writeFileSync(local(`/etc/ml-server/${name}`), local(text));
    const name = `ml-server-${at}`;
    const named = ['--uts', 'sh', '-c', 'hostname "$0" && exec "$@"', name];
    const server = [execPath, await serverMain(), ...args.map(local)];
    const options = { name, command: 'unshare', args: [...named, ...server], namespace };
    cleanup.use(await ManagedProcess.start(options));
  }
  for (const host of hosts) {
    const ask = (path: string) => fetch(urlOf(host) + path);
    await expect.poll(async () => (await ask('/ready')).status, SOON).toBe(200);
    await expect
      .poll(async () => (await (await ask('/api/v1/cluster')).json()).healthy, SOON)
      .toBe(3);
  }
}

async function startDns(
  cleanup: AsyncDisposableStack,
  namespace: Host['namespace'],
  records: string[],
) {
  const args = ['--no-daemon', '--conf-file=/dev/null', '--no-resolv', '--no-hosts', '--local=/#/'];
  const dns = { name: 'dns', command: 'dnsmasq', args: [...args, ...records], namespace };
  await cleanup.use(await ManagedProcess.start(dns)).line(/started/);
}

/** A server without the secret is refused, and says so. */
async function expectClosedGossip(
  cleanup: AsyncDisposableStack,
  [seed, other]: readonly Host[],
  label: string,
) {
  const stranger = await ManagedProcess.start({
    name: 'stranger',
    command: execPath,
    args: [
      await serverMain(),
      `-memberlist.join=${seed.lanAddress}`,
      `-memberlist.cluster-label=${label}`,
      '-memberlist.bind-port=0',
      '-server.http-listen-port=0',
    ],
    namespace: other.namespace,
  });
  await cleanup.use(stranger).line(/cannot join its cluster.*secret/, 60_000);
  expect(await (await fetch(`${urlOf(seed)}/api/v1/members`)).json()).toHaveLength(3);
}

async function expectValuesWithToken(hosts: readonly Host[]) {
  const headers = { authorization: `Bearer ${TOKEN}` };
  const [first, last] = [urlOf(hosts[0]) + VALUE, urlOf(hosts[2]) + VALUE];
  expect((await fetch(first, { method: 'PUT', body: '"lead"' })).status).toBe(401);
  expect((await fetch(first, { method: 'PUT', body: '"gold"', headers })).status).toBe(200);
  await expect.poll(async () => (await fetch(last, { headers })).text(), SOON).toContain('gold');
  expect((await fetch(last)).status).toBe(401);
}

test('the systemd unit makes a closed cluster that serves values on loopback', async () => {
  await using cleanup = new AsyncDisposableStack();
  const { hosts } = await createLan(cleanup, 3);
  const [, line] = /^ExecStart=.* ml-server (.*)$/m.exec(read('systemd/ml-server.service'));
  // systemd 249 refuses a unit with the specifier of the credentials, which came with 251.
  expect(line).not.toContain('%d');
  await startAll(cleanup, hosts, line.split(' '));

  const curl = ({ namespace }: Host, ...args: string[]) =>
    namespace.exec('curl', '--silent', ...args, `http://127.0.0.1:4040${VALUE}`);
  expect(await curl(hosts[0], '-X', 'PUT', '-d', '"gold"')).toContain('gold');
  await expect.poll(() => curl(hosts[2]), SOON).toContain('gold');
  expect((await fetch(urlOf(hosts[2]) + VALUE)).status).toBe(403);
  await expectClosedGossip(cleanup, hosts, 'shop');
}, 300_000);

test('the StatefulSet makes a closed cluster that serves values with the token', async () => {
  await using cleanup = new AsyncDisposableStack();
  const { lan, hosts } = await createLan(cleanup, 3);
  const manifests = parseAllDocuments(read('kubernetes/ml-server.yaml')).map((one) => one.toJS());
  const seeds = manifests.find(({ spec }) => spec.clusterIP === 'None');
  // No pod is ready before it has found the others.
  expect(seeds.spec.publishNotReadyAddresses).toBe(true);
  const records = hosts.map(
    ({ lanAddress }) => `--host-record=${seeds.metadata.name}.shop.svc,${lanAddress}`,
  );
  await startDns(cleanup, lan, records);
  const { spec } = manifests.find(({ kind }) => kind === 'StatefulSet');
  await startAll(cleanup, hosts, spec.template.spec.containers[0].args);

  await expectValuesWithToken(hosts);
  await expectClosedGossip(cleanup, hosts, 'shop-ml-server');
}, 300_000);

test('the compose file makes a closed cluster that serves values with the token', async () => {
  await using cleanup = new AsyncDisposableStack();
  const { lan, hosts } = await createLan(cleanup, 3);
  const { services } = parse(read('compose.yaml'), { merge: true });
  const records = Object.keys(services).map(
    (name, at) => `--host-record=${name},${hosts[at].lanAddress}`,
  );
  await startDns(cleanup, lan, records);
  await startAll(cleanup, hosts, services['ml-server-0'].command);

  await expectValuesWithToken(hosts);
  await expectClosedGossip(cleanup, hosts, 'ml-server');
}, 300_000);
