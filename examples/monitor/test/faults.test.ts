import { fileURLToPath } from 'node:url';
import { simulate } from '@ml/sim/test';
import { expect, test } from 'vitest';

const env = {
  HOST: '0.0.0.0',
  JOIN: 'dns+monitor:7946',
  CLUSTER_SECRET: '6f1d0c7be2a94c58a3b07d91e45f28c6',
  HOOK: 'https://chat.test/hook',
};

test('through a deploy at midnight and a partition, each notice is sent once, and usage is exact', async () => {
  const notices = [];
  let probes = 0;
  const fetch = async (url, init) => {
    if (url === env.HOOK) notices.push(JSON.parse(init.body).text);
    else probes += 1;
    return new Response('', { status: url.endsWith('/0') ? 500 : 200 });
  };
  const program = fileURLToPath(new URL('../src/main.ts', import.meta.url));
  const sim = await simulate({ program, env, replace: { fetch }, startAt: '2024-01-01T23:59:10Z' });
  await sim.until(async () => (await sim.fetch('/ready')).ok);
  for (let at = 0; at < 12; at++) {
    const body = JSON.stringify({ url: `https://acme.test/${at}`, everyMs: 10_000 });
    expect((await sim.fetch(`/checks/acme/${at}`, { method: 'PUT', body })).status).toBe(200);
  }
  await sim.advance('25s');
  await sim.deploy();
  await sim.advance('20s');

  const partition = await sim.partition([sim.replicas[0].name]);
  await sim.advance('30s');
  await partition.heal();
  await sim.advance('30s');
  for (let at = 0; at < 12; at++) await sim.fetch(`/checks/acme/${at}`, { method: 'DELETE' });
  await sim.advance('5s');

  expect(notices).toEqual(['acme/0 is down', 'open incidents: 1']);
  expect(await (await sim.fetch('/usage')).json()).toEqual([{ key: 'usage/acme', total: probes }]);
});
