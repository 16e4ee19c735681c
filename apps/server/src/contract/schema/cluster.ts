import * as z from 'zod';
import { assumed, count, type Described, share, unixMs } from './common.ts';

// ---- GET /cluster?ring=&at= ----

const ringSummarySchema = z
  .object({
    name: z.string().describe('What ?ring= takes.'),
    key: z.string().describe('Its key in the store.'),
    host: z
      .string()
      .optional()
      .describe('The component whose pods register in it, if that has another name.'),
    total: count.describe('Instances.'),
    healthy: count.describe('Those that accept writes, as in Instance.'),
    failing: z.boolean().optional().describe('Whether requests that depend on it fail.'),
  })
  .meta({ id: 'RingSummary' });
export type RingSummary = Described<typeof ringSummarySchema>;

const operationSchema = z
  .enum(['Write', 'WriteNoExtend', 'BlocksRead'])
  .describe(
    'Only ACTIVE instances serve a key. Write takes one more replica for each that is not ACTIVE, BlocksRead for each that is JOINING, WriteNoExtend never.',
  );
export type RingOperation = Described<typeof operationSchema>;

const strategySchema = z
  .enum(['quorum', 'any', 'list'])
  .describe('A key needs a majority of its replicas, or any one. list: the ring places no keys.');
export type RingStrategy = Described<typeof strategySchema>;

const settingSchema = z
  .object({
    name: z.enum([
      'replication factor',
      'zone awareness',
      'excluded zones',
      'heartbeat timeout',
      'heartbeat period',
      'operation',
      'strategy',
      'key hash',
      'tenant shard size',
    ]),
    value: z.string(),
    source: z
      .enum([
        'flag',
        'default',
        'members',
        'product-config',
        'product-default',
        'observed',
        'assumed',
      ])
      .describe(
        'flag, default: an option of this node, or of joinRing() if origin says so. members: announced by the instances, which run ml-server. observed: read from the ring or its heartbeats.',
      ),
    origin: z
      .string()
      .optional()
      .describe(
        'The flag or YAML path that holds it. If it is assumed, the flags that settle it. If it is observed, what it is derived from.',
      ),
  })
  .meta({ id: 'Setting' });
export type Setting = Described<typeof settingSchema>;
export type SettingSource = Setting['source'];

const triedAddressSchema = z.object({ address: z.string(), error: z.string() });

export const issueSchema = z
  .object({
    kind: z
      .enum([
        'gone',
        'stuck',
        'silent',
        'missing',
        'suspected',
        'unconfirmed',
        'alone',
        'unreachable',
        'drift',
        'address',
      ])
      .describe(
        'gone: gossip says dead or left, or its HTTP port has closed. stuck: no heartbeat, but gossip reaches it. silent: no heartbeat, and gossip knows no member of that name. missing: it is out of the ring, and has not returned, been replaced or been forgotten. suspected: it sent a heartbeat recently, but does not answer gossip now. unconfirmed: gossip knows no member of that name, and this node has seen no recent heartbeat arrive. alone: this node sees no other member, though it has addresses to join. unreachable: no other member can reach this node. drift: the settings of nodes differ; only ml-server nodes announce theirs. address: live instances share an address.',
      ),
    ids: z.array(z.string()).describe('Instances with the same problem since about the same time.'),
    zone: z.string().optional().describe('Their zone, if they are all in one.'),
    since: unixMs.describe('When the problem of the first one began.'),
    sinceEach: z
      .array(unixMs)
      .optional()
      .describe('When that of each began, in the order of `ids`. Absent if `since` holds for all.'),
    crashed: z
      .boolean()
      .optional()
      .describe('Only for missing: they did not leave gracefully. `since` is the last heartbeat.'),
    starting: z
      .boolean()
      .optional()
      .describe('Only for stuck: a new process has joined gossip within ten minutes.'),
    accuser: z.string().optional().describe('The member that suspected them first, if known.'),
    confirmedBy: z.array(z.string()).describe('Members that confirmed the suspicion.'),
    detail: z.string().describe('The cause in one sentence.'),
    tried: z
      .array(triedAddressSchema)
      .optional()
      .describe('Only for alone: the addresses that did not answer, with the error of each.'),
  })
  .meta({ id: 'Issue' });
export type Issue = Described<typeof issueSchema>;

const gossipSchema = z
  .object({
    intervalMs: z.number(),
    nodes: z.number(),
    pushPullMs: z.number(),
    retransmitFactor: z.number(),
  })
  .describe("The gossip settings in the product's configuration, or else those of this node.");
export type GossipSettings = Described<typeof gossipSchema>;

const queriesSchema = z.enum(['work', 'fail']).optional();

const causeSchema = z
  .object({
    kind: z.enum(['no-seeds', 'outage', 'few-instances', 'few-zones', 'partitions', 'forget']),
    cause: z.string().describe('One sentence.'),
    fix: z.string().describe('What to do.'),
    ids: z.array(z.string()).optional().describe('For forget: the instances to forget.'),
  })
  .meta({ id: 'Cause' });
