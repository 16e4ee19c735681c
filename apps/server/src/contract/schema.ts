import * as z from 'zod';

/**
 * Everything that the API under `/api/v1` takes and answers. Types and the OpenAPI document are made of these schemas.
 * Browser code may import the types, never the schemas. Times are Unix milliseconds by the clock of the answering node,
 * shares go from 0 to 1.
 */

/** What a schema describes, as answers have it: nothing in it can be changed. */
type Immutable<T> = unknown extends T ? T : { readonly [K in keyof T]: Immutable<T[K]> };
type Described<T extends z.ZodType> = Immutable<z.output<T>>;

const unixMs = z.number().describe('Unix milliseconds');
const count = z.int().min(0);
const share = z.number().min(0).max(1);
const token = z.int().min(0).max(4_294_967_295);

// ---- Errors: problem documents as in RFC 9457 ----

export const problemSchema = z
  .object({
    type: z.string().describe('Always about:blank: the title says what kind of problem it is.'),
    title: z.string().describe('What went wrong, in a few words.'),
    status: z.int(),
    detail: z.string().describe('The cause, with the values that led to it.'),
    next: z.string().describe('What to do about it.'),
  })
  .meta({ id: 'Problem' });
export type Problem = Described<typeof problemSchema>;

// ---- GET /cluster?ring=&at= ----

const ringSummarySchema = z
  .object({
    name: z.string().describe('What ?ring= takes.'),
    key: z.string().describe('Its key in the store.'),
    total: count.describe('Instances.'),
    healthy: count.describe('Those that accept writes, as in Instance.'),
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
        'flag, default: an option of this node. members: announced by the instances, which run ml-server. observed: read from the ring or its heartbeats.',
      ),
    origin: z
      .string()
      .optional()
      .describe('The flag or YAML path that holds it. If it is assumed, the flags that settle it.'),
  })
  .meta({ id: 'Setting' });
export type Setting = Described<typeof settingSchema>;
export type SettingSource = Setting['source'];

const assumed = z
  .string()
  .optional()
  .describe(
    'Present if the answer rests on assumed settings: which, and the flags that settle them.',
  );

const triedAddressSchema = z.object({ address: z.string(), error: z.string() });

const issueSchema = z
  .object({
    kind: z
      .enum(['gone', 'stuck', 'silent', 'suspected', 'alone', 'unreachable', 'drift', 'address'])
      .describe(
        'gone: no heartbeat, and gossip says dead or left. stuck: no heartbeat, but gossip reaches it. silent: no heartbeat, and gossip knows no member of that name. suspected: it sent a heartbeat recently, but does not answer gossip now. alone: this node sees no other member, though it has addresses to join. unreachable: no other member can reach this node. drift: the settings of nodes differ; only ml-server nodes announce theirs. address: live instances share an address.',
      ),
    ids: z.array(z.string()).describe('Instances with the same problem since the same time.'),
    zone: z.string().optional().describe('Their zone, if they are all in one.'),
    since: unixMs,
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

export const clusterSchema = z
  .object({
    self: z.string().describe('Name of the member that answers.'),
    instance: z.string().optional().describe('Its instance in the ring, if it has one.'),
    label: z.string().describe('The cluster label; empty if there is none.'),
    now: unixMs.describe('The moment that the answer is about.'),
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
      settings: z.array(settingSchema).optional().describe('What it is judged by, with sources.'),
      version: z.string().describe('Changes with the tokens; the ETag of /tokens without quotes.'),
    }),
    rings: z
      .array(ringSummarySchema)
      .describe('All rings in the store, the one of this node first.'),
    partitionRings: z.array(
      z.object({ key: z.string(), partitions: count, active: count.describe('Those in use.') }),
    ),
    total: count.describe('Instances of the ring.'),
    healthy: count,
    keys: z
      .tuple([share, share, share])
      .describe(
        'Shares of the keys: too few healthy replicas to write, enough but not all, all. All 0 if no instance has tokens, or the strategy is list.',
      ),
    queries: z
      .enum(['work', 'fail'])
      .optional()
      .describe('For a ring that queries depend on: whether enough of its instances can be read.'),
    assumed,
    safeToRestart: z.object({
      zones: z
        .array(z.string())
        .describe(
          'Zones that may each restart as a whole now, with their keys and queries working.',
        ),
      instances: count.describe('Healthy instances of which each may go down alone now.'),
      unknown: z.string().optional().describe('Why this node cannot tell. Nothing is safe then.'),
      otherwiseLost: share.describe(
        'The most keys that could not be written if another zone went down; without zones, another instance.',
      ),
    }),
    issues: z.array(issueSchema).describe('What needs attention, the most severe first.'),
  })
  .meta({ id: 'Cluster' });
export type ClusterView = Described<typeof clusterSchema>;

// ---- GET /members, GET /instances?ring=&at=, GET /instances/<id>?ring= ----

const memberSchema = z
  .object({
    name: z.string(),
    state: z.enum(['alive', 'suspect', 'dead', 'left']),
    addr: z.string(),
    incarnation: count,
    rttMs: z.number().optional().describe('The last round trip of a ping from this node.'),
    rttAt: unixMs.optional().describe('When that was.'),
    since: unixMs.optional().describe('When this node saw it enter the state.'),
  })
  .meta({ id: 'Member' });
