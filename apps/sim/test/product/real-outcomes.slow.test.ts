import { describe, expect, test } from 'vitest';
import { expectVerdicts, outagesOf } from './verdicts.ts';

// Each test is one run of a real Pyroscope under steady pushes and queries: 1.18.0, or 2.0.6 for v2 and the partition.
// Times are seconds after the fault, as they were measured. A failing share depends on the random tokens.

const FAULT_S = 30;
const at = (seconds) => `${FAULT_S + seconds}s`;

function v1({ factor = 1, unregisters = true, endS, more = '' }, timeline) {
  return `product: pyroscope
config: { distributor.replication-factor: ${factor}, ingester.unregister-on-shutdown: ${unregisters} }
nodes:
  - { name: distributor, component: distributor }
  - { name: querier, component: querier }
  - { name: store-gateway, component: store-gateway }
  - { name: ingester, component: ingester, count: 3 }
${more}
duration: ${at(endS)}
timeline: [${timeline}]`;
}

function expectEventNear({ events }, matches, realS) {
  const found = events.findLast(({ event }) => matches(event));
  expect(Math.abs(found.event.atMs / 1000 - FAULT_S - realS)).toBeLessThan(7);
}
const isReady = (name) => (event) => event.what === 'ready' && event.node === name;
const aboutAThird = expect.toSatisfy((share) => share > 0.25 && share < 0.42);
const near = (seconds, within = 3) =>
  expect.toSatisfy((value) => Math.abs(value - FAULT_S - seconds) <= within);

describe("Pyroscope's v1", () => {
  test('at factor 3: a new ingester beside a dead one is ready only once that is forgotten', async () => {
    const more = '  - { name: new, component: ingester, count: 2, started: false }';
    const timeline = `{ at: ${at(0)}, kill: ingester-2 }, { at: ${at(15)}, start: new-0 },
  { at: ${at(80)}, start: new-1 }, { at: ${at(150)}, forget: { instances: ingester-2 } }`;
    const result = await expectVerdicts(
      `${v1({ factor: 3, endS: 190, more }, timeline)}\nsample: 250ms`,
      {
        'writes succeed after 20s': true,
      },
    );
    expect(outagesOf(result).queries).toEqual([
      [near(16), near(16), 1],
      [near(81), near(81), 1],
    ]);
    expectEventNear(result, isReady('new-0'), 34);
    expectEventNear(result, isReady('new-1'), 168);
  });

  test('an ingester that stops and starts fails a few requests', async () => {
    const timeline = `{ at: ${at(0)}, stop: ingester-2 }, { at: ${at(40)}, start: ingester-2 }`;
    const result = await expectVerdicts(`${v1({ endS: 70 }, timeline)}\nsample: 250ms`, {});
    // One real push failed too. A simulated ingester flushes nothing, so it is gone before any distributor sees it LEAVING.
    expect(outagesOf(result)).toEqual({ writes: [], queries: [[near(41), near(41), 1]] });
    expectEventNear(result, isReady('ingester-2'), 58);
  });

  const staysRegistered = `{ at: ${at(0)}, stop: ingester-2 }, { at: ${at(100)}, start: ingester-2 }`;

  test('one that stops without unregistering fails a share of the writes, and all queries', async () => {
    const result = await expectVerdicts(v1({ unregisters: false, endS: 130 }, staysRegistered), {});
    expect(outagesOf(result)).toEqual({
      writes: [[near(0), near(100), aboutAThird]],
      queries: [[near(0), near(100), 1]],
    });
    expectEventNear(result, isReady('ingester-2'), 118);
  });

  test('at factor 3, the same fails nothing', async () => {
    const result = await expectVerdicts(
      v1({ factor: 3, unregisters: false, endS: 130 }, staysRegistered),
      {},
    );
    expect(outagesOf(result)).toEqual({ writes: [], queries: [] });
  });

  test('a frozen one fails a share of the writes and all queries, and is declared dead', async () => {
    const result = await expectVerdicts(
      v1({ endS: 140 }, `{ at: ${at(0)}, pause: ingester-2, for: 120s }`),
      {},
    );
    expect(outagesOf(result)).toEqual({
      writes: [[near(0), near(120), aboutAThird]],
      queries: [[near(0), near(120), 1]],
    });
    expectEventNear(result, ({ type, node }) => type === 'died' && node === 'distributor', 30);
  });

  test('after a long partition without rejoin_interval, requests work for a while, and the cluster stays split', async () => {
    const result = await expectVerdicts(
      v1({ endS: 400 }, `{ at: ${at(0)}, partition: [ingester-2, rest], for: 240s }`),
      {
        'all views equal': /not at/,
      },
    );
    const twice = (share) => [
      [near(0), near(244, 5), share],
      [near(349, 10), near(400), share],
    ];
    expect(outagesOf(result)).toEqual({ writes: twice(aboutAThird), queries: twice(1) });
  });
});

