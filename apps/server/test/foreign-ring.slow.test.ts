import { portOf } from '@ml/kv/internal';
import { ringCodec } from '@ml/ring';
import { InstanceDesc, RingDesc } from '@ml/ring/model';
import { describe, expect, test, vi } from 'vitest';
import * as settings from '../src/member/shared-settings.ts';
import { COLD_START_MS, SimCluster, type SimMember } from './support/cluster.ts';

const KEY = 'collectors/ring';

function add(cluster: SimCluster, name: string, instanceId = name): SimMember {
  return cluster.add(name, { config: { ring: { key: 'ring', instanceId } } });
}

/** Starts a member whose metadata is empty, like a product's. */
async function addProduct(cluster: SimCluster, name: string): Promise<SimMember> {
  const encode = vi.spyOn(settings, 'encodeSettings').mockReturnValueOnce(new Uint8Array());
  const product = cluster.add(name, { config: { ring: { mode: 'observer' } } });
  encode.mockRestore();
  // An observer leaves its rings out of its full state, and a product does not.
  vi.spyOn(portOf(product.kv), 'observe').mockReturnValue();
  await cluster.during(product.start());
  await cluster.during(product.kv.ready());
  return product;
}

async function register(cluster: SimCluster, { kv }: SimMember, id: string, port: number) {
  const heartbeatUnixS = Math.floor(kv.runtime.clock.unixMs() / 1000);
  const entry = InstanceDesc.of({ id, addr: `10.0.9.9:${port}`, heartbeatUnixS });
  await cluster.during(
    portOf(kv)
      .ungatedClient(ringCodec)
      .cas(KEY, (desc = RingDesc.empty) => desc.set(entry)),
  );
}

async function start(cluster: SimCluster, ...members: readonly SimMember[]): Promise<void> {
  await cluster.during(Promise.all(members.map((member) => member.start())));
  await cluster.runtime.runFor(COLD_START_MS + 10_000);
}

const idsAt = ({ desc }: SimMember): readonly string[] => desc.instances.map(({ id }) => id);

//
describe('ml-servers in a ring with the key of a Grafana product', () => {
  test.each([false, true])('recognise each other; beside a product: %s', async (hasProduct) => {
    await using cluster = new SimCluster();
    if (hasProduct) await addProduct(cluster, 'distributor-0');
    const [a, b, c] = [add(cluster, 'a'), add(cluster, 'b', 'custom'), add(cluster, 'c')];
    await start(cluster, a, b, c);
    expect(idsAt(a)).toEqual(['a', 'c', 'custom']);

    cluster.network.kill(c.ip);
    await cluster.runtime.runFor(90_000);
    expect(idsAt(a)).toEqual(['a', 'c', 'custom']);
  });

  test('join beside the entry of a crashed member that they never saw', async () => {
    await using cluster = new SimCluster();
    const [a, b] = [add(cluster, 'a'), add(cluster, 'b')];
    await start(cluster, a, b);
    cluster.network.kill(b.ip);
    await cluster.runtime.runFor(90_000);
    await start(cluster, add(cluster, 'c'));
    expect(idsAt(a)).toEqual(['a', 'b', 'c']);
  });

  test('recognise a member of f3c18ef, which announces settings but no instance id', async () => {
    await using cluster = new SimCluster();
    await addProduct(cluster, 'distributor-0');
    const old = ['0.0.0', '1', 'false', '60s', '0.2s', '30s', '4', '300s'];
    const encode = vi.spyOn(settings, 'encodeSettings');
    encode.mockReturnValueOnce(new TextEncoder().encode(JSON.stringify(old)));
    const a = add(cluster, 'a-0123abcd', 'a');
    encode.mockRestore();
    await start(cluster, a);
    await start(cluster, add(cluster, 'b'));
    expect(idsAt(a)).toEqual(['a', 'b']);
  });

  test.each([
    ['its member has its name', 'node-0', 'node-0'],
    ['its member has another name', 'node-0', 'custom'],
    ['it has the id of the new member, as on one machine', 'a-0123abcd', 'a'],
  ])("stay out if a product's instance is there and %s", async (_, name, id) => {
    await using cluster = new SimCluster();
    await register(cluster, await addProduct(cluster, name), id, 4040);
    await expect(start(cluster, add(cluster, 'a'))).rejects.toMatchObject({
      code: 'ML_RING_FOREIGN',
    });
  });

  test("leave when an observer relays the entry of a product's instance that is gone", async () => {
    await using cluster = new SimCluster();
    const observer = cluster.add('observer', { config: { ring: { mode: 'observer' } } });
    await start(cluster, observer);
    await register(cluster, observer, 'node-0', 9095);
    // An observer's full state has no ring, so the entry arrives by gossip. Without latency, that would race with the join.
    const a = add(cluster, 'a');
    cluster.network.setLink(observer.ip, a.ip, { latencyMs: 5 });
    cluster.network.setLink(a.ip, observer.ip, { latencyMs: 5 });
    await start(cluster, a);
    expect(idsAt(a)).toEqual(['node-0']);
    expect(await a.readiness()).toContain('-ring.join-foreign');
  });

  test('all leave when a product registers', async () => {
    await using cluster = new SimCluster();
    const [a, b] = [add(cluster, 'a'), add(cluster, 'b')];
    await start(cluster, a, b);
    await register(cluster, await addProduct(cluster, 'node-0'), 'custom', 4040);
    await cluster.runtime.runFor(10_000);
    expect(idsAt(a)).toEqual(['custom']);
    expect(await b.readiness()).toContain('-ring.join-foreign');
  });
});
