import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describeOptions } from '@ml/config/internal';
import { afterAll, expect, test } from 'vitest';
import { serverSection } from '../../../server/src/config/server-config.ts';
import { YAML_PATHS } from '../../src/scenario/option-names.ts';
import { inspectScenario } from '../../src/scenario/scenario.ts';
import { expectVerdicts, outagesOf } from '../product/verdicts.ts';

const folder = mkdtempSync(join(tmpdir(), 'ml-sim-'));
afterAll(() => rmSync(folder, { recursive: true }));

const SIDECAR = `
server: { http_listen_address: 127.0.0.1, admin_token_file: /run/token }
memberlist: { join_members: [dns+web.internal:7946], bind_addr: [127.0.0.1] }
ring: { instance_id: web-1, instance_addr: 127.0.0.1, instance_port: 8000, replication_factor: 1 }
health_check: { url: 'http://127.0.0.1:8000/', failures: 5 }
secret: { file: /run/secret }`;

test('a scenario takes every option of a member', () => {
  const paths = describeOptions(serverSection).flatMap(({ yamlPath }) => yamlPath ?? []);
  expect(paths.filter((path) => !YAML_PATHS.includes(path))).toEqual([]);
});

test('a sidecar is out of the ring from its last failed check until one passes', async () => {
  writeFileSync(join(folder, 'sidecar.yaml'), SIDECAR);
  const result = await expectVerdicts(
    'nodes: 3\nconfig_file: sidecar.yaml\nduration: 1m\ntimeline: [{ at: 20s, fail_health_check: node-1, for: 20s }]',
    {
      'instances == 3 at 23s': true,
      'instances == 2 between 27s and 39s': true,
      'ready nodes == 2 at 30s': true,
      'members == 3 after 10s': true,
      'lookups agree at 30s': true,
      'instances == 3 within 3s after heal': true,
      'ready nodes == 3': true,
    },
    join(folder, 's.yaml'),
  );
  expect(outagesOf(result).writes).toEqual([
    [20, expect.closeTo(25.5, -0.4), expect.closeTo(0.33, 0.7)],
  ]);
});

test('a sidecar whose service is down at its start stays out, and can stop', async () => {
  const timeline =
    'timeline: [{ at: 0s, fail_health_check: node-1 }, { at: 20s, deploy: { pause: 1s } }]';
  await expectVerdicts(
    `nodes: 3\nconfig: { health-check.url: 'tcp://a:1' }\nduration: 90s\n${timeline}`,
    {
      'instances == 2 at 19s': true,
      'instances == 2': true,
      'live nodes == 3': true,
      'ready nodes == 2': true,
      'errors logged == 0': true,
    },
  );
});

test('real join addresses in a block get a warning', () => {
  const yaml =
    'description: x\nnodes: 2\nduration: 1m\nconfig: { memberlist.join: web.internal }\nassert: [members == 2]';
  expect(inspectScenario('s', yaml, {}).warnings).toEqual([
    expect.stringContaining('no node can join'),
  ]);
});

test.each([
  ['final_sleep: 1s', { lifecycler: 'classic', finalSleepMs: 1000 }],
  ['final_sleep: 1s, lifecycler: basic', { lifecycler: 'basic', finalSleepMs: 0 }],
])(
  'a stored scenario with the ring settings %s opens, and is told what to write',
  (ring, expected) => {
    const yaml = `{ description: x, nodes: 3, duration: 1m, assert: [deaths == 0], config: { ring: { ${ring} } } }`;
    const { scenario, warnings } = inspectScenario('s', yaml, {});
    expect(scenario.config.ring).toMatchObject(expected);
    expect(warnings).toEqual([expect.stringContaining('"lifecycler: classic"')]);
  },
);
