import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { parse, stringify } from 'yaml';
import { eventually } from '../harness/eventually.ts';
import { ManagedProcess } from '../harness/managed-process.ts';
import { REPOSITORY_DIR } from '../harness/paths.ts';
import { runCommand } from '../harness/run-command.ts';
import { Namespace, WAIT_LIMIT_MS } from './namespace.ts';
import { ServerCluster } from './server-cluster.ts';
import { keepValues } from './server-values.ts';

const WAIT = { withinMs: WAIT_LIMIT_MS, everyMs: 1000 };

/** Checks of the manifests in deploy/kubernetes, by the name that the command line takes. */
export const SERVER_CHECKS: Readonly<Record<string, () => Promise<void>>> = {
  /** Three members form a ring, take commands and are scraped. A fourth that is deleted while it starts leaves nothing in it. */
  async 'ml-server'() {
    await using cluster = await ServerCluster.deploy('servers');
    const { namespace } = cluster;
    await namespace.kubectl('exec ml-server-0 -- ml-server kv put plan 7');
    assert.equal(await namespace.kubectl('exec ml-server-0 -- ml-server kv get plan'), '7\n');
    await prometheusScrapes('ml-server-servers-server', 3);
    await namespace.provision('data-ml-server-3');
    await namespace.kubectl('scale statefulset/ml-server --replicas 4');
    await namespace.until('a starting pod', (pods) => pods[3]?.isRunning);
    await namespace.kubectl('scale statefulset/ml-server --replicas 3');
    await namespace.settled(3);
    await ringHolds(namespace, 'ml-server', ['ml-server-0', 'ml-server-1', 'ml-server-2']);
  },

  values: keepValues,

  /** The steps of docs/guides/kubernetes.md. */
  async observer() {
    await using namespace = await Namespace.create('product');
    await namespace.apply('interop/kubernetes/product.yaml');
    await namespace.rolledOut('statefulset/pyroscope');
    // Nothing listens on the second port, as with a component that is down.
    const urls = 'http://pyroscope:4040,http://pyroscope-memberlist:4042';
    await namespace.kubectl(`create configmap ml-observer --from-literal=product-config=${urls}`);
    await namespace.apply('deploy/kubernetes/observer.yaml');
    await namespace.rolledOut('deployment/ml-observer');
    await ringHolds(namespace, 'ml-observer', ['pyroscope-0', 'pyroscope-1', 'pyroscope-2']);
    const shown = await namespace.kubectl('exec deployment/ml-observer -- ml-server ring show');
    assert.match(shown, /pyroscope-2.*ACTIVE/);
    const forget = 'exec deployment/ml-observer -- ml-server ring forget --force pyroscope-2';
    assert.match(await namespace.kubectl(forget), /Forgotten here/);
  },
};

/** Waits until the ring behind a Service has exactly these instances, all active. */
async function ringHolds(
  namespace: Namespace,
  service: string,
  ids: readonly string[],
): Promise<void> {
  const url = `http://${await namespace.serviceIp(service)}:4040/ring`;
  const check = async (): Promise<void> => {
    const response = await fetch(url, { headers: { accept: 'application/json' } });
    const shards: readonly { id: string; state: string }[] = Object(await response.json()).shards;
    assert.deepEqual(
      shards.map(({ id, state }) => `${id} ${state}`).sort(),
      ids.map((id) => `${id} ACTIVE`),
    );
  };
  await eventually(check, { what: `the ring of ${service}`, ...WAIT });
}

/** Waits until a Prometheus with the shipped scrape configuration has so many servers of a job. */
async function prometheusScrapes(job: string, servers: number): Promise<void> {
  const config = parse(readFileSync(join(REPOSITORY_DIR, 'deploy/prometheus/scrape.yaml'), 'utf8'));
  // In a pod, Prometheus would use its service account.
  config.scrape_configs[0].kubernetes_sd_configs[0].kubeconfig_file = process.env['KUBECONFIG'];
  writeFileSync('/run/prometheus.yaml', stringify(config));
  const tools = dirname(await runCommand(['which', 'kubelet'], REPOSITORY_DIR));
  await using _prometheus = await ManagedProcess.start({
    name: 'prometheus',
    command: join(tools, 'prometheus'),
    args: ['--config.file=/run/prometheus.yaml', '--storage.tsdb.path=/run/prometheus'],
  });
  const check = async (): Promise<void> => {
    const query = new URLSearchParams({ query: `ml_build_info{job="${job}"}` });
    const answer = await fetch(`http://127.0.0.1:9090/api/v1/query?${query}`);
    assert.equal(Object(await answer.json()).data.result.length, servers);
  };
  await eventually(check, { what: `the scrapes of ${job}`, ...WAIT });
}
