import * as z from 'zod';
import { ProblemError } from '../../../contract/problem.ts';
import { clusterSchema } from '../../../contract/schema/cluster.ts';
import { awaitedSchema } from '../../../contract/schema/common.ts';
import {
  forgetRequestSchema,
  forgottenSchema,
  instanceDetailsSchema,
  instancesSchema,
  joinedSchema,
  membersSchema,
  TOKENS_TEXT,
} from '../../../contract/schema/instances.ts';
import {
  keyHashSchema,
  ownersOfManySchema,
  ownersRequestSchema,
  ownersSchema,
} from '../../../contract/schema/owners.ts';
import { safeToRestartSchema } from '../../../contract/schema/restart.ts';
import { membersOf } from '../../../member/store.ts';
import { checkRestart } from '../../../verdicts/restart/restart-gate.ts';
import { replicationOf, snapshotOf } from '../../../verdicts/snapshot.ts';
import { clusterView } from '../../../verdicts/views/cluster-view.ts';
import { instanceDetails, instanceViews } from '../../../verdicts/views/instance-view.ts';
import { memberViews } from '../../../verdicts/views/member-view.ts';
import { ownersOf, ownersOfMany } from '../../../verdicts/views/owners-view.ts';
import { tokensBytes } from '../../../verdicts/views/tokens-view.ts';
import { type Endpoint, endpoint, parseJson } from '../endpoint.ts';
import { forget } from '../forget.ts';
import { joinedRingOf, nowOf, refuseWhile, ringAt, ringOf } from '../which-ring.ts';
import { at, ring } from './queries.ts';

const cluster = endpoint({
  method: 'GET',
  path: '/cluster',
  summary: 'Which keys work, what may be restarted now, and what needs attention',
  query: z.object({ ring, at }),
  answer: clusterSchema,
  run: ({ watch, query }) => {
    const shown = ringOf(watch, query.ring);
    return clusterView(snapshotOf(watch, shown, ringAt(watch, shown, query.at)));
  },
});

const members = endpoint({
  method: 'GET',
  path: '/members',
  summary: 'The gossip state of each member of the cluster',
  query: z.object({}),
  answer: membersSchema,
  run: ({ watch }) => memberViews(watch),
});

const joined = endpoint({
  method: 'GET',
  path: '/joined',
  summary: 'Status 200 once the node serves values and owners, even if the health check fails',
  query: z.object({}),
  answer: joinedSchema,
  run: ({ watch: { kv } }) => {
    refuseWhile(kv.waitingFor);
    return { members: membersOf(kv).length };
  },
});

const instances = endpoint({
  method: 'GET',
  path: '/instances',
  summary: 'The ring and gossip state of each instance',
  query: z.object({ ring, at }),
  answer: instancesSchema,
  run: ({ watch, query }) => {
    const shown = ringOf(watch, query.ring);
    return instanceViews(snapshotOf(watch, shown, ringAt(watch, shown, query.at)));
  },
});

const instance = endpoint({
  method: 'GET',
  path: '/instances/{id}',
  summary: 'One instance, and when its heartbeats arrived',
  query: z.object({ ring }),
  answer: instanceDetailsSchema,
  run: ({ watch, query, rest }) => {
    const shown = ringOf(watch, query.ring);
    const details = instanceDetails(snapshotOf(watch, shown, nowOf(watch, shown)), rest);
    if (details !== undefined) return details;
    throw new ProblemError({
      status: 404,
      title: 'Not in the ring',
      detail: `The ring ${shown.name} has no instance ${JSON.stringify(rest)}.`,
      next: `See /api/v1/journal?id=${encodeURIComponent(rest)} for what happened to it.`,
    });
  },
});

