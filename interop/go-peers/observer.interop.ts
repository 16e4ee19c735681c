import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { eventually } from '../harness/eventually.ts';
import { GoPeers } from '../harness/go-peer.ts';
import { freePort } from '../harness/ports.ts';
import { TsNode } from '../harness/ts-node.ts';

const QUICK = { 'memberlist.pullpush-interval': '1s', 'ring.heartbeat-period': '1s' };
const FRESH = ['new-0', 'new-1', 'new-2'];

test.concurrent.each([
  { program: 'peer', isPaused: false },
  { program: 'peer-current', isPaused: true },
] as const)(
  'dskit ($program) starts afresh beside an observer that outlived it (paused: $isPaused, K-65)',
  async ({ program, isPaused }) => {
    await using cleanup = new AsyncDisposableStack();
    const seed = { 'memberlist.bind-port': await freePort('127.0.0.1') };
    const start = async (name: string, join: string[], flags = {}) =>
      cleanup.use(await GoPeers.start({ program, name, join, flags: { ...QUICK, ...flags } }));
    const old = await start('old', [], seed);
    const join = [old.first.gossipAddress];
    const flags = {
      ...QUICK,
      'ring.mode': 'observer',
      'ring.observe': 'collectors/ring',
      'cluster.rejoin-interval': '1s',
    };
    const observer = cleanup.use(await TsNode.start({ name: 'observer', join, flags }));
    const seen = async () => (await observer.ringPage()).shards?.map(({ id }) => id);
    const idsAt = async ({ first }: GoPeers) => (await first.ring()).map(({ id }) => id).sort();
    expect(await seen()).toEqual(['old']);

    if (isPaused) observer.process.signal('SIGSTOP');
    await sleep(2000);
    await old.process.kill();
    await sleep(3000);
    const fresh = [
      await start('new-0', [], seed),
      await start('new-1', join),
      await start('new-2', join),
    ];
    if (isPaused) observer.process.signal('SIGCONT');

    await eventually(async () => expect(await seen()).toEqual(FRESH), {
      what: 'the observer shows only the new instances',
      withinMs: 40_000,
      detail: () => observer.process.tail(),
    });
    for (const peers of fresh) expect(await idsAt(peers)).not.toContain('old');
    for (const peers of fresh) {
      await eventually(async () => expect(await idsAt(peers)).toEqual(FRESH), {
        what: `${peers.first.name} sees the new instances`,
      });
    }

    // Only a full state can carry an entry that sends no heartbeats.
    await fresh[0].first.changeRing({ set: [{ id: 'silent', state: 'ACTIVE', tokens: [1] }] });
    await eventually(async () => expect(await seen()).toContain('silent'), {
      what: 'the observer has the silent entry',
    });
    await sleep(3000);
    const late = await start('late', [observer.gossipAddress], {
      'memberlist.pullpush-interval': '0s',
    });
    expect(await idsAt(late)).toEqual(expect.arrayContaining([...FRESH, 'silent']));
  },
);
