import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';

import { Namespace } from '../harness/netns.ts';
import { REPOSITORY_DIR } from '../harness/paths.ts';
import { builtRelease, PREVIOUS_RELEASE } from '../harness/releases.ts';
import { scratchFolder } from '../harness/scratch.ts';
import { TsNode } from '../harness/ts-node.ts';
import { mainOf } from './programs.ts';
import { afterStep } from './upgrade-steps.ts';
import { WritingClient } from './writing-client.ts';

const SECRET = '6f1d0c7be2a94c58a3b07d91e45f28c6';
const DEPLOYS = afterStep('Open members', [`plaintext,${SECRET}`, `${SECRET},plaintext`, SECRET]);
const MEMBERS = [0, 1, 2];
const SOON = { timeout: 60_000, interval: 200 };

test('an open cluster of the previous release gets a secret under writes, loses nothing and ends closed', async () => {
  const namespace = await Namespace.create();
  onTestFinished(() => namespace[Symbol.asyncDispose]());
  const disk = scratchFolder();
  const seeds = MEMBERS.map((at) => `${namespace.address}:${7946 + at}`);
  async function start(at: number, checkout: string, secret?: string, awaitReady = true) {
    const node = await TsNode.start({
      name: `node-${at}`,
      program: [mainOf(checkout, 'ml-server')],
      namespace,
      gossipPort: 7946 + at,
      httpPort: 4040 + at,
      join: seeds,
      ...(secret && { secret }),
      awaitReady,
      flags: {
        'memberlist.randomize-node-name': true,
        'values.file-path': join(disk, `values-${at}`),
      },
    });
    onTestFinished(() => node[Symbol.asyncDispose]());
    return node;
  }
  const release = await builtRelease(PREVIOUS_RELEASE);
  const nodes = await Promise.all(MEMBERS.map((at) => start(at, release)));

  const client = new WritingClient(nodes);
  await client.during(async () => {
    for (const secret of DEPLOYS) {
      for (const at of MEMBERS) {
        await client.replace(at, () => start(at, REPOSITORY_DIR, secret));
        for (const node of nodes) await expect.poll(() => node.memberNames(), SOON).toHaveLength(3);
      }
    }
  });

  expect(client.written.length).toBeGreaterThan(50);
  for (const { http } of nodes)
    await expect.poll(() => http.get('/api/v1/kv'), SOON).toEqual(client.written);

  const forgetful = await start(3, REPOSITORY_DIR, undefined, false);
  expect(await forgetful.process.endWithin(30_000)).toMatchObject({ code: 1 });
  expect(forgetful.process.tail()).toContain('ML_CLUSTER_SECRET');

  const stranger = await start(3, REPOSITORY_DIR, 'plaintext', false);
  await stranger.process.line(/secret/, 60_000);
  expect(await stranger.memberNames()).toHaveLength(1);
  for (const node of nodes) expect(await node.memberNames()).toHaveLength(3);
  expect((await fetch(`${nodes[0].http.url}/api/v1/kv`)).status).toBe(401);
}, 600_000);
