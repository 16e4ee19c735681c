import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describeOptions, renderYaml } from '@ml/config/internal';
import { afterAll, describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { readCommand } from '../../src/cli/command.ts';
import { unsetMeaning } from '../../src/cli/unset-options.ts';
import { serverSection } from '../../src/config/server-config.ts';

const dir = mkdtempSync(join(tmpdir(), 'ml-server-'));
afterAll(() => rmSync(dir, { recursive: true }));

let files = 0;
function fileOf(text: string): string {
  const path = join(dir, `${files++}.yaml`);
  writeFileSync(path, text);
  return path;
}

const GOSSIP = 'memberlist: { join_members: [a, b], cluster_label: shop, stream_timeout: 9s }';
const RING =
  'ring: { kvstore: { prefix: own/ }, replication_factor: 3, heartbeat_timeout: 2m, excluded_zones: x }';
const UNJOINED = `target: all\npyroscopedb: {}\ningester: { lifecycler: { ${RING} } }`;
const PYROSCOPE = `${UNJOINED}\n${GOSSIP}`;
const OF_URL = '-product.config=http://distributor:4040';
const OF_FILE = `-product.config=${fileOf(PYROSCOPE)}`;
const ENV = { ML_CLUSTER_SECRET: 'a secret of enough length', ZONE: 'zone-a', UNSET: '' };
// biome-ignore lint/suspicious/noTemplateCurlyInString: a variable of the file
const WITH_VARIABLE = fileOf('ring:\n  mode: observer\n  excluded_zones: ${ZONE}');

const read = (line: string, answer = PYROSCOPE) =>
  readCommand(line.split(' ').filter(Boolean), ENV, line.includes('=http://d') ? [answer] : []);
const printed = (line: string, answer?: string) => read(`${line} -print.config`, answer).yaml;

/** All that decides how a node runs and judges. */
function setUpOf({ config, knowledge: { explicit, product, ...knowledge }, skipped }) {
  const isObserver = config.ring.mode === 'observer';
  const overrides = isObserver && [...explicit].filter((flag) => flag !== 'ring.mode');
  const rings = product?.rings.map(({ facts: _facts, ...ring }) => ring);
  return { config, knowledge, overrides, rings, warnings: skipped.warnings };
}

test.each([
  ['an observer without a product', '', '-ring.mode=observer'],
  ['one with settings', '', '-ring.mode=observer -ring.observe=a/b -ring.replication-factor=1'],
  ['one with variables', '', `-config.expand-env -config.file=${WITH_VARIABLE}`],
  ['one with a secret', '', '-ring.mode=observer -secret.file=/run/secret'],
  ['one of a file', OF_FILE, ''],
  ['one of a URL', OF_URL, ''],
  ['one of a name', '-product.name=mimir', '-memberlist.join=a'],
  ['one that joins the host of its URL', OF_URL, '', UNJOINED],
  ['one that writes out defaults', OF_URL, '-ring.replication-factor=1 -memberlist.bind-port=7946'],
  [
    'one that empties settings',
    OF_URL,
    '-ring.excluded-zones= -memberlist.join= -memberlist.cluster-label=',
  ],
  ['one that names a ring', OF_URL, '-ring.mode=observer -ring.key=distributor'],
  ["one with the product's flags", OF_FILE, '-ring.prefix=other/ -ring.heartbeat-timeout=3m'],
  ['one of Loki', OF_URL, '-memberlist.join=a', 'schema_config: {}'],
  ['a member', '', ''],
  ['a member with files', '', '-values.file-path=/var/values -secret.file=/run/secret'],
  ['a sidecar', '', '-health-check.url=tcp://127.0.0.1:1 -ring.instance-port=1'],
  ['a member beside a product', OF_URL, '-ring.key=own'],
])('the printed configuration starts the same node: %s', (_name, product, flags, answer) => {
  const yaml = printed(`${product} ${flags}`, answer);
  const again = `${product} -config.file=${fileOf(yaml)}`;
  expect(setUpOf(read(again, answer))).toEqual(setUpOf(read(`${product} ${flags}`, answer)));
  expect(printed(again, answer)).toBe(yaml);
});

test.each([
  ['ring: { mode: observer, prefix: app/, key: workers }', PYROSCOPE],
  ['ring: { mode: observer, heartbeat_timeout: 3m }', PYROSCOPE],
  [
    'ring: { mode: observer }\nmemberlist: { join_members: [a] }',
    `schema_config: {}\ningester: { lifecycler: { ${RING} } }`,
  ],
])("a file that was not printed leaves the product's rings as they are: %j", (yaml, answer) => {
  expect(setUpOf(read(`${OF_URL} -config.file=${fileOf(yaml)}`, answer)).rings).toEqual(
    setUpOf(read(OF_URL, answer)).rings,
  );
});

test('an observer prints what was set or inherited, and a member every key but two empty ones', () => {
  const { ring, memberlist } = parse(printed(`${OF_URL} -ring.heartbeat-timeout=1m`));
  expect(ring).toEqual({ mode: 'observer', heartbeat_timeout: '1m0s' });
  expect(memberlist).toMatchObject({ cluster_label: 'shop', gossip_interval: '200ms' });
  const all = parse(renderYaml(serverSection, read('').config));
  expect(parse(printed(''))).toEqual({
    ...all,
    secret: { ...all.secret, file: undefined },
    cluster: { ...all.cluster, tls_allowed_names: undefined },
  });
});

test("an observer starts from the text of /config, which has an empty path for a member's values", () => {
  const yaml = renderYaml(serverSection, read('-ring.mode=observer').config);
  expect(read(`-config.file=${fileOf(yaml)}`).config).toEqual(read('-ring.mode=observer').config);
});

test('an empty secret file asks for a secret, also in a file that was printed', () => {
  // biome-ignore lint/suspicious/noTemplateCurlyInString: a variable of the file
  const edited = printed('-secret.file=/path').replace('/path', '"${UNSET}"');
  for (const flags of [
    `-config.file=${fileOf('secret: { file: "" }')}`,
    `-config.file=${fileOf(printed(''))} -secret.file=`,
    `-config.file=${fileOf(edited)} -config.expand-env`,
    `-config.file=${fileOf(printed('-secret.file='))}`,
  ])
    expect(read(flags).knowledge.asksForSecret, flags).toBe(true);
  expect(read(`-config.file=${fileOf(printed(''))}`).knowledge.asksForSecret).toBe(false);
});

describe('a file that 0.10.0 printed', () => {
  const old = (joinWait = 'auto', secretFile = '""') =>
    fileOf(`memberlist:
  tls_enabled: true
values:
  file_path: ""
  join_wait: ${joinWait}
secret:
  file: ${secretFile}
cluster:
  tls_require_client_cert: false
  tls_allowed_names: []
`);

  test('opens, and is no consent to clients without certificates', () => {
    const { config, knowledge, skipped } = read(`-config.file=${old()}`);
    expect(config.cluster).toEqual(read('').config.cluster);
    expect(knowledge.asksForSecret).toBe(false);
    expect(skipped.warnings).toEqual([expect.stringContaining('false counts as auto')]);
  });

  test('gives way to a flag that admits them', () => {
    const { config } = read(`-config.file=${old()} -cluster.tls-require-client-cert=false`);
    expect(config.cluster.tlsRequireClientCert).toBe(false);
  });

  test('gets a warning for a join wait that somebody chose', () => {
    expect(read(`-config.file=${old('30s')}`).skipped.warnings).toContainEqual(
      expect.stringContaining('values.join_wait is ignored'),
    );
  });

  test('asks for a secret if an unset variable was put in', () => {
    // biome-ignore lint/suspicious/noTemplateCurlyInString: a variable of the file
    const file = old('auto', '"${UNSET}"');
    expect(read(`-config.file=${file} -config.expand-env`).knowledge.asksForSecret).toBe(true);
  });
});

describe('the default "not set"', () => {
  const TLS =
    'tls_enabled: true, tls_cert_path: a, tls_key_path: b, tls_ca_path: c, tls_server_name: d, tls_insecure_skip_verify: true, tls_cipher_suites: TLS_RSA_WITH_AES_128_GCM_SHA256, tls_min_version: VersionTLS13';
  const answer = PYROSCOPE.replace(
    '9s',
    `9s, left_ingesters_timeout: 9m, cluster_label_verification_disabled: true, ${TLS}`,
  );
  const defaults = parse(renderYaml(serverSection, read('').config));
  const { overrides: _none, ...before } = setUpOf(read(OF_URL, answer));

  test.each(describeOptions(serverSection).filter(({ yamlPath }) => yamlPath))(
    'is shown for -$flag exactly if writing its default changes an observer',
    (option) => {
      const value = option.yamlPath.split('.').reduce((at, key) => at[key], defaults);
      // These need -health-check.url or get a warning, and so change nothing silently.
      if (/^(health-check|secret)\./.test(option.flag)) return;
      const changes = () => {
        // Like other flags of a member, they end the observer. They also need the classic lifecycler.
        const classic = /Classic lifecycler only/.test(option.help)
          ? '-ring.lifecycler=classic'
          : '';
        const { overrides, ...after } = setUpOf(
          read(`${OF_URL} -${option.flag}=${value} ${classic}`, answer),
        );
        const isJudged = /factor|zone/.test(String(overrides));
        return isJudged || JSON.stringify(after) !== JSON.stringify(before);
      };
      expect(unsetMeaning(option) !== undefined).toBe(changes());
    },
  );

  test('is explained in the help', () => {
    expect(read('-help-all').text).toContain('more evenly. (default not set: 128)');
  });
});