describe("Pyroscope's v2", () => {
  const v2 = `product: pyroscope\nduration: ${at(90)}\nnodes:
  - { name: distributor, component: distributor, count: 2 }
  - { name: writer, component: segment-writer, count: 2 }
  - { name: frontend, component: query-frontend, count: 2 }
  - { name: backend, component: query-backend, count: 2 }
  - { name: metastore, component: metastore, count: 3 }`;

  test('survives the kill of one pod of each component', async () => {
    const result = await expectVerdicts(`${v2}\ntimeline: [{ at: ${at(0)}, kill: '*-1' }]`, {});
    expect(outagesOf(result)).toEqual({ writes: [], queries: [] });
  });

  test('times out about half of the pushes for 19 s if one of two segment writers is frozen', async () => {
    const result = await expectVerdicts(
      `${v2}\ntimeline: [{ at: ${at(0)}, pause: writer-1, for: 1m }]`,
      {
        'writes succeed after 20s': /50% of writes time out at writer-1/,
      },
    );
    expect(outagesOf(result)).toEqual({ writes: [[near(0), near(19), 0.5]], queries: [] });
  });
});

describe('single binaries behind a Service', () => {
  const outagesIn = async (yaml) =>
    outagesOf(await expectVerdicts(`product: pyroscope\nduration: 5m\n${yaml}`, {}));
  const restart = (storage) => `nodes: 1\nconfig: { architecture_storage: ${storage} }
timeline: [{ at: 100s, stop: all, for: 1s }]`;

  // The real times include the start of the process and the period of the kubelet's probe, which are not simulated.
  test.each([
    ['v1', 19, 1],
    ['v2', 78, 31],
  ])(
    'a restart of %s fails requests for about %i s, and without a Service for %i s',
    async (storage, realS, directS) => {
      const lengths = async (more) =>
        Object.values(await outagesIn(more + restart(storage)))
          .flat()
          .map(([from, to]) => to - from);
      const aLittleShorter = expect.toSatisfy(
        (seconds) => seconds <= realS && seconds >= realS - 3,
      );
      expect(await lengths('behind_service: true\n')).toEqual([aLittleShorter, aLittleShorter]);
      expect((await lengths(''))[0]).toBe(directS);
    },
  );

  test('a dead entry keeps restarted pods unready, and fails all writes until it is forgotten', async () => {
    const { writes } = await outagesIn(`behind_service: true
config: { distributor.replication-factor: 3 }
nodes: [{ name: pod, count: 3 }]
timeline:
  - { at: ${at(0)}, kill: pod-2 }
  - { at: ${at(70)}, kill: pod-0, for: 1s }
  - { at: ${at(80)}, kill: pod-1, for: 1s }
  - { at: ${at(200)}, forget: { instances: pod-2 } }`);
    expect(writes.at(-1)).toEqual([near(80), near(215), 1]);
  });

  test('one without a Raft leader is unready, so writes fail too', async () => {
    const { writes } = await outagesIn(`behind_service: true
config: { architecture_storage: v2, metastore.raft.bootstrap_expect_peers: 3 }
nodes: [{ name: pod, count: 3 }]
timeline: [{ at: ${at(70)}, kill: [pod-1, pod-2], for: 30s }]`);
    expect(writes).toEqual([[near(70), near(100), 1]]);
  });
});