const tokens = endpoint({
  method: 'GET',
  path: '/tokens',
  summary: 'All tokens and their owners, in a binary format',
  query: z.object({ ring, at }),
  answer: { contentType: 'application/octet-stream', description: TOKENS_TEXT },
  run: async ({ watch, query, request, reply }) => {
    const shown = ringOf(watch, query.ring);
    const observed = ringAt(watch, shown, query.at);
    const etag = `"${observed.version}"`;
    reply.header('etag', etag).header('cache-control', 'no-cache');
    if (request.headers['if-none-match'] === etag) return await reply.code(304).send();
    return await reply.type('application/octet-stream').send(tokensBytes(observed));
  },
});

const owners = endpoint({
  method: 'GET',
  path: '/owners',
  summary: 'The replicas of a key in their order, and why other instances were skipped',
  query: z.object({
    ring,
    key: z.string(),
    hash: keyHashSchema.optional(),
    tenant: ownersRequestSchema.shape.tenant,
    shardSize: z.coerce
      .number()
      .int()
      .min(0)
      .optional()
      .describe('The shard size override of the tenant.'),
  }),
  answer: ownersSchema,
  run: ({ watch, query }) => {
    const shown = joinedRingOf(watch, query.ring);
    return ownersOf(shown.name, replicationOf(watch, shown, nowOf(watch, shown)), query);
  },
});

const ownersOfManyKeys = endpoint({
  method: 'POST',
  path: '/owners',
  summary: 'Who holds each of many keys',
  query: z.object({}),
  body: ownersRequestSchema,
  answer: ownersOfManySchema,
  readsOnly: true,
  run: ({ watch, body }) => {
    const shown = joinedRingOf(watch, body.ring);
    return ownersOfMany(shown.name, replicationOf(watch, shown, nowOf(watch, shown)), body);
  },
});

const atLeastOne = z.coerce.number().int().min(1).optional();

const restartQuery = z.object({
  ring,
  target: z.string().min(1).describe('The id of an instance, or else a zone.'),
  skipReady: z
    .stringbool()
    .optional()
    .describe('true: do not wait until the other instances are ready and in use.'),
  returnsWithinMs: z.coerce
    .number()
    .min(0)
    .optional()
    .describe(
      'How long an instance that has left the ring is waited for. Default: while it is missing, or listed in awaited.',
    ),
  maxUnavailable: atLeastOne.describe(
    'How many instances may be unavailable, the target included; for a zone, how many zones. Default 1.',
  ),
  replicas: atLeastOne.describe('How many instances the ring must have.'),
  onlyRing: z.stringbool().optional().describe('true: judge no other ring of the product.'),
  awaited: z
    .string()
    .optional()
    .describe('The field of that name in the last refusal, as JSON. A restarted node needs it.'),
  awaitedAgeMs: z.coerce
    .number()
    .min(0)
    .optional()
    .describe('The time since that refusal, or else since the caller began to wait.'),
});

const safeToRestart = endpoint({
  method: 'GET',
  path: '/safe-to-restart',
  summary: 'Whether an instance or a zone may restart now. Only status 200 means yes',
  query: restartQuery,
  answer: safeToRestartSchema,
  run: async ({ watch, context, query, reply }) => {
    reply.header('cache-control', 'no-store');
    const awaited = parseJson(awaitedSchema, query.awaited ?? '[]', 'The parameter awaited');
    const now = () => {
      watch.refresh();
      const shown = ringOf(watch, query.ring);
      return snapshotOf(watch, shown, nowOf(watch, shown));
    };
    await watch.probe();
    return await checkRestart(now, { ...query, awaited }, context.askReady);
  },
});

const forgetting = endpoint({
  method: 'POST',
  path: '/forget',
  summary: 'Removes instances from a ring for all members',
  query: z.object({}),
  body: forgetRequestSchema,
  answer: forgottenSchema,
  run: async ({ watch, context, body, request }) =>
    await forget({ watch, log: context.log, client: request.ip }, body),
});

/** What there is to ask and change about a ring and its members. */
export const ringEndpoints: readonly Endpoint[] = [
  cluster,
  members,
  joined,
  instances,
  instance,
  tokens,
  owners,
  ownersOfManyKeys,
  safeToRestart,
  forgetting,
];