export type MemberView = Described<typeof memberSchema>;

export const membersSchema = z
  .array(memberSchema)
  .describe('All that gossip knows, also those that are in no ring. By name.')
  .meta({ id: 'Members' });

const instanceSchema = z
  .object({
    id: z.string(),
    zone: z.string(),
    addr: z.string().describe('Its address in the ring.'),
    tokens: count,
    healthy: z
      .boolean()
      .describe(
        'It accepts writes: it is ACTIVE, its heartbeat is within the timeout, and its member is not dead or left. The ring itself goes by the heartbeat alone.',
      ),
    ring: z.object({
      state: z.enum(['ACTIVE', 'LEAVING', 'PENDING', 'JOINING', 'LEFT', 'UNKNOWN']),
      healthy: z.boolean().describe('Its last heartbeat is recent enough.'),
      heartbeat: unixMs.describe('The last one, in whole seconds of its own clock.'),
      registered: unixMs.describe('0 if it is not known.'),
      readOnly: z.boolean(),
    }),
    gossip: memberSchema
      .optional()
      .describe('Its member of the cluster. Absent if gossip knows none of that name.'),
    holds: share.describe('The keys that have a replica here.'),
    lostIfDown: share.describe('Keys that could not be written any more if it went down now.'),
    safeToRestart: z.boolean().optional().describe('Whether it may restart now, alone.'),
    mayBeAlive: z
      .string()
      .optional()
      .describe('For one that is not healthy: why /forget would refuse it.'),
  })
  .meta({ id: 'Instance' });
export type InstanceView = Described<typeof instanceSchema>;

export const instancesSchema = z
  .array(instanceSchema)
  .describe('In the byte order of their ids.')
  .meta({ id: 'Instances' });

export const instanceDetailsSchema = instanceSchema
  .extend({ heartbeats: z.array(unixMs).describe('When the latest ones arrived, oldest first.') })
  .meta({ id: 'InstanceDetails' });
export type InstanceDetails = Described<typeof instanceDetailsSchema>;

// ---- GET /tokens?ring=&at=: binary ----

export const TOKENS_TEXT =
  'Numbers are little-endian. First the number n of tokens as uint32. Then n tokens as uint32, ascending. Then n owners as uint16, each a position in the list of ids. The rest is that list, as a JSON array of strings.';

// ---- GET /owners?ring=&key=&hash=&tenant=, POST /owners ----

export const keyHashSchema = z
  .enum(['fnv1a-32', 'fnv1-32', 'tenant-labels', 'mimir-series', 'trace-id', 'block-id', 'token'])
  .describe(
    'How a key becomes a token. fnv1a-32, fnv1-32: the hash of its UTF-8 bytes. tenant-labels: the fnv1-32 hash of the tenant, then of the sorted labels, as Loki and Pyroscope place streams. mimir-series, trace-id: the same for a series of Mimir and a trace of Tempo. block-id: of the ULID of a block. token: the key is the token, as a decimal number or one with 0x.',
  );
export type KeyHash = Described<typeof keyHashSchema>;

const stepSchema = z.union([
  z.object({
    id: z.string(),
    token,
    replica: count.min(1).describe('Its number among the replicas, from 1.'),
    healthy: z.boolean(),
  }),
  z.object({
    id: z.string(),
    token,
    skipped: z
      .enum(['zone', 'same', 'state'])
      .describe(
        'zone: its zone has a replica already. same: it is a replica already. state: it takes no writes in its state, so one more instance does.',
      ),
  }),
]);
export type OwnerStep = Described<typeof stepSchema>;

export const ownersSchema = z
  .object({
    ring: z.string(),
    token: token.describe('The token of the key.'),
    hash: keyHashSchema.optional(),
    partition: count.optional().describe('In a partition ring; walk then lists its owners.'),
    assumed,
    needed: count.describe('Healthy replicas that a write needs.'),
    healthy: count,
    walk: z.array(stepSchema).describe('The instances along the ring, up to the last replica.'),
  })
  .meta({ id: 'Owners' });
export type OwnersView = Described<typeof ownersSchema>;

export const ownersRequestSchema = z
  .object({
    ring: z.string().optional().describe('Default: the ring of this node.'),
    hash: keyHashSchema.optional().describe('Default: that of the ring.'),
    tenant: z
      .string()
      .optional()
      .describe('For the hashes that begin with one, and for its shard.'),
    shardSize: count.optional().describe('The shard size override of the tenant.'),
    keys: z.array(z.union([z.string(), z.number()])).max(10_000),
  })
  .meta({ id: 'OwnersRequest' });
export type OwnersRequest = Described<typeof ownersRequestSchema>;

export const ownersOfManySchema = z
  .object({
    ring: z.string(),
    assumed,
    ids: z.array(z.string()).describe('The instances that hold any of the keys.'),
    owners: z
      .array(z.array(count))
      .describe(
        'For each key its healthy replicas in the order of the ring, as positions in ids. None if they are too few for a write.',
      ),
  })
  .meta({ id: 'OwnersOfMany' });
