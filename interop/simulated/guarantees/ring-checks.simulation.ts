import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { mlSim } from '../../../apps/sim/test/ml-sim.ts';
import { program } from '../../../apps/sim/test/program/program.ts';

const OPTIONS = "{ join: 'dns+workers:7946', secret: 'plaintext', codecs: [ringCodec] }";

/** Runs a worker through the default schedule. `store` and `change` can plant a fault in its store and its ring. */
async function run({ options = OPTIONS, store = 'kv', change = '' }) {
  const file = program(`
    import { joinKv } from '@ml/kv/node';
    import { joinRing, ringCodec } from '@ml/ring';
    const kv = await joinKv(${options});
    const ring = await joinRing({ kv: ${store}, name: 'workers' });
    ${change}
    process.once('SIGTERM', async () => {
      await ring.close();
      await kv.close();
      process.exit();
    });`);
  const { code, out } = await mlSim(['run', file, `--html=${join(dirname(file), 'report.html')}`]);
  return { code, out, failed: out.match(/(?<=^FAIL {2}).*/gm) ?? [] };
}

test.each([
  ['DNS', OPTIONS],
  [
    'ports on loopback',
    "{ host: '127.0.0.1', join: [7946, 7947, 7948].map((port) => '127.0.0.1:' + port), codecs: [ringCodec] }",
  ],
])('a worker that joins through %s passes the checks of rings', async (_, options) => {
  const { code, out, failed } = await run({ options });
  expect([code, failed]).toEqual([0, []]);
  expect(out).toContain('ok    ready members that reach each other name the same owners');
  expect(out).toMatch(/silence the open connections.*block connections to/s);
});

test.each([
  [
    'has no seeds',
    { options: "{ secret: 'plaintext', codecs: [ringCodec] }" },
    'ready members that reach each other name the same owners',
  ],
  [
    'hides from the ring whether it has joined',
    {
      store: '{ runtime: kv.runtime, identity: kv.identity, client: (codec) => kv.client(codec) }',
    },
    'an instance that nobody can reach is not ready, and has no keys',
  ],
  [
    'is ready long after it has taken keys',
    { change: "ring.waitingFor = async () => (process.uptime() < 20 ? 'warming up' : undefined);" },
    'an instance gets no keys before it is ready',
  ],
  [
    'remembers owners for good',
    {
      change:
        'const [known, owner] = [new Map(), ring.owner.bind(ring)]; ring.owner = (key) => known.get(key.position) ?? known.set(key.position, owner(key)).get(key.position);',
    },
    'an instance that leaves, crashes or is cut off loses its keys in time',
  ],
  [
    'now and then skips the others',
    {
      change:
        'const owner = ring.owner.bind(ring); ring.owner = (key) => (Date.now() % 20_000 < 600 ? ring.lifecycler.entry : owner(key));',
    },
    'a ready instance that can be reached keeps its keys',
  ],
])('a worker that %s fails', async (_, planted, check) => {
  const { code, failed } = await run(planted);
  expect([code, failed]).toEqual([1, expect.arrayContaining([check])]);
});
