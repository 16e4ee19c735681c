import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { eventually } from '../harness/eventually.ts';
import { Namespace, WAIT_LIMIT_MS } from './namespace.ts';

const WAIT = { withinMs: WAIT_LIMIT_MS, everyMs: 1000 };

/** Checks of the manifests in deploy/kubernetes, by the name that the command line takes. */
export const SERVER_CHECKS: Readonly<Record<string, () => Promise<void>>> = {
  /** Three members form a ring, and a fourth that is deleted while it starts leaves nothing in it. */
  async 'ml-server'() {
    await using namespace = await Namespace.create('servers');
    const literals = ['secret', 'token'].map(
      (name) => `--from-literal=${name}=${randomBytes(32).toString('hex')}`,
    );
    await namespace.kubectl('create secret generic ml-server', ...literals);
    await namespace.apply('deploy/kubernetes/ml-server.yaml');
    await namespace.settled(3);
    await namespace.kubectl('scale statefulset/ml-server --replicas 4');
    await namespace.until('a starting pod', (pods) => pods[3]?.isRunning);
    await namespace.kubectl('scale statefulset/ml-server --replicas 3');
    await namespace.settled(3);
    await ringHolds(namespace, 'ml-server', ['ml-server-0', 'ml-server-1', 'ml-server-2']);
  },

  /** The steps of docs/guides/observe.md. */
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
