import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { nodeResolver } from '@ml/dns-discovery/node';
import { nodeRuntime } from '@ml/runtime/node';
import { listen } from '@ml/transport/node';
import { expect, test, vi } from 'vitest';
import { observeCluster } from '../../src/health/observer.ts';
import { type Cluster, type JoinClusterOptions, joinCluster } from '../../src/index.ts';

const newSecret = (): string => randomBytes(32).toString('hex');
const LIMIT_MS = 20_000;
const local = { host: '127.0.0.1', port: 0 } as const;

/** Without compression, which would hide values from a search. The slow detector tolerates a busy test machine. */
const member = (options: JoinClusterOptions): Promise<Cluster> =>
  joinCluster({
    ...local,
    log: false,
    detector: 'grafana',
    gossip: { compression: false },
    ...options,
  });

/** A member that others reach through a proxy, which adds each direction of each connection to `capture`. */
async function tapped(capture: Buffer[][], options: JoinClusterOptions): Promise<Cluster> {
  const port = await freePort();
  const proxy = createServer({ allowHalfOpen: true }, (outer) => {
    const inner = connect({ host: local.host, port, allowHalfOpen: true });
    for (const [from, to] of [
      [outer, inner],
      [inner, outer],
    ] as const) {
      const chunks: Buffer[] = [];
      capture.push(chunks);
      from.on('data', (chunk) => chunks.push(chunk)).on('error', () => to.destroy());
      from.pipe(to);
    }
  });
  await once(proxy.listen(0, local.host), 'listening');
  const advertise = `${local.host}:${(proxy.address() as AddressInfo).port}`;
  const cluster = await member({ ...options, port, advertise });
  void cluster.kv.ended().then(() => proxy.close());
  return cluster;
}

/** Below the ephemeral range, so that no other test's connection takes it meanwhile. */
async function freePort(): Promise<number> {
  for (let port = 21_000; ; port += 1) {
    const server = createServer().listen(port, local.host);
    const isFree = await once(server, 'listening').then(
      () => true,
      () => false,
    );
    await new Promise((resolve) => server.close(resolve));
    if (isFree) return port;
  }
}

async function reportsFor(join: string, secret: string | readonly string[] | undefined) {
  const runtime = nodeRuntime();
  await using transport = await listen({ ...local, secret, runtime });
  const resolver = nodeResolver({ random: runtime.random });
  return (await observeCluster({ runtime, transport, resolver, join: [join] }).survey()).reports;
}

test('without the secret a process can neither join, read nor write', async () => {
  const secret = newSecret();
  await using inside = await member({ secret });
  await inside.map('flags').set('inside', true);
  const join = inside.address;

  // The third trusts our certificate, so only our own check keeps it out.
  for (const wrong of [undefined, newSecret(), [newSecret(), secret]]) {
    await using outside = await member({ secret: wrong });
    await outside.map('flags').set('outside', true);
    await expect(outside.kv.memberlist?.join([join])).rejects.toThrow();
    await expect(inside.kv.memberlist?.join([outside.address])).rejects.toThrow();
    expect([inside.members.length, outside.members.length]).toEqual([1, 1]);
    expect(await outside.map('flags').get('inside')).toBeUndefined();
    expect(await inside.map('flags').get('outside')).toBeUndefined();
    expect(await reportsFor(join, wrong)).toEqual([]);
  }

  await using colleague = await member({ secret, join });
  expect(await colleague.map('flags').get('inside')).toBe(true);
  expect(await reportsFor(join, secret)).toHaveLength(2);
});

test.each([
  ['with a secret shows nothing', newSecret(), []],
  ['without one shows everything', undefined, ['label', 'meta', 'request', 'answer', 'value']],
])('a capture of the traffic %s', async (_what, secret, readable) => {
  const words = ['label', 'meta', 'request', 'answer', 'value'];
  const capture: Buffer[][] = [];
  const options = { secret, label: 'the-label', meta: { note: 'the-meta' } };
  await using a = await tapped(capture, options);
  await using b = await tapped(capture, { ...options, join: a.address });
  await vi.waitFor(() => expect(a.members).toHaveLength(2), LIMIT_MS);
  b.handle('ask', () => 'the-answer');
  expect(await a.request(b.self, 'ask', 'the-request', { timeoutMs: LIMIT_MS })).toBe('the-answer');
  await a.map('notes').set('one', 'the-value');
  await vi.waitFor(async () => expect(await b.map('notes').get('one')).toBe('the-value'), LIMIT_MS);

  const bytes = Buffer.concat(capture.flat());
  expect(words.filter((word) => bytes.includes(`the-${word}`))).toEqual(readable);
});

test('an open cluster moves to a secret and rotates it, one member at a time', async () => {
  const [old, next] = [newSecret(), newSecret()];
  let running = await member({});
  await running.map('flags').set('dark', true);
  for (const secret of [
    ['plaintext', old],
    [old, 'plaintext'],
    old,
    [old, next],
    [next, old],
    next,
  ]) {
    const newer = await member({ secret, join: running.address });
    expect(await newer.map('flags').get('dark')).toBe(true);
    await running.shutdown();
    running = newer;
  }
  await running.close();
});
