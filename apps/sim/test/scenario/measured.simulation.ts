import { describe, expect, test } from 'vitest';
import { type RunResult, readScenario, runScenario } from '../../src/index.ts';

// Five real processes with the defaults of Pyroscope were measured. Simulated nodes have to behave the same.

const SEEDS = Array.from({ length: 16 }, (_, i) => i + 1);
const HEAD = 'description: measured\nnodes: 5\nconfig: {ring: {num_tokens: 8}}\n';

/** When a member was first suspected and when each survivor declared it dead, in seconds since `sinceS`. */
function timesOf(result: RunResult, member: string, sinceS: number) {
  const about = result.events.flatMap(({ event }) => {
    return 'member' in event && event.member.startsWith(`${member}-`) ? [event] : [];
  });
  const of = (type: 'suspected' | 'died'): readonly number[] =>
    about.filter((event) => event.type === type).map(({ atMs }) => atMs / 1000 - sinceS);
  return { suspectS: Math.min(...of('suspected')), deadS: of('died') };
}

describe('five nodes', () => {
  test('agree 20.0 s after the first suspicion that a killed one is dead (measured: 27.6 s in all)', async () => {
    const deaths: number[] = [];
    for (const seed of SEEDS) {
      const yaml = `${HEAD}duration: 2m\ntimeline:\n  - {at: 60s, kill: node-3}\n`;
      const { suspectS, deadS } = timesOf(
        await runScenario(readScenario('kill', yaml, { seed })),
        'node-3',
        60,
      );
      expect(deadS.length).toBe(4);
      // The reference: +7.6 s, then 20.0 s; all four survivors between 27.6 s and 27.7 s.
      expect(Math.min(...deadS) - suspectS).toBeCloseTo(20, 1);
      expect(Math.max(...deadS) - Math.min(...deadS)).toBeLessThan(1);
      deaths.push(Math.min(...deadS));
    }
    expect(Math.min(...deaths)).toBeLessThan(27.6);
    expect(Math.max(...deaths)).toBeGreaterThan(27.6);
    expect(Math.max(...deaths)).toBeLessThan(20 + 5 + 20);
  });

  test('declare a frozen one dead after 56.9 s when two others have just left and still count (measured: 63.8 s)', async () => {
    const deaths: number[] = [];
    for (const seed of SEEDS) {
      const yaml = `${HEAD}duration: 160s\ntimeline:\n  - {at: 60s, stop: [node-3, node-4]}\n  - {at: 75s, pause: node-2}\n`;
      const { suspectS, deadS } = timesOf(
        await runScenario(readScenario('freeze', yaml, { seed })),
        'node-2',
        75,
      );
      expect(deadS.length).toBe(2);
      expect(Math.min(...deadS) - suspectS).toBeCloseTo(56.9, 0);
      deaths.push(Math.min(...deadS));
    }
    // The reference: 63.8 s, of which 6.9 s until the suspicion.
    expect(Math.min(...deaths)).toBeLessThan(63.8);
    expect(Math.max(...deaths)).toBeGreaterThan(63.8);
  });

  test('declare a frozen one dead after 20 s when members that have left do not count', async () => {
    const yaml = `${HEAD}duration: 4m\ngossip: {suspicion_counts_only_alive: true}\ntimeline:\n  - {at: 60s, stop: [node-3, node-4]}\n  - {at: 75s, pause: node-2}\n`;
    const { suspectS, deadS } = timesOf(
      await runScenario(readScenario('freeze', yaml)),
      'node-2',
      75,
    );
    expect(Math.min(...deadS) - suspectS).toBeCloseTo(20, 1);
  });
});

describe('nodes that spread changes as Pyroscope does', () => {
  // Medians of three rounds with nodes of dskit on a quiet machine: bench/cluster/main.ts.
  test.each([
    { nodes: 20, one: { p50: 230, p99: 571 }, all: { p50: 443, p99: 663 } },
    { nodes: 50, one: { p50: 311, p99: 657 }, all: { p50: 561, p99: 883 } },
  ])(
    'tell $nodes nodes of a change as fast as measured, give or take 15 %',
    async ({ nodes, one, all }) => {
      const yaml = `description: measured
nodes: [{ count: ${nodes}, gossip: { news_at_once: false } }]
duration: 5m
config: { ring: { heartbeat_period: 0s, num_tokens: 1 } }
workload: { every: 1100ms, from: 30s, until: 280s }
`;
      const { findings } = await runScenario(readScenario('changes', yaml));
      const { propagation, fullPropagation } = findings;
      for (const [simulated, measured] of [
        [propagation.p50, one.p50],
        [propagation.p99, one.p99],
        [fullPropagation.p50, all.p50],
        [fullPropagation.p99, all.p99],
      ] as const) {
        expect(simulated / measured).toBeGreaterThan(0.85);
        expect(simulated / measured).toBeLessThan(1.15);
      }
    },
  );
});
