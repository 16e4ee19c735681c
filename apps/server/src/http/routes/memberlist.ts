import { inspect } from 'node:util';
import { portOf } from '@ml/kv/internal';
import { ringCodec } from '@ml/ring';
import { MlError } from '@ml/runtime';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { valueJson } from '../../contract/value-json.ts';
import { whyInUse } from '../api/delete-key.ts';
import type { HttpContext } from '../context.ts';
import { parameter, switchOf, taking } from '../form.ts';
import { deleteKeyView, memberlistView } from '../html/memberlist-view.ts';
import { memberlistJson } from '../memberlist-json.ts';
import { wantsJson } from '../negotiate.ts';
import { sendJson, sendPage, sendText } from '../page.ts';

/**
 * `/memberlist`: the members, keys and messages as a page or as JSON, and single values and messages, with the parameters
 * of the reference. Deleting the messages takes a POST here, and so does deleting a key. S-10 S-11 S-35 S-36 S-45
 */
export function memberlistRoutes(app: FastifyInstance, context: HttpContext): void {
  const { kv } = context.member;
  const views = taking('downloadKey', 'viewKey', 'viewMsg', 'format', 'deleteMessages');
  app.get('/memberlist', views, async (request, reply) => {
    const asked = (name: string) => parameter(request, name);
    const format = asked('format') ?? '';
    const downloadKey = asked('downloadKey');
    if (downloadKey !== undefined) return await download(context, downloadKey, reply);
    const key = asked('viewKey');
    if (key !== undefined) return await viewKey(context, { key, format }, reply);
    const id = asked('viewMsg');
    if (id !== undefined) return await viewMessage(context, { id, format }, reply);
    if (switchOf(request, 'deleteMessages')) {
      return await sendText(reply, 405, 'deleting messages takes a POST of deleteMessages=true');
    }
    if (wantsJson(request.headers.accept))
      return await sendJson(reply, memberlistJson(portOf(kv).status()));
    const body = memberlistView(portOf(kv).status(), context.changesOnlyAt !== undefined);
    return await sendPage(request, reply, { title: 'Memberlist', body, live: true });
  });
  app.post(
    '/memberlist',
    taking('deleteKey', 'confirm', 'deleteMessages'),
    async (request, reply) => {
      const key = parameter(request, 'deleteKey');
      if (key !== undefined) return await deleteKey(context, key, request, reply);
      if (!switchOf(request, 'deleteMessages')) {
        return await sendText(
          reply,
          400,
          'nothing to do: post deleteMessages=true or deleteKey=<key>',
        );
      }
      portOf(kv).clearHistory();
      return await reply.redirect('/memberlist?deleteMessages=false', 302);
    },
  );
}

/** Deletes a key on all members. One that is in use must be named twice, to prevent accidents. S-45 */
async function deleteKey(
  context: HttpContext,
  key: string,
  request: FastifyRequest,
  reply: FastifyReply,
): Promise<void> {
  const { kv } = context.member;
  if (kv.state.type !== 'running') {
    return await sendText(reply, 503, `the store is ${kv.state.type}: nothing can be changed now`);
  }
  const entry = portOf(kv).entry(key);
  if (entry === undefined || entry.deleted) return await sendText(reply, 404, 'key not found');
  const use = whyInUse(key, entry, context.clock.unixMs());
  if (use !== undefined && parameter(request, 'confirm') !== key) {
    reply.code(409);
    return await sendPage(request, reply, { title: 'Delete a key', body: deleteKeyView(key, use) });
  }
  // A deletion is the same for values of all codecs.
  await kv.client(ringCodec).delete(key);
  context.log.info({ key, remote: request.ip }, 'key deleted');
  await reply.redirect('/memberlist', 302);
}

async function download(context: HttpContext, key: string, reply: FastifyReply): Promise<void> {
  const entry = portOf(context.member.kv).entry(key);
  if (entry === undefined) return await sendText(reply, 404, 'value not found');
  const filename = `${entry.version}-${encodeURIComponent(key)}`;
  await reply
    .type('application/octet-stream')
    .header('content-disposition', `attachment; filename="${filename}"`)
    .send(Buffer.from(entry.encode()));
}

async function viewKey(
  context: HttpContext,
  asked: { readonly key: string; readonly format: string },
  reply: FastifyReply,
): Promise<void> {
  const entry = portOf(context.member.kv).entry(asked.key);
  if (entry === undefined) return await sendText(reply, 404, 'value not found');
  const value = valueJson(entry.value, () => entry.encode());
  await sendText(reply, 200, formatValue(value, asked.format));
}

async function viewMessage(
  context: HttpContext,
  asked: { readonly id: string; readonly format: string },
  reply: FastifyReply,
): Promise<void> {
  if (!/^\d{1,15}$/.test(asked.id)) {
    return await sendText(reply, 400, `${JSON.stringify(asked.id)} is not the number of a message`);
  }
  const view = portOf(context.member.kv).message(Number(asked.id));
  if (view === undefined) return await sendText(reply, 404, 'message not found');
  try {
    const value = valueJson(view.decode(), () => view.message.pair.value);
    await sendText(reply, 200, formatValue(value, asked.format));
  } catch (error) {
    if (MlError.is(error, 'ML_KV_CODEC_NOT_REGISTERED')) {
      await sendText(reply, 404, error.message);
    } else throw error;
  }
}

/** `json` in one line, `json-pretty` with four spaces, anything else as Node.js prints values. S-11 S-36 */
function formatValue(value: unknown, format: string): string {
  if (format === 'json') return JSON.stringify(value);
  if (format === 'json-pretty') return JSON.stringify(value, undefined, 4);
  return inspect(value, { depth: 10, maxArrayLength: 10_000, breakLength: 120 });
}
