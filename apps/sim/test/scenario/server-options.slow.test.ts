// Each option of ml-server changes what a simulated node is made of, or is refused, or is reported as one that no result depends on.
import { describeOptions } from '@ml/config/internal';
import { createMemberlist } from '@ml/gossip';
import { seedLookups } from '@ml/gossip/internal';
import { prepareMemberlistKv } from '@ml/kv';
import { joinRing } from '@ml/ring';
import { createRingCodec } from '@ml/ring/internal';
import { serverSection } from '@ml/server/internal';
import { afterAll, expect, test, vi } from 'vitest';
import { CheckedInstance } from '../../../server/src/member/checked-instance.ts';
import { ScenarioCluster } from '../../src/scenario/cluster.ts';
import { runScenario } from '../../src/scenario/run.ts';
import { inspectScenario } from '../../src/scenario/scenario.ts';
import { WorldNetwork } from '../../src/world/servers/network.ts';

// Test files share their modules, and those that are already loaded would not see the spies.
vi.hoisted(() => vi.resetModules());
afterAll(() => vi.resetModules());
const { spied } = vi.hoisted(() => ({
  spied: (name) => async (original) => {
    const module = await original();
    return { ...module, [name]: vi.fn(module[name]) };
  },
}));
vi.mock('@ml/gossip', spied('createMemberlist'));
vi.mock('@ml/gossip/internal', spied('seedLookups'));
vi.mock('@ml/kv', spied('prepareMemberlistKv'));
vi.mock('@ml/ring', spied('joinRing'));
vi.mock('@ml/ring/internal', spied('createRingCodec'));
vi.mock('../../../server/src/member/checked-instance.ts', { spy: true });

const keepsConnections = vi.spyOn(WorldNetwork.prototype, 'setKeepsConnections');
const PARTS = [createMemberlist, seedLookups, prepareMemberlistKv, joinRing, createRingCodec];
/** The arguments that are other parts, and no settings. */
const WIRING =
  /^(runtime|transport|resolver|dns|kv|metrics|pool|ping|signal|client|delegate|joining|alive)$/;

const BY_TYPE = {
  boolean: [true, false],
  int: [7, 7000],
  duration: ['7s', '700ms'],
  string: ['other'],
  'list of strings': [['other']],
};
const BY_FLAG = {
  'log.format': 'json',
  'log.level': 'warn',
  'memberlist.compression-algorithm': 'snappy',
  'memberlist.join': ['10.0.0.9'],
  'memberlist.zone-aware-routing.role': 'bridge',
  'memberlist.tls-cipher-suites': 'TLS_AES_128_GCM_SHA256',
  'memberlist.tls-min-version': 'VersionTLS13',
  'ring.mode': 'observer',
  'ring.lifecycler': 'classic',
  'health-check.url': 'http://127.0.0.1:8080/',
};
/** Options that need another one. */
const NEEDS = [
  [/^health-check\.(?!url)/, { 'health-check.url': BY_FLAG['health-check.url'] }],
  [/routing\.enabled/, { 'zone-aware-routing.instance-availability-zone': 'a' }],
  [
    /routing\.(role|instance)/,
    { 'zone-aware-routing.enabled': true, 'zone-aware-routing.instance-availability-zone': 'a' },
  ],
  [/tracker\.(?!enabled)/, { 'propagation-delay-tracker.enabled': true }],
] as const;

const scenarioOf = (keys: object) => inspect(keys).scenario;
const inspect = (keys: object) =>
  inspectScenario(
    's',
    JSON.stringify({
      description: 'd',
      nodes: 1,
      duration: '1m',
      assert: ['deaths == 0'],
      ...keys,
    }),
    {},
  );

