import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { loadConfig } from '@ml/config';
import { describeOptions, renderYaml } from '@ml/config/internal';
import { afterAll, describe, expect, test } from 'vitest';
import {
  type Loaded,
  productRequestsOf,
  readConfig,
  readFlags,
} from '../../src/cli/read-config.ts';
import { serverSection } from '../../src/config/server-config.ts';
import type { ProductRing } from '../../src/products/product.ts';

const dir = mkdtempSync(join(tmpdir(), 'ml-server-'));
afterAll(() => rmSync(dir, { recursive: true }));

const LOKI =
  'schema_config: {}\nmemberlist:\n  join_members: [a, b]\n  cluster_label: logs\n  bind_port: 1\n';
const SHARED = '-config.ignore-unknown -config.file=FILE';

function load(text: string, line = '-product.config=FILE', env = {}): Loaded {
  const path = join(dir, 'product.yaml');
  writeFileSync(path, text);
  return readConfig(readFlags(line.split(' ').map((one) => one.replace('FILE', path))), env);
}

function ringOf({ knowledge }: Loaded, name: string): ProductRing {
  return knowledge.product?.rings.find(({ facts }) => facts.name === name) ?? expect.fail(name);
}

describe("a product's file", () => {
  test('makes an observer of its ingesters that joins as the product does, at its own port', () => {
    const { config } = load(LOKI);
    expect(config.ring).toMatchObject({ mode: 'observer', observe: ['collectors/ring'] });
    expect(config.memberlist).toMatchObject({
      joinMembers: ['a', 'b'],
      label: 'logs',
      bindPort: 7946,
    });
    expect(
      load(LOKI, '-product.config=FILE -memberlist.join=c').config.memberlist.joinMembers,
    ).toEqual(['c']);
  });

  test.each([
    [SHARED, 'observer'],
    [`${SHARED} -ring.mode=member`, 'member'],
    [`${SHARED} -ring.replication-factor=1`, 'member'],
    [`${SHARED} -ring.heartbeat-timeout=2m`, 'observer'],
    ['-product.config=FILE -ring.replication-factor=1', 'observer'],
    ['-product.config=FILE -ring.key=workers', 'member'],
  ])('with %s the node is a(n) %s', (line, mode) => {
    expect(load(LOKI, line).config.ring.mode).toBe(mode);
  });

  test('keeps a member out of a ring that it has renamed', () => {
    const text = 'live_store: {}\ndistributor:\n  override_ring_key: workers\n';
    expect(() => load(text, '-product.config=FILE -ring.key=workers')).toThrow(
      'the distributor ring of Tempo',
    );
    expect(load(text).config.ring.observe).toEqual(['collectors/live-store']);
  });

  test("yields to the product's flags", () => {
    const loaded = load(
      LOKI,
      `${SHARED} -distributor.zone-awareness-enabled -distributor.replication-factor 5`,
    );
    expect(ringOf(loaded, 'ingester')).toMatchObject({
      zones: {
        value: true,
        source: 'product-config',
        origin: '-distributor.zone-awareness-enabled',
      },
      factor: { value: 5 },
    });
  });

  test("hands Loki's common block down as Loki does", () => {
    const common =
      'common:\n  replication_factor: 2\n  ring: { replication_factor: 7, heartbeat_timeout: 9m }\n';
    const loaded = load(LOKI + common);
    expect(ringOf(loaded, 'ingester')).toMatchObject({
      factor: { value: 2, origin: 'common.replication_factor' },
      timeoutMs: { value: 540_000, origin: 'common.ring.heartbeat_timeout' },
      periodMs: { value: 15_000 },
    });
    expect([ringOf(loaded, 'ruler').key, ringOf(load(LOKI), 'ruler').key]).toEqual([
      'collectors/rulers',
      'rulers/rulers',
    ]);
    expect(ringOf(loaded, 'pattern-ring').factor.value).toBe(1);
  });

  test.each([
    ['with a BOM, CRLF and nulls', `\ufeff---\n${LOKI}ingester: null\n`.replaceAll('\n', '\r\n')],
    [
      'in the output of helm template',
      `kind: Service\n---\nkind: ConfigMap\ndata:\n  runtime.yaml: '{}'\n  config.yaml: |\n${LOKI.replace(/^/gm, '    ')}`,
    ],
    ['in JSON on one line', JSON.stringify({ data: { 'config.yaml': LOKI }, kind: 'ConfigMap' })],
    ['with a separator at its end', `${LOKI}---\n`],
    ['in a Secret', `kind: Secret\ndata:\n  config.yaml: ${btoa(LOKI)}\n`],
  ])('is read %s', (_how, text) => {
    for (const line of [undefined, SHARED])
      expect(load(text, line).config.memberlist.label).toBe('logs');
  });

  test.each([
    ['blocks_storage: {}\nmultitenancy_enabled: false\nno_auth_tenant: shop', 'shop'],
    ['usage_report: {}', 'single-tenant'],
    ['usage_report: {}\nauth_enabled: true', undefined],
  ])('names the only tenant, if there is one (%#)', (text, tenant) => {
    expect(load(text).knowledge.product?.onlyTenant).toBe(tenant);
  });

  test.each([
    [
      'ingest_storage: { enabled: true }\nblocks_storage: { tsdb: { retention_period: 30h } }\nlimits: { query_ingesters_within: 1d }',
      { strategy: 'list', lookbackMs: 86_400_000 },
    ],
    [
      'ingest_storage: { enabled: true, migration: { distributor_send_to_ingesters_enabled: true } }',
      { strategy: 'quorum' },
    ],
    [
      'schema_config: {}\nquerier: { query_partition_ingesters: true }',
      { strategy: 'quorum', partitions: 'collectors/ingester-partitions-key' },
    ],
  ])('tells how far the ingesters have moved to Kafka (%#)', (text, facts) => {
    expect(ringOf(load(text), 'ingester').facts).toMatchObject(facts);
  });

  test('has its variables expanded by the rules of its product, once', () => {
    const text =
      'blocks_storage: {}\nmemberlist:\n  join_members: [§{SEED:a:1}]\n  cluster_label: §L\n'.replaceAll(
        '§',
        '$',
      );
    const { memberlist } = load(text, `${SHARED} -config.expand-env`, { L: 'x$y' }).config;
    expect(memberlist).toMatchObject({ joinMembers: ['a:1'], label: 'x$y' });
  });

  test.each([
    ['memberlist: {}', '-product.name'],
    [`${LOKI}common:\n  replication_factor: three`, 'common.replication_factor'],
    [`${LOKI}common:\n  replication_factor: $\{RF}`, '-config.expand-env'],
    [`${LOKI}common: { path_prefix: $\{DIR} }`, '-config.expand-env'],
    [`${LOKI}a: [`, 'line 6'],
    ['#'.repeat(2 ** 20 + 1), 'limit of 1 MiB'],
    ['kind: ConfigMap\ndata: {}', 'hold no configuration'],
  ])('is refused with the cause (%#)', (text, cause) => {
    expect(() => load(text)).toThrow(cause);
  });
});

