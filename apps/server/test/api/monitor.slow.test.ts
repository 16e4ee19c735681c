import { portOf } from '@ml/kv/internal';
import { ringCodec } from '@ml/ring';
import { InstanceDesc, Tokens } from '@ml/ring/model';
import { expect, test, vi } from 'vitest';
import { many, ProductCluster, pyroscope } from '../support/product-cluster.ts';

/** At replication factor 1, the loss of any instance fails requests. */
async function fragile() {
  const cluster = await ProductCluster.open(pyroscope().replace('factor: 3', 'factor: 1'));
  await cluster.start(many('ingester', 2));
  await cluster.observe();
  await cluster.runFor(20_000);
  return cluster;
}

test('a ring with nothing but punctual heartbeats is judged only at every fifth poll', async () => {
  await using cluster = await fragile();
  // Each judgement reads the journal once, and so does each round of probes.
  using reads = vi.spyOn(portOf(cluster.observer.member.kv).journal, 'entries');
  using probes = vi.spyOn(cluster.observer.watch, 'probe');
  await cluster.runFor(30_000);
  expect(reads.mock.calls.length - probes.mock.calls.length).toBe(6);
});

test.each([0, 2000])(
  'a failure that no event announces is dated to the second (phase %i ms)',
  async (phaseMs) => {
    await using cluster = await fragile();
    await cluster.runFor(phaseMs);
    const { kv } = cluster.process('ingester-0').node;
    const tokens = Tokens.of([2 ** 31]);
    const memberless = InstanceDesc.of({ id: 'x', addr: '10.9.0.1:9095', state: 'ACTIVE', tokens });
    for (let beats = 0; beats < 4; beats++) {
      const heartbeatUnixS = Math.floor(kv.runtime.clock.unixMs() / 1000);
      const entry = memberless.with({ heartbeatUnixS });
      await kv.client(ringCodec).cas(cluster.key, (desc) => desc.set(entry));
      await cluster.runFor(5000);
    }
    await cluster.runFor(30_000);
    const lastUnixMs = cluster.observer.watch.ring().heartbeats.arrivalsOf('x').at(-1);
    const { failingSince } = await cluster.view();
    // It is unconfirmed after one period and 15 s.
    expect(failingSince.t - lastUnixMs - 20_000).toSatisfy((ms) => ms >= 0 && ms <= 1000);
  },
);