export type Cause = Described<typeof causeSchema>;

const actionSchema = z
  .object({
    text: z.string(),
    command: z.string().optional().describe('For a shell. One of ml-server may need --url.'),
    ids: z.array(z.string()).describe('The instances or pods that it is about.'),
    further: z
      .array(z.object({ text: z.string(), command: z.string().optional() }))
      .optional()
      .describe('Steps or alternatives that come second, such as the command for another ring.'),
  })
  .meta({ id: 'Action' });
export type Action = Described<typeof actionSchema>;

const partitionSchema = z
  .object({
    id: z.int(),
    state: z.string().describe('Active, Pending or Inactive. Only active partitions take writes.'),
    queried: z.boolean().describe('Whether queries need one of its owners.'),
    owners: z.array(
      z.object({
        id: z.string(),
        zone: z.string().optional().describe('Absent if the instance is not in its ring.'),
        healthy: z.boolean().describe('Whether it answers queries.'),
      }),
    ),
  })
  .meta({ id: 'Partition' });
export type PartitionView = Described<typeof partitionSchema>;

export const stateSchema = z.enum(['work', 'fail', 'unknown']);

export const partSchema = z
  .object({
    name: z.string().describe('A ring, a Raft group, or a component without a ring.'),
    component: z.string().optional().describe('The component, if the ring has another name.'),
    state: stateSchema,
    failing: share.describe("The share of the path's requests that fail because of it."),
    reason: z.string().optional().describe('Why they fail, or why that is unknown.'),
    check: z
      .string()
      .optional()
      .describe('What to check, if it is unknown because the evidence conflicts.'),
    said: z
      .string()
      .optional()
      .describe("The start of an unready pod's answer, which the reason quotes."),
    singleBinary: z
      .boolean()
      .optional()
      .describe(
        'The reason is about whole processes, and any of their components may be at fault.',
      ),
  })
  .meta({ id: 'Part' });
export type PartView = Described<typeof partSchema>;

const pathSchema = z
  .object({
    state: stateSchema.describe(
      'fail: a part fails. unknown: no ring is known to work, the main ring is unknown, or a part may be failing.',
    ),
    failing: share.describe('The share of the requests that fail.'),
    parts: z.array(partSchema).describe('What the path needs, as far as this node can check it.'),
    notChecked: z.array(z.string()).describe('What else it needs.'),
    since: unixMs
      .optional()
      .describe(
        'When this node first saw it in this state. A failure that returns within 90 s keeps its start. Only in an answer about now.',
      ),
    onAndOff: z.boolean().optional().describe('Requests have worked for a while since `since`.'),
  })
  .meta({ id: 'Path' });
export type PathView = Described<typeof pathSchema>;

const podsSchema = z
  .object({
    name: z.string(),
    expected: count.describe('How many pods it should have.'),
    pods: z.array(
      z.object({
        id: z.string().describe('Its name if DNS has it, else its IP.'),
        ip: z.string(),
        trouble: z.string().optional().describe('Absent if it is ready.'),
      }),
    ),
  })
  .meta({ id: 'Pods' });
export type PodsView = Described<typeof podsSchema>;

const componentSchema = z
  .object({
    name: z.string(),
    pods: z.array(
      z.object({
        id: z.string(),
        state: z
          .enum(['ready', 'unready', 'down', 'unknown'])
          .describe('down: it is still in its ring. unknown: this node cannot reach its /ready.'),
        trouble: z.string().optional(),
      }),
    ),
  })
  .meta({ id: 'Component' });
export type ComponentView = Described<typeof componentSchema>;

const productSchema = z
  .object({
    name: z.string().optional().describe('Absent if no Grafana product is known.'),
    writes: pathSchema,
    queries: pathSchema,
    lost: z.array(z.string()).optional().describe('Components that have lost all their members.'),
    services: z.array(podsSchema).optional().describe('Components that do not gossip.'),
    components: z
      .array(componentSchema)
      .optional()
      .describe('Components that gossip. Only in an answer about now.'),
    unprobed: z.string().optional().describe('Which pods this node cannot ask, and what to do.'),
    unreachable: z
      .enum(['stopped', 'silent'])
      .optional()
      .describe(
        'No member of the product answers this observer. stopped: the last ones left, hang or refuse connections.',
      ),
    misaddressed: z
      .array(z.object({ ring: z.string(), id: z.string(), addr: z.string(), trouble: z.string() }))
      .optional()
      .describe('Running instances whose ring address is malformed, or does not answer.'),
    outsiders: z
      .array(z.string())
      .optional()
      .describe(
        'The gossip addresses of processes in -product.config that are no members of this cluster.',
      ),
    unread: z
      .array(z.string())
      .optional()
      .describe('The URLs of -product.config whose configuration this node still lacks.'),
    unavailable: z
      .array(
        z.object({
          ring: z.string(),
          id: z.string(),
          trouble: z.string(),
          hasStopped: z
            .boolean()
            .optional()
            .describe('It is in the ring, but its process seems to be gone.'),
        }),
      )
      .describe('Instances that hold data and cannot be relied on. They keep the gate closed.'),
  })
  .describe('The verdict on all rings together. It is the same whichever ring is asked for.')
  .meta({ id: 'Product' });
