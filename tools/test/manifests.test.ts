import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { readCommand } from '../../apps/server/src/cli/command.ts';
import { unknownHostReason } from '../../apps/server/src/http/origin.ts';
import { PRODUCTS } from '../../apps/server/src/products/product.ts';

const deploy = new URL('../../deploy/', import.meta.url);
const read = (path: string) => readFileSync(new URL(path, deploy), 'utf8');

interface Container {
  readonly args: readonly string[];
  readonly env: readonly { readonly name: string }[];
  readonly ports: readonly { readonly name: string; readonly containerPort: number }[];
}

interface Manifest {
  readonly kind: string;
  readonly spec: {
    readonly serviceName: string;
    readonly template: { readonly spec: { readonly containers: readonly [Container] } };
  };
}

function manifests(path: string): readonly Manifest[] {
  return parseAllDocuments(read(path)).map((document) => {
    expect(document.errors).toEqual([]);
    return document.toJS();
  });
}

test('the flags of the StatefulSet are valid, and its ports are those of the server', () => {
  const set = manifests('kubernetes/ml-server.yaml').find(({ kind }) => kind === 'StatefulSet');
  const [container] = set?.spec.template.spec.containers ?? [];
  const { args = [], env = [], ports = [] } = container ?? {};
  const variables = args.flatMap((arg) =>
    [...arg.matchAll(/\$\((\w+)\)/g)].map(([, name]) => name),
  );
  expect(env.map(({ name }) => name)).toEqual(['ML_SERVER_TOKEN_FILE', ...new Set(variables)]);
  const command = readCommand(
    args.map((arg) => arg.replace(/\$\(\w+\)/g, '10.0.0.1')),
    {},
  );
  if (command.type !== 'run') throw new TypeError(`the flags ask for ${command.type}`);
  const { server, memberlist } = command.config;
  expect(ports.map(({ containerPort }) => containerPort)).toEqual([
    server.httpListenPort,
    memberlist.bindPort,
  ]);
});

test.for([
  ['pyroscope', 'pyroscopedb'],
  ['mimir', 'blocks_storage'],
  ['loki', 'schema_config'],
  ['tempo', 'live_store'],
])(
  'with the URLs of the guide for %s, the observer joins without entering a ring',
  ([product, block]) => {
    const deployment = manifests('kubernetes/observer.yaml').find(
      ({ kind }) => kind === 'Deployment',
    );
    const { args = [] } = deployment?.spec.template.spec.containers[0] ?? {};
    const guide = read('../docs/guides/observe.md');
    const urls = guide.match(new RegExp(`http://${product}[^\`]+`, 'g')) ?? [''];
    const running = `${block}: {}\nmemberlist: { cluster_label: shop, join_members: [dns+gossip:7946] }`;
    for (const url of urls) {
      const argv = args.map((arg) =>
        arg.replace('$(PRODUCT_CONFIG)', url).replace('$(POD_IP)', '10.0.0.1'),
      );
      const requests = url.split(',').map((one) => ({ url: one }));
      const routes = ['/', PRODUCTS[product as keyof typeof PRODUCTS].configRoute];
      for (const request of requests) expect(routes).toContain(new URL(request.url).pathname);
      expect(readCommand(argv, {})).toEqual({ type: 'fetch', requests });
      const answers = requests.map(() => running);
      expect(readCommand(argv, {}, answers)).toMatchObject({
        config: {
          ring: { mode: 'observer' },
          memberlist: { label: 'shop', joinMembers: ['dns+gossip:7946'] },
        },
      });
    }
  },
);

test.for(['kubernetes/ml-server.yaml', 'kubernetes/observer.yaml'])(
  'a Service in %s declares the gossip port as TCP, so that a mesh detects no protocol',
  (path) => {
    const ports = manifests(path).flatMap(({ kind, spec }) =>
      kind === 'Service' ? spec.ports : [],
    );
    expect(ports.filter(({ port }) => port === 7946)).toContainEqual(
      expect.objectContaining({ appProtocol: 'tcp' }),
    );
  },
);

test('the StatefulSet accepts changes under the names of its Services', () => {
  const names = [
    'ml-server',
    'ml-server.shop.svc',
    'ml-server-0.ml-server-gossip.shop.svc.cluster.local',
  ];
  const allowed = [
    ...read('kubernetes/ml-server.yaml').matchAll(/-server\.allowed-hosts=(.*)/g),
  ].map(([, host = '']) => host.replace('$(NAMESPACE)', 'shop'));
  for (const name of names) expect(unknownHostReason(`${name}:4040`, allowed)).toBeUndefined();
});

test('the image follows the newest release of one major version of Node', () => {
  expect(read('Dockerfile').match(/(?<=^FROM )(?!base )\S+/gm)).toEqual([
    expect.stringMatching(/^node:\d+-/),
  ]);
});

test.for(['kubernetes/ml-server.yaml', 'kubernetes/observer.yaml', 'sim-swarm-job.yaml'])(
  'every image in %s has an exact version',
  (path) => {
    const images = read(path).match(/(?<=image: )\S+/g);
    expect(images).toEqual([expect.stringMatching(/:\d+\.\d+\.\d+/)]);
  },
);

test('the systemd unit runs a valid command, and its example of a configuration is valid', () => {
  const [, command = ''] =
    /^ExecStart=\/usr\/bin\/env ml-server (.*)$/m.exec(read('systemd/ml-server.service')) ?? [];
  const example = fileURLToPath(new URL('systemd/config.yaml', deploy));
  const args = command.split(' ').map((arg) => arg.replace('/etc/ml-server/config.yaml', example));
  expect(readCommand(args, {})).toMatchObject({
    type: 'run',
    config: { memberlist: { label: 'shop' } },
  });
});
