import { expect, test } from 'vitest';
import { simulate } from '../../src/test/index.ts';
import { program } from './program.ts';

const OLD = '6f1d0c7be2a94c58a3b07d91e45f28c6';
const NEXT = 'b83e5a19c7d2406f9e1b4c8a70d3f562';

const WORKER = `
  import { connect, createServer } from 'node:net';
  import { joinCluster } from '@ml/cluster';
  import { joinKv } from '@ml/kv/node';
  import { joinRing } from '@ml/ring';
  const { role, ...given } = JSON.parse(process.env.OPTIONS);
  const options = { join: 'dns+workers:7946', secret: 'plaintext', ...given };
  let [member, kv, starts] = [undefined, undefined, 0];
  if (role === 'proxy') createServer((socket) => socket.destroy()).listen(7946);
  else {
    member = await (role === 'cluster' ? joinCluster : joinKv)(options);
    kv = member.kv ?? member;
    const ring = await joinRing({ kv, name: 'workers' });
    ring.runPerKey(['a'], () => void starts++);
  }
  // Opens streams that never send a request.
  if (role === 'overloaded')
    setInterval(() => connect(7946, '10.0.0.1').on('error', () => {}).resume().write(Uint8Array.of(2)), 100);
  export const status = async () => ({
    reason: await member.ready({ timeoutMs: 1 }).catch(({ message }) => message),
    valuesWait: kv.waitingFor !== undefined,
    members: kv.memberlist.memberCount,
    starts,
  });`;

/** One replica runs with the first options, and then one starts with the second. */
async function deploy(running, added) {
  const sim = await simulate({
    program: program(WORKER),
    replicas: 1,
    env: ({ index }) => ({ OPTIONS: JSON.stringify(index === 0 ? running : added) }),
  });
  await sim.advance('20s');
  await sim.scale(2);
  const after = async (time, replica = 'node-1') => {
    await sim.advance(time);
    return await sim.replica(replica).call('status');
  };
  return { sim, after };
}

test.each([
  [{ secret: OLD }, { secret: NEXT }, 'has another secret'],
  [{ secret: OLD }, { secret: NEXT, role: 'cluster' }, 'has another secret'],
  [{ secret: OLD }, {}, 'has a secret'],
  [{}, { secret: NEXT }, 'has no secret'],
  [{ secret: OLD }, { secret: [NEXT, OLD] }, "does not accept this member's first secret"],
  [{ label: 'a', join: [] }, { label: 'b', join: 'workers' }, 'has another label'],
  [{ label: 'a', secret: OLD }, { secret: OLD }, 'has another label'],
])(
  'beside %j, a newcomer with %j waits until that seed has gone',
  async (running, added, cause) => {
    const { sim, after } = await deploy(running, added);
    const reason = expect.stringMatching(`seed 10.0.0.1:7946 refuses .*${cause}.*security.md`);
    for (const time of ['1s', '90s'])
      expect(await after(time)).toEqual({ reason, valuesWait: true, members: 1, starts: 0 });
    expect(
      sim.logs(/starting (alone|without)/).filter(({ replica }) => replica === 'node-1'),
    ).toEqual([]);
    expect(await after('0s', 'node-0')).toMatchObject({ reason: undefined });
    await sim.kill('node-0');
    expect(await after('20s')).toMatchObject({ reason: undefined, valuesWait: false, starts: 1 });
  },
);

test('beside another label on its own machine, a member is alone and names that process', async () => {
  const sim = await simulate({
    replicas: 1,
    program: program(`import { joinKv } from '@ml/kv/node';
      const options = { host: '127.0.0.1', join: '127.0.0.1:7946,127.0.0.1:7947' };
      await joinKv({ label: 'shop', ...options });
      const kv = await joinKv({ label: 'shpo', ...options });
      export const state = () => kv.joinState;`),
  });
  const reason = expect.stringMatching(/127.0.0.1:7946 hangs up.* another secret or label/);
  expect(await sim.replica('node-0').call('state')).toEqual({ type: 'alone', reason });
});

test('a newcomer names overload as a cause, and joins when the seed accepts a stream', async () => {
  const { after } = await deploy({ role: 'overloaded', gossip: { limits: { maxStreams: 1 } } }, {});
  expect((await after('1s')).reason).toMatch(/refuses .*is overloaded/);
  expect(await after('30s')).toMatchObject({ reason: undefined, valuesWait: false, members: 2 });
});

test.each([{ joinWaitMs: 30_000 }, { role: 'cluster', kv: { joinWaitMs: 30_000 } }])(
  '%j does not end the wait',
  async (limit) => {
    const { after } = await deploy({ secret: OLD }, { secret: NEXT, ...limit });
    const reason = expect.stringContaining('refuses this member');
    expect(await after('5m')).toMatchObject({ reason, valuesWait: true, starts: 0 });
  },
);

test.each([
  [OLD, [OLD, NEXT]],
  [
    [OLD, NEXT],
    [NEXT, OLD],
  ],
  [[NEXT, OLD], NEXT],
  [undefined, ['plaintext', NEXT]],
  [
    ['plaintext', NEXT],
    [NEXT, 'plaintext'],
  ],
  [[NEXT, 'plaintext'], NEXT],
])('a rotation from %j to %j causes no wait', async (before, secret) => {
  const { after } = await deploy({ secret: before }, { secret });
  expect(await after('1s')).toMatchObject({ reason: undefined, members: 2 });
});

test.each([{}, { secret: OLD }])('a proxy without a backend does not hold up %j', async (added) => {
  const { after } = await deploy({ role: 'proxy' }, added);
  expect(await after('16s')).toMatchObject({ reason: undefined, valuesWait: false, starts: 1 });
});
