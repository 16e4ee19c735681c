import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { inspectScenario } from '../../src/scenario/scenario.ts';
import { mlSim } from '../ml-sim.ts';
import { CHARTS, rendered } from './charts.ts';

// charts.simulation.ts runs the scenarios.

const folder = mkdtempSync(join(tmpdir(), 'ml-sim-'));
const file = join(folder, 'rendered.yaml');
afterAll(() => rmSync(folder, { recursive: true }));

function init(text, ...flags) {
  writeFileSync(file, text);
  return mlSim(['init', '--product-config', file, ...flags]);
}

/** A chart after an edit of the object whose name ends in `name`. */
function edited(chart, name, edit) {
  const manifests = structuredClone(CHARTS[chart]);
  const one = manifests.find(({ metadata }) => metadata.name.endsWith(name));
  edit(one, one.spec?.template.spec.containers[0], manifests);
  return rendered(manifests);
}

const groupsOf = ({ out }) =>
  parse(out)
    .nodes.map(({ name, count }) => `${count} ${name}`)
    .join(', ');

describe('ml-sim init on manifests', () => {
  test.each([
    ['Pyroscope v1', '2 distributor, 2 querier, 4 ingester, 3 store-gateway, 1 tenant-settings-0'],
    ['Pyroscope 2 as a single binary', '3 node'],
    [
      'Loki',
      '2 distributor, 2 querier, 2 index-gateway, 2 ingester-zone-a, 2 ingester-zone-b, 2 ingester-zone-c',
    ],
    ['Tempo 3', '2 distributor, 2 querier, 2 live-store-zone-a, 2 live-store-zone-b'],
  ])('takes the replicas and zones of %s, and no secret', async (chart, groups) => {
    const outcome = await init(rendered(CHARTS[chart]));
    expect(groupsOf(outcome)).toBe(groups);
    expect(outcome.out).not.toContain('SECRET');
  });

  test('does not take the manifests of another program for Helm values', async () => {
    const spec = { replicas: 2, template: { spec: { containers: [{ image: 'nginx' }] } } };
    const metadata = { name: 'web' };
    const text = rendered([{ apiVersion: 'apps/v1', kind: 'Deployment', metadata, spec }]);
    expect((await init(text)).err).toContain('add --product');
    expect(groupsOf(await init(text, '--product', 'pyroscope'))).toContain('3 ingester');
  });

  test('takes each flag from the workloads that act on it, and rolls out as the rollout operator does', async () => {
    const { config, timeline } = parse((await init(rendered(CHARTS.Loki))).out);
    expect(config.ingester.lifecycler).toEqual({
      ring: { zone_awareness_enabled: true },
      unregister_on_shutdown: false,
      tokens_file_path: 'tokens',
    });
    expect(timeline[0].deploy).toMatchObject({ nodes: 'component ingester', by_zone: true });
  });

  test('keeps with a group what only its workload sets', async () => {
    const text = edited('Loki', 'zone-b', (_, container) => {
      container.env = [{ name: 'SLEEP', value: '20s' }];
      container.args.push('--ingester.final-sleep', '$(SLEEP)', '-memberlist.gossip-nodes=5');
    });
    const { nodes, config } = parse((await init(text)).out);
    expect(nodes.filter((group) => group.config)).toMatchObject([
      {
        name: 'ingester-zone-b',
        config: {
          ingester: { lifecycler: { final_sleep: '20s' } },
          memberlist: { gossip_nodes: 5 },
        },
      },
    ]);
    expect(config.memberlist).toEqual({ rejoin_interval: '60s' });
  });

  test.each([
    ['a List', (items) => stringify({ kind: 'List', items }, { aliasDuplicateObjects: false })],
    ['JSON', (items) => JSON.stringify({ kind: 'List', items }, undefined, 2)],
    ['CRLF', (items) => rendered(items).replaceAll('\n', '\r\n')],
    [
      '2 MB of dashboards',
      (items) => rendered([...items, { kind: 'ConfigMap', data: { a: 'x'.repeat(2e6) } }]),
    ],
    [
      'a Secret, mounted by subPath',
      ([, { metadata, data }, ...workloads]) =>
        rendered([
          { kind: 'Secret', metadata, data: { 'loki.yaml': btoa(data['config.yaml']) } },
          ...structuredClone(workloads).map((one) => {
            const { spec } = one.spec.template;
            spec.volumes = [{ name: 'config', secret: { secretName: metadata.name } }];
            spec.containers[0].volumeMounts = [
              { name: 'config', mountPath: '/etc/app/config.yaml', subPath: 'loki.yaml' },
            ];
            return one;
          }),
        ]),
    ],
  ])('reads the same from %s', async (_, textOf) => {
    const expected = await init(rendered(CHARTS.Loki));
    expect(await init(textOf(CHARTS.Loki))).toEqual(expected);
  });

  test('takes the least replicas of an autoscaler', async () => {
    const text = edited('Tempo 2', 'querier', ({ spec, metadata }, _, all) => {
      spec.replicas = undefined;
      all.push({
        kind: 'HorizontalPodAutoscaler',
        metadata,
        spec: { scaleTargetRef: { name: metadata.name }, minReplicas: 3 },
      });
    });
    expect(groupsOf(await init(text))).toContain('3 querier');
  });

  test('names what it leaves out', async () => {
    expect((await init(rendered(CHARTS.Mimir))).err).toMatch(
      /^warning: Not modelled.*: shutdown-delay\.\n$/,
    );
    expect((await init(rendered(CHARTS.Loki))).out).toMatch(/^# Left out.*: bloom-planner\./);
  });

  test.each([
    [
      'WRONG',
      edited('Loki', 'querier', (_, { args }) =>
        args.push('-distributor.replication-factor=WRONG'),
      ),
      /whole number/,
    ],
    [
      'WRONG',
      edited('Loki', 'querier', (_, { args }) => args.push('-memberlist.gossip-interval=WRONG')),
      /gossip.interval/,
    ],
    [
      'WRONG',
      rendered(CHARTS.Loki).replace('replication_factor: 3', 'replication_factor: WRONG'),
      /common.replication_factor/,
    ],
    [
      '*WRONG',
      rendered(CHARTS.Loki).replace('replication_factor: 3', 'replication_factor: *WRONG'),
      /alias/,
    ],
    [
      'replicas: 1e9',
      rendered(CHARTS.Loki).replace('replicas: 2', 'replicas: 1e9'),
      /from 0 to 2000/,
    ],
    ['replicas: a: b', rendered(CHARTS.Loki).replace('replicas: 2', 'replicas: a: b'), /./],
    [
      '-config.file',
      rendered(CHARTS.Loki.slice(2)),
      /lack "config.yaml" of the ConfigMap "loki-config"/,
    ],
  ])('names the line with %s', async (mark, text, message) => {
    const line = text.split('\n').findIndex((one) => one.includes(mark)) + 1;
    const { code, err } = await init(text);
    expect([code, err]).toEqual([
      2,
      expect.stringMatching(new RegExp(`^line ${line}: .*${message.source}`)),
    ]);
  });

  test('asks which of two products, and refuses --nodes', async () => {
    const both = rendered([...CHARTS.Loki, ...CHARTS['Tempo 2']]);
    expect((await init(both)).err).toMatch(/both loki and tempo: choose one with --product/);
    expect((await init(both, '--product', 'tempo')).out).toContain('product: tempo');
    expect(await init(both, '--product', 'tempo', '--nodes', '4')).toMatchObject({
      code: 2,
      err: expect.stringContaining('--nodes has no effect'),
    });
  });

  test('assumes the pods if the workloads that take the data are missing', async () => {
    const outcome = await init(rendered(CHARTS['Tempo 2'].slice(0, 4)));
    expect(groupsOf(outcome)).toContain('3 ingester');
    expect(outcome.err).toMatch(/^warning: No workload/);
  });

  test.each([
    ['an empty List', 'apiVersion: v1\nitems: []\nkind: List\n'],
    ['an empty List in JSON', '{"apiVersion":"v1","items":[],"kind":"List"}'],
    ['a Service', 'apiVersion: v1\nkind: Service\nmetadata: { name: mimir }\n'],
  ])('says that %s holds nothing of a product', async (_, text) => {
    const { code, err } = await init(text);
    expect([code, err]).toEqual([2, expect.stringMatching(/no workload .* namespace/)]);
    const named = await init(text, '--product', 'mimir');
    expect(named.err).toMatch(/^warning: .*no workload .* namespace/);
    expect(named.out).toMatch(/^# .*no workload/);
  });

  test('promises no partition of a sole pod, and says why it fails', async () => {
    const { out } = await init(
      rendered(CHARTS['Pyroscope 2 as a single binary']).replace('replicas: 3', 'replicas: 1'),
    );
    expect(parse(out).description).toBe('Pyroscope goes through a rollout and an outage.');
    expect(out).toMatch(/^# A sole pod has no redundancy/m);
  });

  test('advises no flag of ml-server for a ConfigMap alone', async () => {
    const { err } = await init(rendered(CHARTS['Pyroscope v1'].slice(0, 2)));
    expect(err).toMatch(/: add the Deployments and StatefulSets to them\n$/);
  });
});

test('config_file takes manifests, and says that it ignores their flags', () => {
  writeFileSync(file, rendered(CHARTS['Pyroscope v1']));
  const yaml =
    'description: x\nduration: 1m\nnodes: 1\nproduct: pyroscope\nconfig_file: rendered.yaml\nassert: [members == 1]';
  expect(inspectScenario(join(folder, 's.yaml'), yaml, {}).warnings).toEqual([
    expect.stringContaining('ml-sim init'),
  ]);
});

describe('ml-sim init on a single binary', () => {
  const labels = { app: 'pyroscope' };
  const service = (spec) => ({ kind: 'Service', spec: { selector: labels, ...spec } });
  const PROBED = { readinessProbe: { httpGet: { path: '/ready' } } };
  const single = (container, ...others) => {
    const containers = [{ image: 'grafana/pyroscope:1.18.0', ...container }];
    const spec = { replicas: 1, template: { metadata: { labels }, spec: { containers } } };
    return init(rendered([{ kind: 'StatefulSet', metadata: { name: 'p' }, spec }, ...others]));
  };

  test.each([
    ['a Service and a probe', PROBED, [service()], true],
    ['a probe, in a list without Services', PROBED, [], true],
    ['a TCP probe', { readinessProbe: { tcpSocket: { port: 4040 } } }, [service()], undefined],
    ['no probe', {}, [service()], undefined],
    ['a Service of other pods', PROBED, [service({ selector: { app: 'x' } })], undefined],
    [
      'a Service that lists unready pods',
      PROBED,
      [service({ publishNotReadyAddresses: true })],
      undefined,
    ],
  ])(
    'tells whether only ready pods get requests, with %s',
    async (_, container, others, expected) => {
      expect(parse((await single(container, ...others)).out).behind_service).toBe(expected);
    },
  );

  test("keeps the metastore's minimum ready time", async () => {
    const args = ['-architecture.storage=v2', '-metastore.min-ready-duration=3s'];
    const { out } = await single({ ...PROBED, image: 'grafana/pyroscope:2.0.6', args });
    expect(parse(out).config.metastore).toEqual({ min_ready_duration: '3s' });
    expect(inspectScenario('s', out, {}).warnings).toEqual([]);
    expect(out).not.toContain('Not modelled');
  });

  test('gives 1.18.0 a store-gateway only with a bucket', async () => {
    const check = async (args) =>
      inspectScenario(
        's',
        `${(await single({ args })).out}  - instances in store-gateway == 1\n`,
        {},
      );
    expect((await check(['-storage.backend=s3'])).warnings).toEqual([]);
    await expect(check([])).rejects.toThrow('no node registers in a ring "store-gateway"');
    expect(inspectScenario('s', (await single({})).out, {}).warnings).toEqual([]);
  });

  const [map, secret] = [{ configMapRef: { name: 'v' } }, { secretRef: { name: 'v' } }];
  test.each([
    [{ envFrom: [map] }, 2],
    [{ envFrom: [map, secret] }, 3],
    [{ envFrom: [{ ...map, prefix: 'R' }] }, 4],
    [{ envFrom: [map], env: [{ name: 'RF', value: '5' }] }, 5],
    [{ env: [{ name: 'RF', valueFrom: { configMapKeyRef: { name: 'v', key: 'F' } } }] }, 4],
  ])('reads the variables of %j', async (variables, factor) => {
    const { out } = await single(
      { args: ['-distributor.replication-factor=$(RF)'], ...variables },
      { kind: 'ConfigMap', metadata: { name: 'v' }, data: { RF: '2', F: '4' } },
      { kind: 'Secret', metadata: { name: 'v' }, data: { RF: btoa('3'), KEY: btoa('SECRET') } },
    );
    expect(out).toContain(`replication_factor: ${factor}`);
    expect(out).not.toContain('SECRET');
  });

  test.each([
    [{ envFrom: [secret] }, /envFrom.*Secret v.*add --expand-env/s],
    [
      { env: [{ name: 'RF', valueFrom: { secretKeyRef: { name: 'v', key: 'F' } } }] },
      /add --expand-env/,
    ],
  ])(
    'gives advice that works if a flag needs the missing source of %j',
    async (variables, advice) => {
      const { err } = await single({
        args: ['-distributor.replication-factor=$(RF)'],
        ...variables,
      });
      expect(err).toMatch(advice);
      const argv = ['init', '--product-config', file, '--expand-env'];
      const { out } = await mlSim(argv, undefined, undefined, { RF: '3' });
      expect(out).toContain('replication_factor: 3');
    },
  );

  test('names the sources of envFrom that it lacks', async () => {
    expect((await single({ envFrom: [map, secret] })).err).toMatch(
      /envFrom.*ConfigMap v, Secret v/,
    );
  });
});
