/** The guards and errors that the routes of plain values, ephemeral values and counters share. */
import type { MemberlistKv } from '@ml/kv';
import { errorMessage } from '@ml/runtime';
import { errorCode } from '@ml/runtime/internal';
import * as z from 'zod';
import { ProblemError } from '../../contract/problem.ts';
import type { HttpContext } from '../context.ts';
import { refuseWhile } from './which-ring.ts';

/** By the code of the store's error. */
const REFUSALS: Readonly<Record<string, readonly [status: number, title: string, next: string]>> = {
  ML_KV_INVALID_KEY: [400, 'The key cannot be used', 'Write it as in /api/v1/kv/flags/dark-mode.'],
  ML_KV_INVALID_VALUE: [400, 'The value cannot be used', 'Send a simpler or a smaller one.'],
  ML_KV_VALUES_FULL: [507, 'The store is full', 'Delete or shorten some values.'],
  ML_KV_STORE_FULL: [507, 'The store is full', 'Delete or shorten some values.'],
  ML_KV_INCOMPLETE: [507, 'This node lacks values', 'Ask another node meanwhile.'],
  ML_KV_EPHEMERAL_OVERFLOW: [507, 'This node lacks values', 'Ask again when they have expired.'],
  ML_KV_CODEC_MISMATCH: [409, 'The key is taken', 'Choose another key.'],
  ML_KV_OPTIONS: [
    400,
    'The write cannot be made in this way',
    'Omit the parameter. A durable write needs a node with -values.file-path.',
  ],
  ML_KV_VALUES_FILE: [
    507,
    'The write is not on disk',
    'Repair the disk. Send a value again, but not an addition, which has counted.',
  ],
  ML_TIMEOUT: [
    504,
    'Not all members have confirmed the write',
    'Send it again, or go on without them.',
  ],
  ML_KV_KEY_DELETED: [409, 'The key was just deleted', 'Try again then.'],
};

export const writeQuery = z.object({
  durable: z
    .enum(['true', 'false'])
    .optional()
    .describe(
      "With false, the answer does not wait until the write is in this node's values file.",
    ),
});

export const replicasQuery = z.object({
  waitForReplicas: z
    .enum(['true', 'false'])
    .optional()
    .describe(
      'With true, the answer waits until every member that holds values has the write. After 10 s it is 504, and the write stands.',
    ),
});

export const valueWriteQuery = writeQuery.extend(replicasQuery.shape);

export function replicasOf(query: z.output<typeof replicasQuery>): { waitForReplicas: boolean } {
  return { waitForReplicas: query.waitForReplicas === 'true' };
}

export const prefixQuery = z.object({
  prefix: z.string().optional().describe('Default: all keys.'),
});

/** An open node holds no data, one that has not joined lacks some, and a leaving one cannot hand its writes over. */
export function storeOf({ member }: HttpContext): MemberlistKv {
  const { kv } = member;
  if (member.refusesValues) {
    const detail = "Strangers can reach this node's gossip port, so it holds no values.";
    const next =
      'Give all members one ML_CLUSTER_SECRET, or this node ML_CLUSTER_SECRET=plaintext.';
    throw problem(403, 'Not allowed', detail, next);
  }
  const { type } = kv.state;
  refuseWhile(type === 'running' ? kv.values().waitingFor : `its store is ${type}`);
  return kv;
}

export function isDurable(
  { hasValuesFile }: HttpContext,
  query: z.output<typeof writeQuery>,
): boolean {
  return query.durable === undefined ? hasValuesFile === true : query.durable === 'true';
}

/** Whether a member has no values file. An observer needs none, because the members keep what it writes. */
export function lacksValuesFile({ member, hasValuesFile }: HttpContext): boolean {
  return member.ringFlags.mode !== 'observer' && hasValuesFile === false;
}

/** Call it before a write of a plain value or a counter. */
export function refuseUnlessWritable(context: HttpContext): void {
  refuseObserver(context);
  if (!lacksValuesFile(context)) return;
  const detail = 'This node has no values file, so a restart could lose the write.';
  throw problem(403, 'Not allowed', detail, 'Start the node with -values.file-path.');
}

/** Of the observers, only a console of the user's own workers writes. */
export function refuseObserver({ member, watch }: HttpContext): void {
  if (member.ringFlags.mode !== 'observer') return;
  if (watch.knowledge.showsWorkers) {
    const foreign = watch.rings.find(({ rules }) => rules.isForeign);
    if (foreign === undefined) return;
    const detail = `${foreign.key} is the key of a Grafana product's ring, and the console writes no values into a product's cluster.`;
    throw problem(403, 'Not allowed', detail, 'Write the value from one of your programs.');
  }
  const detail =
    'This node is an observer, which writes no values into the cluster that it watches.';
  throw problem(
    403,
    'Not allowed',
    detail,
    'Send it to a node with -ring.mode=member. For your own workers, use ml-server console.',
  );
}

export function refuse(error: unknown): never {
  const refusal = REFUSALS[errorCode(error) ?? ''];
  throw refusal ? problem(refusal[0], refusal[1], errorMessage(error), refusal[2]) : error;
}

export function problem(status: number, title: string, detail: string, next: string): ProblemError {
  return new ProblemError({ status, title, detail, next });
}
