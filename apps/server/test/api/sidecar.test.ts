import { expect, test } from 'vitest';
import { SimCluster } from '../support/cluster.ts';
import { host, pagesOf } from '../support/pages.ts';

const KEYS = Array.from({ length: 20 }, (_, at) => `customer-${at * 7919}`);
const ring = { lifecycler: 'basic', replicationFactor: 3, heartbeatTimeoutMs: 20_000 };

function apiOf(node, cluster: SimCluster) {
  const app = pagesOf(node, cluster);
  return (path: string, method = 'GET', payload?: object) =>
    app.inject({ method, url: `/api/v1${path}`, payload, headers: { host } });
}

async function ownersAt(api) {
  return (await api('/owners', 'POST', { keys: KEYS })).json().owner;
}

test('a node that has not joined answers 503 for values and owners, and then the truth', async () => {
  await using cluster = new SimCluster();
  const first = cluster.add('a', { config: { memberlist: { joinMembers: [] } } });
  await cluster.start(4000);
  await apiOf(first, cluster)('/kv/flag', 'PUT', { on: true });
  const partition = cluster.network.partition(['10.0.0.1'], ['10.0.0.2']);
  const late = cluster.add('b', { config: { memberlist: { joinMembers: [first.ip] } } });
  await cluster.during(late.start());
  await cluster.runtime.runFor(35_000);
  const api = apiOf(late, cluster);
  for (const request of [
    ['/kv'],
    ['/kv/flag'],
    ['/kv/flag', 'PUT', { on: false }],
    ['/kv/flag', 'DELETE'],
    ['/kv-events'],
    ['/owners?key=k'],
    ['/owners', 'POST', { keys: ['k'] }],
    ['/joined'],
  ]) {
    const { statusCode, headers, body } = await api(...request);
    expect([statusCode, headers['retry-after']], request[0]).toEqual([503, '1']);
    expect(body).toContain('10.0.0.1');
  }
  // No time makes it the first while its seed is silent.
  await cluster.runtime.runFor(300_000);
  expect(await late.readiness()).not.toBe('ready');
  expect((await api('/owners?key=k')).statusCode).toBe(503);
  expect((await api('/kv/flag')).statusCode).toBe(503);
  partition[Symbol.dispose]();
  await cluster.runtime.runFor(90_000);
  expect((await api('/kv/flag')).json().value).toEqual({ on: true });
});

test('a service can wait for its sidecar before it passes its health check', async () => {
  await using cluster = new SimCluster();
  cluster.add('other');
  await cluster.start(20_000);
  const node = cluster.add('web', { config: { healthCheck: { url: 'tcp://web:80' } } });
  const address = { host: node.ip, port: 4040 };
  await cluster.during(node.member.start({ address, probe: async () => 'ECONNREFUSED' }));
  const api = apiOf(node, cluster);
  expect(await node.readiness()).not.toBe('ready');
  expect((await api('/joined')).json()).toEqual({ members: 2 });
  expect((await api('/owners?key=k')).json().owner.id).toBe('other');
});

test.each([30_000, -30_000])(
  'a clock that is %i ms off changes no owner, and hides no crash',
  async (clockSkewMs) => {
    await using cluster = new SimCluster();
    const nodes = [0, 0, clockSkewMs].map((skew, at) =>
      cluster.add(`web-${at}`, { config: { ring }, clockSkewMs: skew }),
    );
    await cluster.start(20_000);
    const [right, wrong] = [apiOf(nodes[0], cluster), apiOf(nodes[2], cluster)];
    const owners = await ownersAt(right);
    expect(new Set(owners.map(({ id }) => id)).size).toBe(3);
    expect(await ownersAt(wrong)).toEqual(owners);
    cluster.network.kill(nodes[2].ip);
    await cluster.runtime.runFor(24_000);
    expect((await ownersAt(right)).map(({ id }) => id)).not.toContain('web-2');
  },
);

test('POST /owners names the owner that GET does, also without a quorum', async () => {
  await using cluster = new SimCluster();
  const [last, ...others] = ['a', 'b', 'c'].map((name) => cluster.add(name, { config: { ring } }));
  await cluster.start();
  const api = apiOf(last, cluster);
  for (const { ip } of others) {
    cluster.network.kill(ip);
    await cluster.runtime.runFor(25_000);
    const single = KEYS.map(async (key) => (await api(`/owners?key=${key}`)).json().owner);
    expect(await ownersAt(api)).toEqual(await Promise.all(single));
  }
  expect(await ownersAt(api)).toEqual(KEYS.map(() => ({ id: 'a', addr: '10.0.0.1:4040' })));
});

test('an idle event stream sends a comment every 15 s', async () => {
  await using cluster = new SimCluster();
  const node = cluster.add('a', { config: { memberlist: { joinMembers: [] } } });
  await cluster.start(4000);
  const answer = await pagesOf(node, cluster).inject({
    url: '/api/v1/kv-events',
    payloadAsStream: true,
  });
  await cluster.runtime.runFor(31_000);
  await cluster.during(node.kv.close());
  expect((await answer.stream().toArray()).join('')).toBe(
    'event: synced\ndata: {}\n\n: keep-alive\n\n: keep-alive\n\n',
  );
});

test('each operation of the OpenAPI document has its own id, and guarded ones name the token', async () => {
  await using cluster = new SimCluster();
  const { paths, components } = (await apiOf(cluster.add('a'), cluster)('/openapi.json')).json();
  // openapi-python-client refuses a boolean there.
  expect(JSON.stringify(components)).not.toContain('"items":false');
  const operations = Object.values(paths).flatMap(Object.values);
  expect(new Set(operations.map(({ operationId }) => operationId)).size).toBe(operations.length);
  const guarded = operations.filter(({ security }) => security).map((one) => one.operationId);
  const named = (pattern: RegExp) =>
    operations.map(({ operationId }) => operationId).filter((id) => pattern.test(id));
  expect(guarded).toEqual(named(/Forget|Tasks|Store|Kv|Ephemeral|Counter/));
});

test("a node with a small limit serves its peers' values, and refuses only its own writes", async () => {
  await using cluster = new SimCluster();
  const roomy = cluster.add('a');
  const small = cluster.add('b', { config: { limits: { maxBytes: 30_000 } } });
  await cluster.start(20_000);
  const large = { text: 'x'.repeat(60_000) };
  await apiOf(roomy, cluster)('/kv/large', 'PUT', large);
  await cluster.runtime.runFor(2000);
  expect((await apiOf(small, cluster)('/kv/large')).json().value).toEqual(large);
  expect((await apiOf(small, cluster)('/kv/more', 'PUT', large)).statusCode).toBe(507);
});

test('the reason on the open /ready has no query of the health check, which can hold a token', async () => {
  await using cluster = new SimCluster();
  const node = cluster.add('web', { config: { healthCheck: { url: 'http://web/up?token=abc' } } });
  const address = { host: node.ip, port: 4040 };
  await cluster.during(node.member.start({ address, probe: async () => 'ECONNREFUSED' }));
  await cluster.runtime.runFor(20_000);
  expect(await node.readiness()).toContain('the health check of http://web/up fails');
});
