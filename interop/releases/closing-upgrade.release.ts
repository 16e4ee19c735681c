import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, onTestFinished, test } from 'vitest';

import { Namespace } from '../harness/netns.ts';
import { REPOSITORY_DIR } from '../harness/paths.ts';
import { builtRelease, PREVIOUS_RELEASE } from '../harness/releases.ts';
import { scratchFolder } from '../harness/scratch.ts';
import { TsNode } from '../harness/ts-node.ts';
import { mainOf } from './programs.ts';
import { afterStep } from './upgrade-steps.ts';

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

  // As behind a load balancer: each write goes to the next node that is not being replaced, and must succeed.
  const written: { key: string; value: number }[] = [];
  let replaced: number | undefined;
  let request: Promise<unknown> = Promise.resolve();
  let isWriting = true;
  async function write() {
    for (let value = 0; isWriting; value++) {
      if (value % nodes.length === replaced) continue;
      const key = `k${String(value).padStart(6, '0')}`;
      const init = { method: 'PUT', body: String(value) };
      request = nodes[value % nodes.length].http.text(`/api/v1/kv/${key}`, init);
      await request;
      written.push({ key, value });
      await sleep(50);
    }
  }
  async function deploy() {
    for (const secret of DEPLOYS) {
      for (const at of MEMBERS) {
        replaced = at;
        await request;
        await nodes[at].stop();
        nodes[at] = await start(at, REPOSITORY_DIR, secret);
        replaced = undefined;
        for (const node of nodes) await expect.poll(() => node.memberNames(), SOON).toHaveLength(3);
      }
    }
  }
  await Promise.all([write(), deploy().finally(() => (isWriting = false))]);

  expect(written.length).toBeGreaterThan(50);
  for (const { http } of nodes)
    await expect.poll(() => http.get('/api/v1/kv'), SOON).toEqual(written);

  const forgetful = await start(3, REPOSITORY_DIR, undefined, false);
  expect(await forgetful.process.endWithin(30_000)).toMatchObject({ code: 1 });
  expect(forgetful.process.tail()).toContain('ML_CLUSTER_SECRET');

  const stranger = await start(3, REPOSITORY_DIR, 'plaintext', false);
  await stranger.process.line(/secret/, 60_000);
  expect(await stranger.memberNames()).toHaveLength(1);
  for (const node of nodes) expect(await node.memberNames()).toHaveLength(3);
  expect((await fetch(`${nodes[0].http.url}/api/v1/kv`)).status).toBe(401);
}, 600_000);
