import { setTimeout as sleep } from 'node:timers/promises';
import { joinKv } from '@ml/kv/node';
import { ringCodec } from '@ml/ring';
import { InstanceDesc, RingDesc } from '@ml/ring/model';
import { recordingLogger } from '@ml/runtime';
import { beforeAll, expect, test } from 'vitest';

import { authority, filesOf, leaf, saved } from '../../packages/transport/test/helpers/pki.ts';
import { BUILD_LIMIT_MS, goBinary } from '../harness/build.ts';
import { eventually } from '../harness/eventually.ts';
import { byText, MixedCluster, RING_KEY } from '../harness/mixed-cluster.ts';

beforeAll(async () => {
  await goBinary('peer');
}, BUILD_LIMIT_MS);

const [root, nextRoot] = [authority('root'), authority('next root', { keyType: 'RSA' })];
const [first, second, third] = [root, root, nextRoot].map((issuer, at) =>
  authority(`issuing ${at}`, { issuer }),
);

/** As in docs/reference/security.md. */
const STEPS = {
  'a new leaf': filesOf([leaf(first, { keyType: 'RSA' }), first], [root]),
  'a new intermediate': filesOf([leaf(second), second], [root]),
  'both roots': { ca: root.cert + nextRoot.cert },
  'a leaf of the next root': filesOf([leaf(third), third], [root, nextRoot]),
  'the next root alone': { ca: nextRoot.cert },
};
const RELOADED = 'tls files changed and are in use';

test('a mixed cluster rotates leaf, intermediate and root without a lost write or a death', async () => {
  using files = saved(filesOf([leaf(first), first], [root]));
  const goFlags = { 'ring.lifecycler': 'none' };
  await using cluster = await MixedCluster.start({
    go: [{ name: 'go', flags: goFlags }],
    ts: [{ name: 'ours-1' }, { name: 'ours-2' }],
    flags: files.flags,
    tsFlags: { 'cluster.tls-allowed-names': 'member.test' },
  });
  const log = recordingLogger();
  const join = cluster.ts[0].gossipAddress;
  await using program = await joinKv({
    host: '127.0.0.1',
    port: 0,
    join,
    tls: files.paths,
    codecs: [ringCodec],
    log,
  });

  const written: string[] = [];
  let goWriter = cluster.go[0];
  let round = Promise.resolve();
  let isWriting = true;
  const write = async () => {
    const [theirs, ours] = [`by-go-${written.length}`, `by-us-${written.length}`];
    await goWriter.peer.changeRing({ set: [{ id: theirs, state: 'PENDING' }] });
    const entry = InstanceDesc.of({
      id: ours,
      state: 'PENDING',
      heartbeatUnixS: Math.floor(Date.now() / 1000),
    });
    await program.client(ringCodec).cas(RING_KEY, (ring = RingDesc.empty) => ring.set(entry));
    written.push(theirs, ours);
  };
  const traffic = (async () => {
    for (; isWriting; await sleep(200)) {
      round = write();
      await round;
    }
  })();
  const expectNoHarm = async (what: string) => {
    const acknowledged = [...written];
    for (const node of cluster.nodes) {
      const missing = async () => {
        const ids = new Set((await node.ring()).map(({ id }) => id));
        return acknowledged.filter((id) => !ids.has(id));
      };
      // A write that gossip has missed comes with the next push/pull.
      await eventually(async () => expect(await missing()).toEqual([]), { what, withinMs: 70_000 });
      expect(
        (await node.observations()).filter(({ type }) => type === 'dead' || type === 'verdict'),
        what,
      ).toEqual([]);
    }
  };

  try {
    for (const [at, [step, changed]] of Object.entries(STEPS).entries()) {
      const logs = () => [
        log.lines.map(({ message }) => message),
        ...cluster.ts.map(({ process }) => process.lines()),
      ];
      const reloads = () =>
        logs().map((lines) => lines.filter((line) => line.includes(RELOADED)).length);
      files.replace(changed);
      await eventually(async () => expect(reloads()).toEqual([at + 1, at + 1, at + 1]), {
        what: step,
        withinMs: 30_000,
      });
      // dskit reads its CAs and its listener's certificate only at the start.
      const former = goWriter;
      [goWriter] = await cluster.addGo({ name: `go-${at}`, join: [join], flags: goFlags });
      await round;
      await expectNoHarm(step);
      await former.peer.leave();
      cluster.drop(former.name);
    }
    // Long enough for a failed probe to become a suspicion, which the check of the members below would show.
    await sleep(20_000);
  } finally {
    isWriting = false;
    await traffic;
  }
  await expectNoHarm('the end');
  expect(written.length).toBeGreaterThan(20);
  for (const node of cluster.nodes) {
    const all = [...cluster.names, program.name].sort(byText);
    await eventually(async () => expect(await node.aliveNames()).toEqual(all), {
      what: 'no suspects',
    });
  }
}, 400_000);
