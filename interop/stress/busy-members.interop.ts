import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { test } from 'vitest';

import { authority, filesOf, leaf, saved } from '../../packages/transport/test/helpers/pki.ts';
import { eventually } from '../harness/eventually.ts';
import { GoPeers } from '../harness/go-peer.ts';
import { ManagedProcess } from '../harness/managed-process.ts';
import { FROM_SOURCE } from '../harness/paths.ts';
import type { Plan } from './busy/member-program.ts';

const PROGRAM = fileURLToPath(new URL('busy/member-program.ts', import.meta.url));
const root = authority('root');

/** Instances with turns of 0.1, 1 and 3 s join idle ones, and run for 70 s. */
async function spike(
  { peers, count, periodS, hasTls, hasLateJoin, turnsMs = [100, 1000, 3000] },
  { expect },
) {
  using files = saved(filesOf([leaf(root)], [root]));
  await using cleanup = new AsyncDisposableStack();
  const config = { heartbeatPeriodMs: periodS * 1000, heartbeatTimeoutMs: periodS * 5000 };
  const ours = [];
  const start = async (name, count, turnMs, join) => {
    const kv = { join, ...(hasTls && { tls: files.paths }) };
    const plan: Plan = { name, count, turnMs, config, kv };
    const args = [...FROM_SOURCE, PROGRAM, JSON.stringify(plan)];
    const member = cleanup.use(
      await ManagedProcess.start({ name, command: process.execPath, args }),
    );
    ours.push(member);
    return await member.firstJson(150_000);
  };
  const flags = { 'ring.heartbeat-period': `${periodS}s`, ...(hasTls && files.flags) };
  const go = peers === 'dskit' && cleanup.use(await GoPeers.start({ name: 'idle', count, flags }));
  if (go) {
    const isWhole = async () => expect(await go.first.ring()).toHaveLength(count);
    await eventually(isWhole, { what: 'the idle ring', withinMs: 60_000 });
  }
  const seed = go ? go.first.gossipAddress : await start('idle', count, 0);
  const busy = await Promise.all(turnsMs.map((ms) => start(`busy${ms}`, 1, ms, seed)));
  const joinLate = async () => {
    if (!go) return await start('late', 1, 1000, busy[2]);
    if (!hasLateJoin) return;
    // By then dskit's packets have filled the accept queues of the busy members, whose values the newcomer must pull.
    await sleep(10_000);
    await start('late', 1, 0, seed);
  };
  await Promise.all([sleep(70_000), joinLate()]);

  for (const member of ours) {
    await member.line(/oldestS/);
    const seen = JSON.parse(member.lines('stdout').at(-1));
    console.log(
      `${member.name} among ${count} of ${peers}: the ring was up to ${seen.oldestS.toFixed(1)} s old`,
    );
    expect.soft(seen, member.name).toMatchObject({ unhealthy: [], dead: [] });
    expect.soft(seen.oldestS, member.name).toBeLessThanOrEqual(periodS + 15);
    if (member.name !== 'idle') expect.soft(seen.instancesWhenReady).toBeGreaterThan(count);
  }
  for (const peer of go ? go.peers : []) {
    expect((await peer.events()).filter(({ to }) => to === 'dead')).toEqual([]);
  }
}

const CLAIM =
  'busy instances among $count of $peers (TLS: $hasTls) see a fresh ring, and nobody dies';

test.concurrent.for([
  { peers: 'ours', count: 5, periodS: 2, hasTls: false },
  { peers: 'ours', count: 5, periodS: 2, hasTls: true },
  { peers: 'dskit', count: 5, periodS: 2, hasTls: false, hasLateJoin: true },
])(CLAIM, { timeout: 400_000 }, spike);

test.for([
  // Each busy member blocks dskit's writers in TLS handshakes. With several, dskit's own rings go stale.
  { peers: 'dskit', count: 5, periodS: 5, hasTls: true, turnsMs: [3000] },
  { peers: 'ours', count: 50, periodS: 5, hasTls: false },
  { peers: 'dskit', count: 50, periodS: 15, hasTls: false },
])(CLAIM, { timeout: 400_000 }, spike);
