/** What happens to four members, which run as real dskit processes, as simulated Pyroscope and as simulated ml-servers. */
export interface Situation {
  readonly name: string;
  readonly component?: 'store-gateway';
  /** In Pyroscope's keys. */
  readonly config: Readonly<Record<string, unknown>>;
  /** The same in the flags that the Go peer and ml-server share. */
  readonly flags: Readonly<Record<string, string | number | boolean>>;
  readonly duration: string;
  readonly timeline: readonly object[];
  /** Assertions, and whether each holds. Of those with `within`, the times are compared too. */
  readonly verdicts: Readonly<Record<string, boolean>>;
  /** Whether ml-server gets another verdict. */
  readonly differs?: true;
}

export const NODES = 4;

const HALVES = [['node-0', 'node-1'], 'rest'];
const ONE_REPLICA = { config: {}, flags: {} };
const THREE_REPLICAS = {
  config: { 'ingester.lifecycler.ring.replication_factor': 3 },
  flags: { 'ring.replication-factor': 3 },
};

export const SITUATIONS: readonly Situation[] = [
  {
    name: 'a short partition',
    ...THREE_REPLICAS,
    duration: '2m',
    timeline: [{ at: '30s', partition: HALVES, for: '15s' }],
    verdicts: {
      'ready nodes == 4 within 45s after 0s': true,
      'writes succeed at 38s': false,
      'writes succeed after 52s': true,
      'unhealthy instances == 0 after 20s': true,
      'members == 4 at end': true,
    },
  },
  {
    name: 'a long partition',
    ...THREE_REPLICAS,
    duration: '6m',
    timeline: [{ at: '30s', partition: HALVES, for: '4m' }],
    verdicts: {
      'members <= 2 within 4m after 30s': true,
      'members == 4 within 90s after 270s': false,
      'writes succeed at end': false,
      'queries succeed at end': false,
    },
    differs: true,
  },
  {
    name: 'a long partition with rejoin_interval',
    config: { ...THREE_REPLICAS.config, 'memberlist.rejoin_interval': '1m' },
    flags: { ...THREE_REPLICAS.flags, 'memberlist.rejoin-interval': '1m' },
    duration: '6m',
    timeline: [{ at: '30s', partition: HALVES, for: '4m' }],
    verdicts: {
      'members == 4 within 90s after 270s': true,
      'writes succeed within 90s after 270s': true,
      'queries succeed at end': true,
    },
  },
  {
    name: 'a crash',
    ...THREE_REPLICAS,
    duration: '3m',
    timeline: [{ at: '30s', kill: 'node-3' }],
    verdicts: {
      'members == 3 within 150s after 30s': true,
      'unhealthy instances == 1 within 90s after 30s': true,
      'writes succeed after 25s': true,
      'queries succeed after 25s': true,
      'instances == 3 at end': false,
    },
  },
  {
    name: 'a restart at a new address',
    ...ONE_REPLICA,
    duration: '3m',
    timeline: [{ at: '30s', restart: { nodes: 'node-3', address: 'new' }, for: '10s' }],
    verdicts: {
      'writes succeed at 35s': false,
      'writes succeed within 1m after 35s': true,
      'ready nodes == 4 within 1m after 35s': true,
      'instances == 4 after 25s': true,
      'members == 4 at end': true,
    },
  },
  {
    name: 'a scale-down',
    ...ONE_REPLICA,
    duration: '90s',
    timeline: [{ at: '30s', stop: 'node-3' }],
    verdicts: { 'instances == 3 within 1m after 30s': true, 'queries succeed at end': true },
  },
  {
    name: 'a scale-down without unregistering',
    config: { 'ingester.lifecycler.unregister_on_shutdown': false },
    flags: { 'ring.unregister-on-shutdown': false },
    duration: '210s',
    timeline: [
      // An ml-server that keeps its entry takes its tokens only a heartbeat timeout after the first one has.
      { at: '90s', stop: 'node-3' },
      { at: '160s', restart: { nodes: 'node-2' }, for: '2s' },
    ],
    verdicts: {
      'members == 3 within 1m after 90s': true,
      'unhealthy instances == 1 within 90s after 90s': true,
      'writes succeed at 120s': false,
      'queries succeed at 120s': false,
      'ready nodes == 3 at end': false,
    },
  },
  {
    name: 'auto-forget',
    component: 'store-gateway',
    config: {
      'store_gateway.sharding_ring': {
        replication_factor: 3,
        heartbeat_period: '2s',
        heartbeat_timeout: '6s',
      },
    },
    flags: {
      ...THREE_REPLICAS.flags,
      'ring.lifecycler': 'basic',
      'ring.heartbeat-period': '2s',
      'ring.heartbeat-timeout': '6s',
    },
    duration: '2m',
    timeline: [{ at: '30s', kill: ['node-2', 'node-3'] }],
    verdicts: {
      'instances in store-gateway == 4 at 75s': true,
      'instances in store-gateway == 2 within 80s after 30s': true,
    },
  },
  {
    name: 'a start while DNS is down',
    config: { 'ingester.lifecycler.min_ready_duration': '2s' },
    flags: { 'ring.min-ready-duration': '2s' },
    duration: '2m',
    timeline: [{ at: '0s', break_dns: 'down', for: '1m' }],
    verdicts: {
      'ready nodes == 4 within 43s after 0s': true,
      'instances == 1 at 55s': true,
      'members == 4 within 1m after 1m': true,
      'queries succeed at end': true,
    },
    differs: true,
  },
];