/** The settings with which a node's parts are created. */
async function assemblyOf(mode: string, config: object): Promise<string> {
  const scenario = scenarioOf({ mode, config });
  vi.clearAllMocks();
  await using nodes = new ScenarioCluster(scenario, { codecs: [] });
  nodes.start();
  await nodes.cluster.runtime.runFor(3000);
  // Without a store, the simulator itself passes a timeout to leave().
  const [node] = nodes.cluster.live;
  const leave = mode === 'membership' && vi.spyOn(node.memberlist, 'leave');
  if (leave) await nodes.cluster.runtime.settle(node.stop());
  const calls = [...PARTS, CheckedInstance, keepsConnections, leave].map(
    (part) => part.mock?.calls,
  );
  // The server hands all options of the health check to its instance, which reads only these.
  const checked = CheckedInstance.mock.calls.map(([options]) => options.config);
  return JSON.stringify(calls, (key, value) => {
    if (checked.includes(value)) return [value.intervalMs, value.failures, value.passes];
    return WIRING.test(key) ? undefined : value;
  });
}

async function verdictOn(mode: string, { flag, type }): Promise<string> {
  const base = NEEDS.find(([pattern]) => pattern.test(flag))?.[1] ?? {};
  const others = Object.entries(base).filter(([name]) => !flag.endsWith(name));
  let verdict = 'has no valid value: add one to BY_FLAG';
  for (const value of flag in BY_FLAG ? [BY_FLAG[flag]] : BY_TYPE[type]) {
    try {
      const config = { ...Object.fromEntries(others), [flag]: value };
      if (inspect({ mode, config }).warnings.join().includes('changes nothing')) return 'is idle';
      const changed = await assemblyOf(mode, config);
      if (changed !== (await assemblyOf(mode, base))) return 'works';
      verdict = 'is ignored: pass it to the member, or refuse it in unsimulated.ts';
    } catch (error) {
      if (String(error).includes('remove this option')) return 'is refused';
    }
  }
  return verdict;
}

test.each(['full', 'membership'])('no option of ml-server is ignored in mode %s', async (mode) => {
  const verdicts: string[] = [];
  for (const option of describeOptions(serverSection).filter(({ yamlPath }) => yamlPath))
    verdicts.push(`-${option.flag} ${await verdictOn(mode, option)}`);
  expect(verdicts.filter((one) => !/ (works|is refused|is idle)$/.test(one))).toEqual([]);
  const idle = verdicts.filter(
    (one) =>
      / is idle$/.test(one) &&
      !/^-(server\.|log\.|metrics\.|memberlist\.local-state-cache)/.test(one),
  );
  expect(idle.length > 0).toBe(mode === 'membership');
  expect(verdicts).toContain('-memberlist.gossip-nodes works');
  expect(verdicts).toContain('-secret.file is refused');
});

test('a simulated observer rejoins as slowly as a real one', () => {
  const { config } = scenarioOf({ config: { 'ring.mode': 'observer' } });
  expect(config.cluster.rejoinIntervalMs).toBe(60_000);
});

test.each([
  ['kept', 'large'],
  ['lost', undefined],
])('after a crash with the disk %s, the only server reads %s', async (disk, expected) => {
  const timeline = [{ at: '30s', restart: { nodes: 'all', disk } }];
  const scenario = scenarioOf({ config: { 'values.file-path': '/data/values' }, timeline });
  await using nodes = new ScenarioCluster(scenario, { codecs: [] });
  const { runtime } = nodes.cluster;
  const values = () => nodes.cluster.live[0].kv.values();
  nodes.start();
  await runtime.runFor(20_000);
  await runtime.settle(values().set('plan', 'large', { durable: true }));
  await runtime.runFor(40_000);
  expect(await runtime.settle(values().get('plan'))).toBe(expected);
});

test.each([
  [3, ['node-2'], true],
  [3, ['node-1', 'node-2'], false],
  [1, [], true],
])('of %i servers without %j, "lookups succeed" is %s', async (nodes, lost, holds) => {
  const timeline = lost.map((kill) => ({ at: '20s', kill }));
  const { passed } = await runScenario(
    scenarioOf({ nodes, timeline, assert: ['lookups succeed'] }),
  );
  expect(passed).toBe(holds);
});
