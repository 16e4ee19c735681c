import { sleep } from '@ml/runtime';
import { VirtualRuntime } from '@ml/runtime/virtual';
import { expect, test } from 'vitest';
import { Joiner } from '../../src/join/joiner.ts';
import { Seeds } from '../../src/join/seeds.ts';

const ENTRIES = ['10.0.0.1:1', 'dns+hangs:1', 'dns+web:2', 'web:3', 'dnssrv+service'];

/** Its resolver ignores signals. It never answers for `hangs`, and takes 20 s for `slow`. */
function setUp(entries) {
  const runtime = new VirtualRuntime({ seed: 1 });
  const resolver = {
    async lookupAddresses(name) {
      await (name === 'hangs'
        ? new Promise(() => {})
        : sleep(runtime, name === 'slow' ? 20_000 : 5));
      return ['10.0.0.2'];
    },
    lookupSrv: async () => ['hangs', 'web'].map((target) => ({ target, port: 4 })),
  };
  const seeds = Seeds.detached({ entries, defaultPort: 1, resolver, runtime });
  const dialled: string[] = [];
  const join = async ([address]) => Math.sign(dialled.push(address));
  return {
    runtime,
    seeds,
    dialled,
    joiner: new Joiner({ join, seeds, runtime, retransmitFactor: 4 }),
  };
}

test('a hanging name hides no other seed, and is named among the failures, D-33', async () => {
  const { runtime, seeds } = setUp(ENTRIES);
  const { addresses, failures } = await runtime.settle(seeds.lookUp({ timeoutMs: 5000 }));
  expect(addresses.toSorted()).toEqual(['10.0.0.1:1', '10.0.0.2:2', '10.0.0.2:3', '10.0.0.2:4']);
  expect(failures.join()).toMatch(/dns\+hangs:1.*dnssrv\+service/);
});

test.each(['fastJoin', 'joinAll'])('%s() reaches the other seeds within 8 s', async (join) => {
  const { runtime, joiner, dialled } = setUp(ENTRIES);
  await runtime.settle(joiner[join](), { limitMs: 8001 });
  expect(new Set(dialled)).toEqual(new Set(['10.0.0.1:1', '10.0.0.2:2', '10.0.0.2:4', 'web:3']));
});

test('a name that is slower than that is found by a later lookup', async () => {
  const { runtime, joiner } = setUp(['10.0.0.1:1', 'dns+slow:2']);
  const found = [];
  while (found.length < 5) found.push((await runtime.settle(joiner.lookUp({}))).addresses.length);
  expect(found).toEqual([1, 1, 1, 2, 2]);
});
