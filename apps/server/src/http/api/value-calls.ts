/** What the routes of plain and of ephemeral values do alike: versions, conditional writes and event streams. */
import { PassThrough, pipeline } from 'node:stream';
import type { MemberlistKv, Values } from '@ml/kv';
import type { FastifyReply } from 'fastify';
import * as z from 'zod';
import { type JsonValue, valueEventSchemas } from '../../contract/schema/values.ts';
import { valueVersion } from '../../contract/value-version.ts';
import type { HttpContext } from '../context.ts';
import { problem, refuse } from './data-access.ts';
import type { OtherContent } from './endpoint.ts';
import { sendEvents } from './event-stream.ts';

/** Proxies close an idle stream, often after a minute. A keep-alive also detects a client whose machine is gone. */
const KEEP_ALIVE_MS = 15_000;
const MAX_WATCHERS = 100;

/** The open event streams of each node. */
const watchers = new WeakMap<MemberlistKv, Set<PassThrough>>();

/** For each node, the last conditional write of each key that has one in progress. */
const conditionalWrites = new WeakMap<MemberlistKv, Map<string, Promise<unknown>>>();

export const replaceQuery = z.object({
  replaces: z
    .string()
    .min(1)
    .optional()
    .describe(
      'The ETag of the value, or none if the key has no value. If this node has another, the answer is 412. A write at another node can still win.',
    ),
});

export const VALUE_EVENTS: OtherContent = {
  contentType: 'text/event-stream',
  description:
    'A put for each current value, then synced, then the changes. A slow reader skips intermediate values. A comment comes every 15 s.',
  events: valueEventSchemas,
};

/** Sets the ETag of a value, and returns the answer's JSON. The value can be large, so it is serialised only once. */
export function answerValue(reply: FastifyReply, { key, value, ...rest }: JsonValue): string {
  const json = JSON.stringify(value);
  reply.header('etag', `"${valueVersion(json)}"`);
  const fields = Object.entries(rest).map(([name, one]) => `,"${name}":${JSON.stringify(one)}`);
  return `{"key":${JSON.stringify(key)},"value":${json}${fields.join('')}}`;
}

/**
 * Writes unless the key has another version than `replaces`. Such writes of one key take turns, or two could pass the same check.
 * Those of different keys overlap, and so share a sync of the file.
 */
export function replacing(
  context: HttpContext,
  { values, key, replaces }: { values: Values; key: string; replaces: string | undefined },
  write: () => Promise<unknown>,
): Promise<unknown> {
  if (replaces === undefined) return write().catch(refuse);
  const { kv } = context.member;
  const checked = async (): Promise<unknown> => {
    const version = valueVersion(JSON.stringify(await values.get(key)));
    if (version === replaces.replace(/^(W\/)?"(.*)"$/, '$2')) return await write();
    const detail = `This node has the version ${version} of ${JSON.stringify(key)}. Nothing was changed.`;
    throw problem(412, 'The value has changed', detail, 'Read it, and decide again.');
  };
  const last = conditionalWrites.get(kv) ?? new Map<string, Promise<unknown>>();
  const done = (last.get(key) ?? Promise.resolve()).then(checked, checked);
  conditionalWrites.set(kv, last.set(key, done));
  return done.catch(refuse).finally(() => last.get(key) === done && last.delete(key));
}

/** Answers with the changes of the values that have a prefix. */
export async function streamValues(
  context: HttpContext,
  values: Values,
  prefix: string | undefined,
  reply: FastifyReply,
): Promise<void> {
  const { kv } = context.member;
  const open = watchers.get(kv) ?? new Set();
  if (open.size >= MAX_WATCHERS) {
    const detail = `${MAX_WATCHERS} clients watch the values of this node already.`;
    throw problem(429, 'Too many watchers', detail, 'Share one watch with a shorter prefix.');
  }
  const stream = new PassThrough();
  watchers.set(kv, open.add(stream));
  const timer = kv.runtime.timers.every(KEEP_ALIVE_MS, () => {
    if (stream.writable && !stream.writableNeedDrain) stream.write(': keep-alive\n\n');
  });
  pipeline(eventTexts(values, prefix, context.drain.watch(reply.raw)), stream, () => {
    open.delete(stream);
    timer[Symbol.dispose]();
  });
  await sendEvents(reply, stream);
}

async function* eventTexts(
  values: Values,
  prefix: string | undefined,
  signal: AbortSignal,
): AsyncGenerator<string> {
  try {
    for await (const { type, ...data } of values.watch(prefix, { signal }))
      yield `event: ${type}\ndata: ${JSON.stringify(data)}\n\n`;
  } catch (error) {
    if (!signal.aborted) refuse(error);
  }
}
