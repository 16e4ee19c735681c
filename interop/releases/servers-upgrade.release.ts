import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';

import { REPOSITORY_DIR } from '../harness/paths.ts';
import { freePort } from '../harness/ports.ts';
import { builtRelease, PREVIOUS_RELEASE } from '../harness/releases.ts';
import { scratchFolder } from '../harness/scratch.ts';
import { TsNode } from '../harness/ts-node.ts';
import { mainOf } from './programs.ts';
import { WritingClient } from './writing-client.ts';

const MEMBERS = [0, 1, 2];
const SOON = { timeout: 60_000, interval: 200 };

test('three servers keep each write through an upgrade and a rollback, also in their files', async () => {
  const disk = scratchFolder();
  const fileOf = (at: number) => join(disk, `values-${at}`);
  const ports = await Promise.all(MEMBERS.map(() => freePort()));
  async function start(at: number, checkout: string, seeds = ports) {
    const node = await TsNode.start({
      name: `node-${at}`,
      program: [mainOf(checkout, 'ml-server')],
      gossipPort: ports[at],
      join: seeds.map((port) => `127.0.0.1:${port}`),
      secret: '6f1d0c7be2a94c58a3b07d91e45f28c6',
      flags: { 'memberlist.randomize-node-name': true, 'values.file-path': fileOf(at) },
    });
    onTestFinished(() => node[Symbol.asyncDispose]());
    return node;
  }
  const release = await builtRelease(PREVIOUS_RELEASE);
  const nodes = await Promise.all(MEMBERS.map((at) => start(at, release)));

  const client = new WritingClient(nodes);
  await client.during(async () => {
    for (const at of MEMBERS) await client.replace(at, () => start(at, REPOSITORY_DIR));
    for (const at of MEMBERS) await client.replace(at, () => start(at, release));
  });
  expect(client.written.length).toBeGreaterThan(50);
  for (const { http } of nodes)
    await expect.poll(() => http.get('/api/v1/kv'), SOON).toEqual(client.written);

  await Promise.all(nodes.map((node) => node.stop()));
  for (const alone of await Promise.all(MEMBERS.map((at) => start(at, release, []))))
    expect(await alone.http.get('/api/v1/kv')).toEqual(client.written);
}, 600_000);
