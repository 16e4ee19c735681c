import { describe, expect, test } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { readConfig, readFlags } from '../../src/cli/read-config.ts';
import { verdictOf } from '../../web/model/verdict.ts';
import { SimCluster } from '../support/cluster.ts';
import { installChart, podsOf, RINGS, repositoryFile, runningConfig } from '../support/helm.ts';
import { pagesOf } from '../support/pages.ts';
import { ProductCluster } from '../support/product-cluster.ts';

const gate = (cluster: ProductCluster, pod: string, more = '') =>
  cluster.cli(`ring wait --timeout=0s --safe-to-restart pyroscope-${pod}${more}`);

async function crash(cluster: ProductCluster, ...pods: string[]) {
  for (const pod of pods) cluster.crash(`pyroscope-${pod}`);
  await cluster.runFor(90_000);
}

describe('with one store-gateway down', () => {
  test('queries work, and ring forget finds it by its name alone', async () => {
    await using cluster = await installChart();
    await crash(cluster, 'store-gateway-1');
    expect((await cluster.view()).product?.queries.state).toBe('work');
    await cluster.cli('ring forget pyroscope-store-gateway-1');
    expect((await cluster.view('store-gateway')).total).toBe(2);
  });

  test('the journal names the ring that waited for one that has left', async () => {
    await using cluster = await installChart();
    await cluster.stop('pyroscope-store-gateway-1', { unregisters: true });
    await cluster.runFor(3000);
    await cluster.cli('ring forget pyroscope-store-gateway-1');
    const { entries } = (await cluster.app.inject('/api/v1/journal')).json();
    const forgotten = entries.filter(({ kind }) => kind === 'instanceForgotten');
    expect(forgotten.map(({ ring }) => ring)).toEqual(['store-gateway']);
  });

  test("a distributor's default is an assumption, and the gate says what to pass", async () => {
    await using cluster = await installChart(['distributor']);
    await crash(cluster, 'store-gateway-1');
    expect((await cluster.view()).product?.queries.state).toBe('unknown');
    expect(await gate(cluster, 'store-gateway-0')).toMatchObject({
      code: 4,
      text: expect.stringMatching(/replication factor 1.*-product.config=<URL of the querier>/),
    });
  });
});

describe('a component that has lost all its members', () => {
  test.each(['querier', 'query-frontend'])('fails queries until a %s is back', async (name) => {
    await using cluster = await installChart();
    await crash(cluster, `${name}-0`);
    expect(verdictOf(await cluster.view()).word).toBe('Checked parts healthy');
    await crash(cluster, `${name}-1`);
    expect(verdictOf(await cluster.view()).headline).toBe('Queries fail');
    expect((await cluster.cli('ring show')).code).toBe(3);
    const labels = { path: 'queries', name };
    expect(cluster.observer.metrics.value('ml_product_failing_ratio', labels)).toBe(1);
    expect((await gate(cluster, `${name}-0`)).code).toBe(0);
    await cluster.start([{ id: `pyroscope-${name}-6d5f7c9b8-x2k4q` }], []);
    await cluster.runFor(5000);
    expect(verdictOf(await cluster.view()).word).toBe('Checked parts healthy');
  });

  test('is in the headline even if no request needs it', async () => {
    await using cluster = await installChart();
    await crash(cluster, 'compactor-0', 'compactor-1');
    expect(verdictOf(await cluster.view()).headline).toBe('No compactor runs');
    expect(await cluster.cli('ring show')).toMatchObject({
      code: 0,
      text: expect.stringContaining('! No compactor runs'),
    });
  });

  test('makes queries unknown to an observer that starts later', async () => {
    await using cluster = await installChart();
    await crash(cluster, 'querier-0', 'querier-1');
    await cluster.runFor(120_000);
    await cluster.observe();
    await cluster.runFor(6000);
    expect(verdictOf(await cluster.view()).headline).toBe('It is unknown whether queries work');
  });
});

test('a starting observer says unknown, and then that writes work', async () => {
  const config = runningConfig('all').replace('"write_path":"ingester"', '');
  // The ring that takes the data is not the first candidate, so it is found only by a poll.
  await using cluster = await ProductCluster.open(config, 'collectors/segment-writer-ring');
  await cluster.start(podsOf('segment-writer'));
  await cluster.runFor(3000);
  const states = new Set();
  const whileStarting = async () => {
    for (let ms = 1; ms < 3000; ms *= 1.5) {
      await cluster.runFor(Math.round(ms));
      states.add((await cluster.view()).product?.writes.state);
    }
  };
  await cluster.observe({ whileStarting });
  expect([...states]).toEqual(['unknown', 'work']);
});

test('the metrics of a starting observer show no failure', async () => {
  await using cluster = await installChart();
  const ratios = new Set();
  const labels = { path: 'writes', name: 'ingester' };
  const whileStarting = async () => {
    for (let ms = 1; ms < 3000; ms *= 1.5) {
      ratios.add(cluster.observer.metrics.value('ml_product_failing_ratio', labels));
      await cluster.runFor(Math.round(ms));
    }
  };
  await cluster.observe({ whileStarting });
  expect([...ratios]).toEqual([undefined, 0]);
});

test("commands in the manifest's pod go to the port that takes changes", () => {
  const deployment = parseAllDocuments(repositoryFile('deploy/kubernetes/observer.yaml')).at(-1);
  const [{ args, env }] = deployment.toJS().spec.template.spec.containers;
  const url = env.find(({ name }) => name === 'ML_SERVER_URL')?.value;
  expect(args).toContain(url?.replace('http://', '-server.admin-listen-address='));
});

test('the members of our own manifest are safe to restart', async () => {
  const { spec } = parseAllDocuments(repositoryFile('deploy/kubernetes/ml-server.yaml'))
    .map((one) => one.toJS())
    .find(({ kind }) => kind === 'StatefulSet');
  const flags = spec.template.spec.containers[0].args.filter((flag) => !flag.includes('$('));
  const { replicationFactor } = readConfig(readFlags(flags), {}).config.ring;
  await using cluster = new SimCluster();
  for (let i = 0; i < spec.replicas; i++)
    cluster.add(`ml-server-${i}`, { config: { ring: { replicationFactor } } });
  const [first] = await cluster.start();
  expect(
    (await pagesOf(first, cluster).inject('/api/v1/safe-to-restart?target=ml-server-1')).statusCode,
  ).toBe(200);
});

test('the gate takes every component through a rollout, and waits for each pod', async () => {
  await using cluster = await installChart();
  for (const [component, keys] of Object.entries(RINGS)) {
    const pods = podsOf(component);
    for (const [at, pod] of pods.entries()) {
      const next = `${component}-${(at + 1) % pods.length}`;
      const { code, text } = await cluster.cli(
        `ring wait --timeout=1m --safe-to-restart ${pod.id}`,
      );
      expect(code, text).toBe(0);
      await cluster.stop(pod.id, { unregisters: true });
      await cluster.runFor(3000);
      expect((await gate(cluster, next)).code, `without ${pod.id}`).toBe(3);
      await cluster.start([pod], keys);
      cluster.process(pod.id).isReady = false;
      await cluster.runFor(3000);
      expect((await gate(cluster, next)).code, `while ${pod.id} starts`).toBe(3);
      cluster.process(pod.id).isReady = true;
    }
  }
  expect((await gate(cluster, 'querier-0', ' --replicas=3')).code).toBe(3);
});