export type OwnersOfMany = Described<typeof ownersOfManySchema>;

// ---- GET /journal?from=&to=&id=&limit= ----

const journalEntrySchema = z
  .object({
    t: unixMs,
    kind: z
      .string()
      .describe(
        'For members joined, suspected, confirmed, refuted, died, left and others; for instances instanceJoined, instanceChanged, instanceUnhealthy, instanceHealthy, instanceLeft, instanceForgotten; for keys keyDeleted.',
      ),
    id: z.string().describe('The member, instance or key that it happened to; may be empty.'),
    ring: z.string().optional().describe('The ring of the instance.'),
    by: z.string().optional().describe('The member or client that caused or reported it.'),
    confirmedBy: z.array(z.string()).optional().describe('Members that confirmed it until then.'),
    text: z.string().describe('What happened, in one sentence.'),
    note: z.string().optional().describe('More about it, in a few words.'),
    state: z
      .enum(['ok', 'suspected', 'unhealthy', 'moving', 'gone'])
      .optional()
      .describe('How the member or instance was from then on. Absent if that did not change.'),
  })
  .meta({ id: 'JournalEntry' });
export type JournalEntryView = Described<typeof journalEntrySchema>;

export const journalSchema = z
  .object({
    startedAt: unixMs.describe('The journal knows nothing earlier.'),
    entries: z.array(journalEntrySchema).describe('The newest first.'),
  })
  .meta({ id: 'Journal' });
export type JournalView = Described<typeof journalSchema>;

// ---- GET /series?ring=&from=&to= ----

const line = z.array(z.number().nullable()).describe('One value a step; null where none is known.');

export const seriesSchema = z
  .object({
    from: unixMs.describe('The moment of the first value.'),
    stepMs: z.number(),
    oldestHeartbeatMs: line,
    spreadP50Ms: line.describe(
      'Propagation delay of heartbeats, relative to the fastest of the same instance.',
    ),
    spreadP99Ms: line,
    unhealthy: line,
  })
  .meta({ id: 'Series' });
export type SeriesView = Described<typeof seriesSchema>;

// ---- GET /store, GET /store/<key> ----

export const storeEntrySchema = z
  .object({
    key: z.string(),
    codec: z.string(),
    version: count.describe('How often this node has changed it.'),
    bytes: count.describe('As it is sent to other members, with its key.'),
    changed: unixMs.optional().describe('When it last changed on this node.'),
    deleted: z.boolean(),
  })
  .meta({ id: 'StoreEntry' });
export type StoreEntry = Described<typeof storeEntrySchema>;

export const storeSchema = z.array(storeEntrySchema).describe('By key.').meta({ id: 'Store' });

export const storeValueSchema = storeEntrySchema
  .extend({
    value: z
      .unknown()
      .optional()
      .describe('The decoded value. Absent if it is of no kind that this node can show.'),
    download: z.string().describe('Path of the encoded bytes.'),
  })
  .meta({ id: 'StoreValue' });
export type StoreValue = Described<typeof storeValueSchema>;

// ---- POST /forget ----

export const forgetRequestSchema = z
  .object({
    ring: z.string().optional().describe('Default: the ring of this node.'),
    ids: z.array(z.string()).min(1).max(10_000),
    force: z
      .boolean()
      .optional()
      .describe('Without it, the answer is 409 if one of them may be alive.'),
    ifHeartbeat: unixMs
      .optional()
      .describe(
        'The newest heartbeat of these instances that the caller knows. If there is a newer one, nothing is forgotten and the answer is 409.',
      ),
  })
  .meta({ id: 'ForgetRequest' });
export type ForgetRequest = Described<typeof forgetRequestSchema>;

export const forgottenSchema = z
  .object({
    ring: z.string(),
    ids: z.array(z.string()).describe('Forgotten here; gossip propagates the removal.'),
  })
  .meta({ id: 'Forgotten' });
export type Forgotten = Described<typeof forgottenSchema>;

// ---- GET /events?ring=: server-sent events, the schema by the name of the event ----

export const eventSchemas = {
  /** Once a second, also without any heartbeat: a keep-alive. */
  heartbeat: z
    .object({
      t: unixMs,
      ids: z.array(z.string()).describe('Instances whose heartbeats arrived since the last event.'),
    })
    .meta({ id: 'HeartbeatEvent' }),
  /** An instance whose state, health or member has changed. */
  instance: instanceSchema,
  /** Tokens, addresses or the list of instances have changed: read instances and tokens again. */
  topology: z.object({ version: z.string() }).meta({ id: 'TopologyEvent' }),
  /** The whole answer of `/cluster`, when the verdict or an issue has changed. */
  cluster: clusterSchema,
  journal: journalEntrySchema,
  /** This reader was too slow and has missed events: read everything again. */
  missed: z.object({ count }).meta({ id: 'MissedEvent' }),
};
/** The data of each event by its name. */
export type EventData = {
  readonly [K in keyof typeof eventSchemas]: Described<(typeof eventSchemas)[K]>;
};
