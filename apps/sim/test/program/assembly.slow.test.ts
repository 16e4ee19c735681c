import { expect, test } from 'vitest';
import { simulate } from '../../src/test/index.ts';
import { program } from './program.ts';

const PARTS = `import { nodeResolver } from '@ml/dns-discovery/node';
  import { nodeRuntime } from '@ml/runtime/node';
  import { listen } from '@ml/transport/node';
  const { HOSTNAME: name, BY_HAND } = process.env;
  const join = ['10.0.0.1:7946'];
  async function parts() {
    const runtime = nodeRuntime();
    const resolver = nodeResolver({ random: runtime.random });
    return { join, runtime, resolver, transport: await listen({ runtime, secret: 'plaintext' }) };
  }`;

const STORE = `${PARTS}
  import { createMemberlistKv } from '@ml/kv';
  import { joinKv } from '@ml/kv/node';
  import { joinRing } from '@ml/ring';
  const kv = await (BY_HAND ? createMemberlistKv({ name, ...(await parts()) }) : joinKv({ name, join, secret: 'plaintext' }));
  const ring = await joinRing({ kv, name: 'workers' });
  process.once('SIGTERM', () => kv.shutdown().then(() => process.exit(0)));
  export const write = () => kv.counter('writes').add(1);
  export const view = async () => ({
    members: kv.memberlist.memberCount,
    writes: await kv.counter('writes').value(),
    owners: Array.from({ length: 20 }, (_, at) => ring.owner('key-' + at).id).join(),
  });`;

const GOSSIP = `${PARTS}
  import { BroadcastQueue, createMemberlist, gossipPresets, uniqueName } from '@ml/gossip';
  import { joinMemberlist } from '@ml/gossip/node';
  const seen = new Set();
  const isNew = (bytes) => seen.size < seen.add(String(Buffer.from(bytes))).size;
  let member, broadcast;
  if (BY_HAND) {
    const [config, own, nothing] = [gossipPresets.lan, await parts(), () => new Uint8Array()];
    const queue = new BroadcastQueue({ retransmitFactor: 4, members: () => member?.memberCount ?? 1 });
    broadcast = (bytes) => (queue.queue({ bytes: Buffer.from(bytes) }), member?.wakeGossip());
    const delegate = {
      localMeta: nothing,
      localState: nothing,
      mergeRemoteState() {},
      broadcasts: (overhead, max) => queue.take(overhead, max),
      onMessage: (bytes) => isNew(bytes) && broadcast(bytes),
    };
    member = await createMemberlist({ name: uniqueName(name, own.runtime.random), config, delegate, ...own });
  } else {
    member = await joinMemberlist({ secret: 'plaintext', name, join, onMessage: (bytes, _, relay) => isNew(bytes) && relay() });
    broadcast = member.broadcast;
  }
  process.once('SIGTERM', () => member.shutdown().then(() => process.exit(0)));
  export const write = (text) => isNew(text) && broadcast(text);
  export const view = () => ({ members: member.memberCount, last: [...seen].at(-1) });`;

const FAULTS = {
  nothing: async () => {},
  'a partition': async (sim) => {
    sim.partition(['node-2', 'node-3']);
    await sim.advance('2m');
  },
  'its end': (sim) => sim.heal(),
  'a restart of the only seed': async (sim) => {
    await sim.stop('node-0');
    await sim.start('node-0');
  },
  'a crash of the only seed': async (sim) => {
    await sim.kill('node-0');
    await sim.advance('2m');
    await sim.start('node-0');
  },
  'a hang': (sim) => sim.pause('node-1', '2m'),
};

/** What each replica sees after each fault and a write at the last replica. */
async function outcomes(source, seed, env) {
  const sim = await simulate({ program: program(source), replicas: 4, seed, env });
  const seen = {};
  for (const [fault, inject] of Object.entries(FAULTS)) {
    await inject(sim);
    await sim.advance('30s');
    await sim.replica('node-3').call('write', fault);
    await sim.advance('5s');
    seen[fault] = await Promise.all(sim.replicas.map((replica) => replica.call('view')));
  }
  return seen;
}

test.for([
  ['joinKv()', STORE],
  ['joinMemberlist()', GOSSIP],
])('a hand-made member has the same outcomes as one of %s', async ([_, source]) => {
  const byHand = await outcomes(source, 7, { BY_HAND: '1' });
  expect(byHand).toEqual(await outcomes(source, 7, {}));
  const { 'a partition': split, ...others } = byHand;
  expect(split.map(({ members }) => members)).toEqual([2, 2, 2, 2]);
  for (const [fault, views] of Object.entries(others))
    expect(views, fault).toEqual(Array(4).fill({ ...views[3], members: 4 }));
});

test('a hand-made store gets a label in three deploys, and keeps its data', async () => {
  const source = STORE.replace(
    '{ name, ...',
    '{ name, gossip: JSON.parse(process.env.GOSSIP), ...',
  );
  const envOf = (gossip) => ({ BY_HAND: '1', GOSSIP: JSON.stringify(gossip) });
  const sim = await simulate({ program: program(source), env: envOf({}) });
  await sim.replica('node-0').call('write');
  const steps = [{ skipLabelCheck: true }, { skipLabelCheck: true, label: 'a' }, { label: 'a' }];
  for (const gossip of steps) {
    await sim.deploy({ inPlace: true, env: envOf(gossip) });
    for (const replica of sim.replicas)
      expect(await replica.call('view')).toMatchObject({ members: 3, writes: 1 });
  }
});

test('a member of joinMemberlist() relays at once while its first join waits for a silent seed', async () => {
  const sim = await simulate({
    program: program(`import { joinMemberlist } from '@ml/gossip/node';
      const { HOSTNAME, JOIN } = process.env;
      let member, isRelayed;
      const onMessage = (bytes, from, relay) => {
        console.log('from', from.host);
        if (!isRelayed && HOSTNAME === 'node-0') relay();
        isRelayed = true;
      };
      // Without probes, no packet leaves that could carry the broadcast.
      const gossip = { probeIntervalMs: 3_600_000 };
      void joinMemberlist({ secret: 'plaintext', join: JOIN, gossip, onMessage }).then((joined) => (member = joined));
      export const isJoining = () => member === undefined;
      export const send = () => member.sendReliable(member.members().find((one) => one.name !== member.self.name), 'news');`),
    replicas: 2,
    env: ({ index }) => ({ JOIN: index === 0 ? '10.9.9.1' : '10.0.0.1' }),
  });
  await sim.advance('7s');
  await sim.replica('node-1').call('send');
  await sim.advance('20ms');
  expect(await sim.replica('node-0').call('isJoining')).toBe(true);
  expect(sim.logs('from 10.0.0.1').map(({ replica }) => replica)).toContain('node-1');
});
