import assert from 'node:assert/strict';
import { chmodSync, mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '../harness/eventually.ts';
import { WAIT_LIMIT_MS } from './namespace.ts';
import { Shop } from './shop.ts';

const USERS = 20;

/** Turns persistence on in a rollout, kills all pods at once, and expects every session back. The one node has the volume. */
export async function deleteAllPods(): Promise<void> {
  await using shop = await Shop.deploy(undefined);
  const { namespace } = shop;
  const url = `http://${await namespace.serviceIp('shop')}/`;
  const cookies: string[] = [];
  const visit = async (user: number): Promise<number> => {
    const headers = { cookie: cookies[user] ?? '', connection: 'close' };
    const response = await fetch(url, { headers, signal: AbortSignal.timeout(5000) });
    cookies[user] ??= response.headers.get('set-cookie')?.split(';')[0] ?? '';
    return Object(await response.json()).visits;
  };
  const users = Array.from({ length: USERS }, (_, user) => user);
  const reachable = (): Promise<unknown> =>
    eventually(() => visit(USERS), { what: 'the Service', withinMs: WAIT_LIMIT_MS });
  await reachable();
  await Promise.all(users.map(visit));

  await namespace.kubectl('apply --filename', volumeManifest());
  const pod = {
    volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }],
    containers: [
      {
        name: 'shop',
        env: [{ name: 'DATA_FILE', value: '/data/cluster.db' }],
        volumeMounts: [{ name: 'data', mountPath: '/data' }],
      },
    ],
  };
  const patch = JSON.stringify({ spec: { template: { spec: pod } } });
  await namespace.kubectl('patch deployment/shop --patch', patch);
  await namespace.rolledOut('deployment/shop');
  const old = (await namespace.settled(3)).map(({ name }) => name);
  await Promise.all(users.slice(USERS / 2).map(visit));

  await namespace.kubectl('delete pods --all --grace-period 1');
  await namespace.until('new pods', (pods) => pods.every(({ name }) => !old.includes(name)));
  await namespace.settled(3);
  await reachable();
  const wanted = users.map((user) => (user < USERS / 2 ? 2 : 3));
  assert.deepEqual(await Promise.all(users.map(visit)), wanted);
}

function volumeManifest(): string {
  const path = mkdtempSync('/var/lib/shop-');
  chmodSync(path, 0o777);
  const common = { accessModes: ['ReadWriteOnce'], storageClassName: '' };
  const size = { storage: '1Gi' };
  const items = [
    { kind: 'PersistentVolume', spec: { ...common, capacity: size, hostPath: { path } } },
    { kind: 'PersistentVolumeClaim', spec: { ...common, resources: { requests: size } } },
  ].map((item) => ({ apiVersion: 'v1', metadata: { name: 'data' }, ...item }));
  const file = join(path, 'volume.json');
  writeFileSync(file, JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  return file;
}