test('a flag of the product that takes effect is not listed as skipped', () => {
  const loaded = load(LOKI, `${SHARED} -distributor.replication-factor=2 -querier.x=1`);
  expect(ringOf(loaded, 'ingester').factor.value).toBe(2);
  expect(loaded.skipped.flags).toEqual(['querier.x']);
});

test('a replication factor of 0 stands for the default, and is shown as that', () => {
  const { factor } = ringOf(load(`${LOKI}common: { replication_factor: 0 }`), 'ingester');
  expect(factor).toEqual({ value: 3, source: 'product-default' });
});

test('-config.ignore-unknown lists what it skips, and warns of TLS and of typos in our blocks', () => {
  const text = `${LOKI}  tls_enabeld: true
membrlist: { a: 1 }
server:
  grpc_listen_port: 9095
  http_listen_network: tcp
  http_listen_prot: 80
  http_tls_config: { cert_file: tls.pem }
`;
  const { keys, warnings } = load(text, `${SHARED} -target=all -memberlist.lable=x`).skipped;
  expect(keys).toEqual(expect.arrayContaining(['schema_config', 'server.grpc_listen_port']));
  expect(warnings.map((warning) => warning.split(' ')[0])).toEqual([
    '-memberlist.lable',
    'memberlist.tls_enabeld',
    'membrlist',
    'server.http_listen_prot',
    'server.http_tls_config',
  ]);
});

describe('input as operators type it', () => {
  test.each(['2026.10', '007', '1e3', 'True', '0x10'])(
    'the label %s is kept as written',
    (label) => {
      expect(load(LOKI.replace('logs', label)).config.memberlist.label).toBe(label);
    },
  );

  test('every list flag takes commas', () => {
    const lists = describeOptions(serverSection).filter(({ type }) => type === 'list of strings');
    const argv = lists.map(({ flag }) => `-${flag}=10.0.0.1,10.0.0.2`);
    const yaml = renderYaml(serverSection, loadConfig(serverSection, { argv }));
    expect(yaml.match(/- 10\.0\.0\.2\n/g)).toHaveLength(lists.length);
  });

  test('one anchor may be merged many times, and own keys win', () => {
    const tenants = Array.from({ length: 500 }, (_, i) => `t${i}: { <<: *a }`).join('\n');
    const text = `a: &a { cluster_label: x, join_members: y }\n${tenants}\nschema_config: {}\nmemberlist: { cluster_label: z, <<: *a }`;
    expect(load(text).config.memberlist).toMatchObject({ label: 'z', joinMembers: ['y'] });
  });

  test('aliases that multiply are refused, and so is a repeated key', () => {
    const levels = Array.from({ length: 30 }, (_, i) => `l${i + 1}: &l${i + 1} [*l${i}, *l${i}]`);
    expect(() => load(`${LOKI}l0: &l0 x\n${levels.join('\n')}`)).toThrow('aliases expand');
    expect(() => load(`${LOKI}memberlist: {}`)).toThrow(
      'line 6, column 1: Map keys must be unique',
    );
  });

  test('a password that reads as an alias is located, not printed', () => {
    const read = () => load(`${LOKI}password: *SECRET`);
    expect(read).toThrow('line 6, column 11: this alias has no complete anchor');
    expect(read).not.toThrow('SECRET');
  });

  test('a tenant header needs a URL', () => {
    const flags = readFlags(['-product.config=file.yaml', '-product.tenant=shop']);
    expect(() => productRequestsOf(flags)).toThrow('-product.tenant has no effect');
  });
});