export type ProductView = Described<typeof productSchema>;

export const clusterSchema = z
  .object({
    self: z.string().describe('Name of the member that answers.'),
    instance: z.string().optional().describe('The id of its instance, unless it only observes.'),
    mayHaveTasks: z
      .boolean()
      .optional()
      .describe('Whether programs are instances of the ring, so that /tasks may have more to say.'),
    label: z.string().describe('The cluster label; empty if there is none.'),
    now: unixMs.describe('The time that the answer is about.'),
    startedAt: unixMs.describe('When this node started. It has no earlier history.'),
    ring: z.object({
      name: z.string(),
      key: z.string(),
      rf: count.describe('Replicas of each key.'),
      needed: count.describe('Replicas of a key that must be healthy, so that it can be written.'),
      zoneAware: z.boolean(),
      zones: z.array(z.string()).describe("In byte order. '' stands for instances without a zone."),
      heartbeatTimeoutMs: z.number().describe('0: no heartbeat is too old.'),
      heartbeatPeriodMs: z.number(),
      product: z.string().optional().describe('The Grafana product that it is known to belong to.'),
      operation: operationSchema.optional(),
      strategy: strategySchema.optional(),
      partitions: z.string().optional().describe('Key of the partition ring that it owns.'),
      writesToAny: z.boolean().optional().describe('A write tries one instance after another.'),
      takesWrites: z.boolean().optional().describe('False if no write of its product passes it.'),
      settings: z.array(settingSchema).optional().describe('What it is judged by, with sources.'),
      version: z.string().describe('Changes with the tokens; the ETag of /tokens without quotes.'),
    }),
    product: productSchema.optional(),
    rings: z.array(ringSummarySchema).describe('All rings in the store, the main ring first.'),
    partitionRings: z.array(
      z.object({
        key: z.string(),
        partitions: count,
        active: count.describe('Those in use.'),
        unreadable: count.optional().describe('Those that are queried and have no healthy owner.'),
      }),
    ),
    partitions: z
      .array(partitionSchema)
      .optional()
      .describe('Those that its instances own, by id.'),
    gossip: gossipSchema.optional(),
    total: count.describe('Instances of the ring.'),
    healthy: count,
    keys: z
      .tuple([share, share, share])
      .describe(
        'Shares of the keys: too few healthy replicas to write, enough but not all, all. All 0 if no instance has tokens, or the strategy is list.',
      ),
    failingWrites: share
      .optional()
      .describe('Absent if writes do not depend on this ring, or go to Kafka.'),
    queries: queriesSchema.describe(
      'For a ring that queries depend on: whether enough of its instances can be read.',
    ),
    outage: z.boolean().optional().describe('No instance can serve, whatever the settings are.'),
    blind: z
      .boolean()
      .optional()
      .describe('This observer has not received the rings yet, so it cannot judge.'),
    failingSince: z
      .object({
        t: unixMs,
        orEarlier: z
          .boolean()
          .describe('Requests already failed when this node first saw the ring.'),
      })
      .optional()
      .describe('When requests began to fail. Only in an answer about now.'),
    ifDown: z
      .object({ ids: z.array(z.string()), failingWrites: share.optional(), queries: queriesSchema })
      .optional()
      .describe('The verdict if the suspected and unconfirmed instances are down.'),
    spare: count
      .optional()
      .describe('How many more instances can be lost, whichever they are, before requests fail.'),
    causes: z
      .array(causeSchema)
      .optional()
      .describe('Why requests fail, beyond the issues of single instances.'),
    action: actionSchema
      .optional()
      .describe(
        'The one thing to do now. It overrides the fixes of the causes. Only in an answer about now.',
      ),
    assumed,
    safeToRestart: z.object({
      zones: z
        .array(z.string())
        .describe(
          'Zones that may each restart as a whole now, with their keys and queries working.',
        ),
      instances: count.describe(
        'Healthy instances for which the restart gate is open, if /ready agrees.',
      ),
      unknown: z.string().optional().describe('Why this node cannot tell. Nothing is safe then.'),
      reason: z.string().optional().describe('Why no healthy instance is safe, if none is.'),
      otherwiseLost: share.describe(
        'The most keys that could not be written if another zone went down; without zones, another instance.',
      ),
    }),
    issues: z.array(issueSchema).describe('What needs attention, the most severe first.'),
  })
  .meta({ id: 'Cluster' });
export type ClusterView = Described<typeof clusterSchema>;
