import { expect, test } from 'vitest';
import { mapCodec, TestCluster } from '../../kv/test/support/cluster.ts';
import { joinRing, ringCodec } from '../src/index.ts';

const AS_DSKIT = { syncMessages: false };

test.each([
  ['lack its codec', {}, undefined],
  ['observe it', {}, { name: 'workers', mode: 'observer' }],
  ['are as dskit, and use another ring', AS_DSKIT, { name: 'other' }],
])('a newcomer starts with a ring if three of its four seeds %s', async (_what, more, theirs) => {
  for (let seed = 1; seed <= 6; seed++) {
    const cluster = new TestCluster(seed);
    const join = (kv, options) => cluster.settle(joinRing({ kv, ...options }));
    await join((await cluster.start()).kv, { name: 'workers' });
    for (const { kv } of await cluster.startMany(3, { more })) if (theirs) await join(kv, theirs);
    await cluster.runtime.runFor(5000);

    // joinRing() registers the codec after the join, unless the program has listed it.
    const codecs = seed % 2 === 0 ? [mapCodec] : [mapCodec, ringCodec];
    const { kv } = await cluster.start({
      codecs,
      more: { join: cluster.nodes.map(({ ip }) => ip) },
    });
    const { ring } = await join(kv, { name: 'workers' });
    expect(ring.instance('node-1')?.state).toBe('ACTIVE');
  }
});
