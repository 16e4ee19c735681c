import { expect, test } from 'vitest';
import { vectorCluster } from './support/vector-cluster.ts';

const WITHOUT_CODEC = { store: { codecs: [] } };

test("beside 100 members that only share values, each change reaches the ring's users within a second, K-83", async () => {
  const { add, grow, runtime, measure } = vectorCluster();
  await grow(100, { ring: false, ...WITHOUT_CODEC });
  const workers = [await add(WITHOUT_CODEC)];
  const observer = await add({ ring: { mode: 'observer' }, ...WITHOUT_CODEC });
  async function expectEverywhere(members, fields) {
    // add() has waited for the rest of the second.
    await runtime.runFor(850);
    for (const user of [observer, ...workers])
      for (const { name } of members) expect(user.entryOf(name)).toMatchObject(fields);
  }

  for (let step = 0; step < 3; step++) {
    // The second starts before all have heard of the first.
    workers.push(await add(WITHOUT_CODEC), await add(WITHOUT_CODEC));
    await expectEverywhere(workers, { state: 'ACTIVE' });
    expect((await measure(6000, workers)).ageMs).toBeLessThan(6000);
    const oldest = workers.shift();
    void oldest.ring.lifecycler.changeReadOnly(true);
    await expectEverywhere([oldest], { readOnly: true });
    void oldest.kv.shutdown();
    await expectEverywhere([oldest], { state: 'LEFT' });
  }
});
