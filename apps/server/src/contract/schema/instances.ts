import * as z from 'zod';
import { issueSchema } from './cluster.ts';
import { count, type Described, share, unixMs } from './common.ts';

// ---- GET /members, GET /instances?ring=&at=, GET /instances/<id>?ring= ----

const memberSchema = z
  .object({
    name: z.string(),
    instance: z.string().optional().describe('The id of its instance, if that is another name.'),
    state: z.enum(['alive', 'suspect', 'dead', 'left']),
    addr: z.string(),
    http: z.string().optional().describe('The HTTP address of an ml-server that is no observer.'),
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

export const joinedSchema = z
  .object({ members: count.describe('Alive and suspect ones, this node included.') })
  .meta({ id: 'Joined' });

export const instanceSchema = z
  .object({
    id: z.string(),
    zone: z.string(),
    addr: z.string().describe('Its address in the ring.'),
    tokens: count,
    healthy: z
      .boolean()
      .describe(
        'It accepts writes: it is ACTIVE, its heartbeat is within the timeout, and it is neither dead or left in gossip nor overdue. The ring itself goes by the heartbeat alone.',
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
    evidence: z
      .enum(['unconfirmed', 'overdue'])
      .optional()
      .describe(
        'For one with a heartbeat within the timeout but no member. unconfirmed: this node has seen no recent heartbeat arrive. overdue: two were missed while it watched, so the instance counts as down.',
      ),
    crashed: z
      .literal(true)
      .optional()
      .describe('Its HTTP port and its heartbeats have stopped, and gossip has not noticed yet.'),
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
  .extend({
    heartbeats: z.array(unixMs).describe('When the latest ones arrived, oldest first.'),
    issue: issueSchema.optional().describe('What is wrong with this instance alone.'),
  })
  .meta({ id: 'InstanceDetails' });
export type InstanceDetails = Described<typeof instanceDetailsSchema>;

// ---- GET /tokens?ring=&at=: binary ----

export const TOKENS_TEXT =
  'Numbers are little-endian. First the number n of tokens as uint32. Then n tokens as uint32, ascending. Then n owners as uint16, each a position in the list of ids. The rest is that list, as a JSON array of strings.';

// ---- POST /forget ----

export const forgetRequestSchema = z
  .strictObject({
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
