import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { stdout } from 'node:process';
import { resolveConfig } from '@ml/config/internal';
import { StaticResolver } from '@ml/dns-discovery/testing';
import type { Logger } from '@ml/runtime';
import { Closer } from '@ml/runtime/internal';
import { nodeRuntime } from '@ml/runtime/node';
import { formatAddress } from '@ml/transport/internal';
import { type ServerConfig, serverSection } from '../config/server-config.ts';
import { freePortFrom } from '../http/listen.ts';
import { nodeLogger } from '../member/logger.ts';
import type { ServerOptions } from '../server.ts';
import type { DevConfig } from './command.ts';
import { DevNode, playgroundOf } from './dev-node.ts';
import { stopSignal } from './signals.ts';

/** The domain of the built-in DNS zone. Its name `members` lists all nodes. */
const DOMAIN = 'dev.internal';
const SERVICE = `members.${DOMAIN}`;
const LABEL = 'ml-dev';
const LOOPBACK = '127.0.0.1';

/** How many ports are tried after the wanted one. */
const PORT_TRIES = 100;

/** A crash is known after five seconds: one should see what happens. With Grafana's settings it takes half a minute. */
const GOSSIP: ServerOptions['gossip'] = {
  probeIntervalMs: 1000,
  probeTimeoutMs: 500,
  suspicionMult: 3,
  suspicionMaxTimeoutMult: 1,
};

/** Replicas of each key in a cluster that starts with so many nodes. */
const replicasOf = (nodes: number): number => (nodes < 3 ? 1 : 3);

/**
 * Runs a local cluster until SIGINT or SIGTERM. Resolves to the exit code. Its nodes are real ones in this process, each
 * with its own gossip port and pages on loopback. They find each other through a built-in DNS zone.
 */
export async function runDev(dev: DevConfig): Promise<number> {
  const log = nodeLogger({ level: 'warn', format: 'logfmt' });
  using stop = stopSignal(log, {});
  await using closer = new Closer('the local cluster');
  const nodes = await openNodes(dev, closer, log);
  try {
    await Promise.all(nodes.map((node) => node.start({ signal: stop.signal })));
    const nextPort = dev.httpPort === 0 ? 0 : (nodes.at(-1)?.httpPort ?? 0) + 1;
    const addedPort = await freePortFrom(LOOPBACK, nextPort, PORT_TRIES);
    stdout.write(overview(nodes, addedPort));
    await aborted(stop.signal);
  } catch (error) {
    if (!stop.signal.aborted) throw error;
  }
  // One after the other, so that the remaining nodes see each leave.
  for (const node of nodes) await node.leave();
  return 0;
}

/** Opens all nodes without starting them: the DNS zone must list every node before the first one looks for the others. */
async function openNodes(dev: DevConfig, closer: Closer, log: Logger): Promise<readonly DevNode[]> {
  const resolver = new StaticResolver({ random: nodeRuntime().random.fork('dns') });
  const nodes: DevNode[] = [];
  const playground = playgroundOf(nodes);
  let port = dev.httpPort;
  for (let index = 1; index <= dev.nodes; index++) {
    const name = `dev-${index}`;
    const config = devNodeConfig(name, { nodes: dev.nodes, httpPort: port });
    const options = { log: log.child({ node: name }), resolver, playground, gossip: GOSSIP };
    const node = closer.use(await DevNode.open(config, { ...options, morePorts: PORT_TRIES }));
    nodes.push(node);
    if (port > 0) port = node.httpPort + 1;
  }
  const records = nodes.map(({ name, address }) => ({
    target: `${name}.${DOMAIN}`,
    port: address.port,
  }));
  for (const { target } of records) resolver.setAddresses(target, [LOOPBACK]);
  resolver.setSrv(SERVICE, records);
  return nodes;
}

function devNodeConfig(
  name: string,
  { nodes, httpPort }: Pick<DevConfig, 'nodes' | 'httpPort'>,
): ServerConfig {
  return resolveConfig(serverSection, {
    server: { httpListenAddress: LOOPBACK, httpListenPort: httpPort },
    memberlist: {
      nodeName: name,
      randomizeNodeName: false,
      label: LABEL,
      joinMembers: [`dnssrv+${SERVICE}`],
      messageHistoryBufferBytes: 1_000_000,
      bindAddresses: [LOOPBACK],
      bindPort: 0,
    },
    ring: {
      instanceId: name,
      heartbeatPeriodMs: 2000,
      // With three replicas one node can be killed and every key still works.
      replicationFactor: replicasOf(nodes),
    },
  });
}

/** What is printed when the cluster runs: the page to open, a line for each node, and a command that adds a node. */
function overview(nodes: readonly DevNode[], addedPort: number): string {
  const width = Math.max(...nodes.map(({ name }) => name.length));
  const lines = nodes.map(({ name, url, address }) => {
    return `  ${name.padEnd(width)}  pages ${url}/  gossip ${formatAddress(address)}`;
  });
  return [
    `${nodes[0]?.url}/ui/`,
    '',
    `${nodes.length} nodes run in this process, cluster label ${LABEL}:`,
    ...lines,
    '',
    'Set a value on one node, and see it on another:',
    `  curl -X PUT ${nodes[0]?.url}/api/v1/kv/greeting -d '"hello"'`,
    `  ${nodes.at(-1)?.url}/ui/values`,
    '',
    'Add a node from another terminal:',
    `  ${addCommand(nodes, addedPort)}`,
    '',
    'Ctrl-C ends the cluster.',
    '',
  ].join('\n');
}

function addCommand(nodes: readonly DevNode[], httpPort: number): string {
  const [first] = nodes;
  const name = `dev-${nodes.length + 1}`;
  const program = relative(process.cwd(), process.argv[1] ?? 'ml-server');
  return [
    `node ${program}`,
    `-memberlist.join=${first === undefined ? '' : formatAddress(first.address)}`,
    `-memberlist.cluster-label=${LABEL}`,
    `-memberlist.nodename=${name}`,
    `-ring.instance-id=${name}`,
    `-ring.replication-factor=${replicasOf(nodes.length)}`,
    `-values.file-path=${join(tmpdir(), `ml-${name}-${process.pid}.values`)}`,
    `-memberlist.bind-addr=${LOOPBACK}`,
    '-memberlist.bind-port=0',
    `-server.http-listen-address=${LOOPBACK}`,
    `-server.http-listen-port=${httpPort}`,
  ].join(' ');
}

function aborted(signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    if (signal.aborted) resolve();
    else signal.addEventListener('abort', () => resolve(), { once: true });
  });
}
