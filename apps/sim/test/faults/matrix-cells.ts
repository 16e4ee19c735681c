// An example of each verb, and another value for each of its options. matrix.ts turns them into pairs of runs.

type Entry = Readonly<Record<string, unknown>>;

export interface Example {
  /** What a scenario writes after the verb. */
  readonly base: unknown;
  /** Whole values to try besides `base`. */
  readonly others?: readonly unknown[];
  /** For each option, the values to lay over `base`. */
  readonly options?: Readonly<Record<string, readonly unknown[]>>;
  /** Entries that give the verb something to act on. The verb's own entry is at 8s. */
  readonly around?: readonly Entry[];
  /** For an option that shows only then: more keys of the entry, and other entries around it. */
  readonly needs?: Readonly<Record<string, { keys: Entry; around: readonly Entry[] }>>;
}

export const SETTINGS = { memberlist: { gossip_nodes: 1 } };

const nodes = ['node-2'];
const KILLED = [{ at: '4s', kill: ['node-1', 'node-2'] }];
/** Servers ask DNS only when they start. */
const STARTS = ['9s', '19s'].map((at) => ({ at, restart: 'node-2', for: '2s' }));
const LINK = { base: { from: 'node-0', to: 'node-1' }, options: { from: nodes, to: nodes } };
const DNS_FAULTS = ['partial', 'hang', 'empty', 'stale', 'selfOnly', 'wrongPort'];
const RELEASE = { program: ['next.mjs'], env: [{ VERSION: 2 }], grace: ['1s'] };
const ROLLOUT = {
  nodes,
  pause: ['2s'],
  graceful: [false],
  wait_ready: [true],
  by_zone: [true],
  down_for: ['2s'],
  config: [SETTINGS],
};

export const EXAMPLES: Readonly<Record<string, Example>> = {
  kill: { base: 'node-1' },
  stop: { base: 'node-1' },
  start: { base: 'node-1', around: KILLED },
  restart: {
    base: { nodes: 'node-1' },
    others: nodes,
    options: { nodes, address: ['new'], disk: ['lost'] },
    // A node has a tokens file only after the cold start. While the ring has its entry, it takes its tokens from there.
    needs: { disk: { keys: { at: '18s', for: '6s' }, around: [{ at: '19s', forget: 'node-1' }] } },
  },
  crash_loop: {
    base: { nodes: 'node-1', crashes: 2, up_for: '1s' },
    others: nodes,
    options: { nodes, crashes: [1], up_for: ['2s'] },
  },
  pause: { base: 'node-1' },
  resume: { base: 'node-1', around: [{ at: '4s', pause: 'node-1' }] },
  fail_health_check: { base: 'node-1' },
  slow_cpu: { base: { nodes: 'node-1', turn: '200ms' }, options: { nodes, turn: ['50ms'] } },
  overload: { base: { nodes: 'node-1' }, others: nodes, options: { nodes, turn: ['2s'] } },
  clock_skew: { base: { nodes: 'node-1', by: '90s' }, options: { nodes, by: ['-90s'] } },
  partition: { base: ['node-1', 'rest'], others: [['node-0', 'node-1']] },
  block: LINK,
  break_link: LINK,
  block_inbound: { base: 'node-1' },
  silence_connections: {
    base: { nodes: 'node-1' },
    others: nodes,
    options: { nodes, direction: ['send', 'receive'] },
  },
  link: {
    base: { latency: '30ms', reorder: '50%' },
    others: [{ corrupt: '50%' }],
    options: {
      nodes,
      zones: [['a', 'b']],
      latency: ['300ms'],
      loss: ['50%'],
      duplicate: ['50%'],
      reorder: ['10%'],
      reorder_by: ['2s'],
      corrupt: ['50%'],
      bandwidth: ['1kB'],
    },
  },
  dns: {
    base: { fault: 'outage' },
    options: { nodes: ['node-1'], fault: DNS_FAULTS },
    around: STARTS,
  },
  break_dns: { base: 'down', others: DNS_FAULTS, around: STARTS },
  break_fake: {
    base: { name: './db.mjs', fault: 'slow' },
    options: { name: ['./cache.mjs'], fault: ['down', 'partition'], nodes, delay: ['5s'] },
  },
  deploy: {
    base: { pause: '1s' },
    options: { ...ROLLOUT, ...RELEASE, in_place: [true], surge: [0, 2] },
  },
  rolling_update: { base: { pause: '1s' }, options: { ...ROLLOUT, address: ['same'] } },
  blue_green: { base: { overlap: '1s' }, options: { ...RELEASE, overlap: ['3s'] } },
  config: {
    base: { nodes: 'node-1', set: { memberlist: { gossip_interval: '100ms' } } },
    options: { nodes, set: [SETTINGS] },
  },
  scale: {
    base: { add: 1 },
    others: [{ remove: 1 }, { add: 1, component: 'ingester' }],
    options: { add: [2], remove: [1], zone: ['c'], cluster: ['other'], component: ['querier'] },
  },
  replace_machine: { base: { nodes: 'node-1' }, others: nodes, options: { nodes, after: ['1s'] } },
  ip_reuse: {
    base: { of: 'node-1', name: 'stranger' },
    options: { of: nodes, name: ['other'], cluster: ['other'], config: [SETTINGS] },
  },
  forget: {
    base: { instances: 'node-1' },
    others: nodes,
    options: { instances: nodes, by: ['node-3'] },
    around: KILLED,
  },
};

/** The cells that change nothing and say nothing, as `world: cell`, with the reason why that is right. */
export const SILENT: readonly (readonly [cell: RegExp, reason: string])[] = [
  [/^(members|servers|product): restart disk/, 'the nodes have no tokens file'],
  [/^members: clock_skew(?! every| stale)/, 'membership gossip reads no wall clock'],
  [/^members: \w+ wait_ready/, 'without a ring, a node is ready when it has started'],
  [/^(?!program)\w+: deploy surge: 0/, 'servers never surge'],
  [/^program: silence_connections every/, 'the same connections are still open, and silent'],
];
