import { recordingLogger } from '@ml/runtime';
import { VirtualRuntime } from '@ml/runtime/virtual';
import { expect, test } from 'vitest';
import { productRequestsOf, readConfig, readFlags } from '../../src/cli/read-config.ts';
import { ConfigFileError, type Fetched } from '../../src/config/config-source.ts';
import { componentsOfPod } from '../../src/products/components.ts';
import { readLateConfigs } from '../../src/watch/late-configs.ts';
import { runningConfig } from '../support/helm.ts';

const read = (...answers: Fetched[]) =>
  readConfig(readFlags(answers.map((_, at) => `-product.config=http://c${at}`)), {}, ...answers);
const ringOf = (name: string, ...answers: Fetched[]) =>
  read(...answers).knowledge.product?.rings.find(({ facts }) => facts.name === name);

test.each([
  ['distributor', 1, 'assumed'],
  ['distributor querier', 3, 'product-config'],
  ['querier distributor', 3, 'product-config'],
  ['store-gateway compactor', 3, 'product-config'],
  ['all', 1, 'product-config'],
])("from %s, the store-gateways' factor is %i (%s)", (targets, value, source) => {
  const configs = targets.split(' ').map((target) => runningConfig(target));
  expect(ringOf('store-gateway', ...configs)?.factor).toMatchObject({ value, source });
});

test('a setting on which the users of a ring disagree is assumed', () => {
  const ring = ringOf('ingester', runningConfig('distributor'), runningConfig('querier', 1));
  expect(ring?.factor).toMatchObject({
    source: 'assumed',
    origin: expect.stringContaining('distributor 3, querier 1'),
  });
});

test("Mimir's queriers decide which store-gateways count", () => {
  const mimir = (target: string, ring: string) =>
    `target: ${target}\nblocks_storage: {}\nstore_gateway: { sharding_ring: { ${ring} } }`;
  const distributor = mimir('distributor', 'kvstore: { prefix: multi-zone/ }');
  expect(ringOf('store-gateway', distributor, mimir('querier', 'excluded_zones: a'))).toMatchObject(
    {
      key: 'collectors/store-gateway',
      excludedZones: { value: ['a'] },
    },
  );
});

test("Pyroscope's v1 storage needs queriers, whatever the query backend's setting is", () => {
  const { product } = read(
    'architecture_storage: v1\nlimits: { enable_query_backend: true }',
  ).knowledge;
  expect(product?.unchecked.queries).toContain('queriers');
});

test('a source that is down or of another product is a warning, unless none is left', () => {
  const down = new ConfigFileError('product.config', 'http://c0', { cause: new Error('refused') });
  expect(read(down, 'schema_config: {}', runningConfig('querier')).skipped).toMatchObject({
    unread: [expect.stringContaining('"http://c0": refused')],
    warnings: [expect.stringContaining('"http://c1" is skipped')],
  });
  expect(() => read(down, down)).toThrow('refused');
});

test('commas separate URLs, but not a password', () => {
  const flags = readFlags(['-product.config=http://me:a,b@x, https://y']);
  expect(productRequestsOf(flags).map(({ url }) => url)).toEqual(['http://me:a,b@x', 'https://y']);
});

test.each([
  ['mimir-querier-6d5f7c9b8-x2k4q-1f0c9a2b', ['querier']],
  ['mimir-ruler-querier-6d5f7c9b8-x2k4q', ['ruler-querier']],
  ['querier-test-ingester-zone-a-0', ['ingester']],
  ['loki-read-0', ['querier', 'query-frontend']],
  ['ready-0', []],
])('the pod %s runs %j', (name, components) => {
  expect(componentsOfPod(name)).toEqual(components);
});

test.each([
  [new Error('getaddrinfo ENOTFOUND c0'), 'getaddrinfo ENOTFOUND c0'],
  [
    new AggregateError([new Error('refused by ::1'), new Error('refused by 127.0.0.1')], ''),
    'refused by ::1, refused by 127.0.0.1',
  ],
])('the warning about an unread URL gives the cause behind "fetch failed": %#', (reason, text) => {
  const cause = new TypeError('fetch failed', { cause: reason });
  const down = new ConfigFileError('product.config', 'http://c0', { cause });
  expect(read(down, runningConfig('querier')).skipped.unread).toEqual([
    `cannot read -product.config "http://c0": fetch failed: ${text}. A running node keeps asking`,
  ]);
});

test('a URL whose failures alternate logs each cause once', async () => {
  const log = recordingLogger();
  const runtime = new VirtualRuntime({ seed: 1, log });
  const causes = ['closed', 'reset'].map((cause) => new Error(cause));
  let asked = 0;
  const fetch = () => Promise.reject(causes[++asked % 2]);
  void readLateConfigs(
    { requests: [{ url: 'http://c0' }], fetched: [causes[0]], fetch },
    { watch: { kv: { runtime } } },
  );
  await runtime.runFor(65_000);
  expect(asked).toBe(6);
  expect(log.lines.map(({ fields }) => fields.err.message)).toEqual(['reset']);
});
