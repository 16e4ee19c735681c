import { ringCodec, UnknownInstanceError } from '@ml/ring';
import { instanceStatuses, ringStatus } from '@ml/ring/internal/page';
import { forgetInstance } from '@ml/ring/lifecycle';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { afterCrash } from '../../config/flags/after-crash.ts';
import { ownRingOf } from '../../config/flags/ring.ts';
import { type KnownRing, knownRings, ringIn, ringNamed } from '../../watch/rings.ts';
import { forgetBlockedReasons, markForgotten, recordForgotten } from '../api/forget.ts';
import type { HttpContext } from '../context.ts';
import { parameter, switchOf, taking } from '../form.ts';
import { html } from '../html/html.ts';
import { ringView } from '../html/ring-view.ts';
import { wantsJson } from '../negotiate.ts';
import { sendJson, sendPage, sendText } from '../page.ts';

/**
 * `/ring` for the ring of this member, `/ring/<name>` for any ring in the store; `/ingester/ring` and the like show the
 * same. GET shows a ring, POST of `forget` removes an instance. S-12 S-13 S-14 S-33
 */
export function ringRoutes(app: FastifyInstance, context: HttpContext): void {
  for (const path of ['/ring', '/ring/:name', '/:name/ring']) {
    app.get<RingPath>(path, taking('tokens'), async (request, reply) => {
      const ring = await findRing(context, request, reply);
      if (ring !== undefined) await show(context, ring, request, reply);
    });
    app.post<RingPath>(path, taking('forget', 'force', 'tokens'), async (request, reply) => {
      const ring = await findRing(context, request, reply);
      if (ring !== undefined) await forget(context, ring, request, reply);
    });
  }
}

interface RingPath {
  readonly Params: { readonly name?: string };
}

/** The ring that the path names: by its name, its key, or its key without `-ring.prefix`. Answers 404 if there is none. */
async function findRing(
  context: HttpContext,
  request: FastifyRequest<RingPath>,
  reply: FastifyReply,
): Promise<KnownRing | undefined> {
  const { ringFlags } = context.member;
  const { name } = request.params;
  if (name === undefined)
    return context.watch.knowledge.showsWorkers ? context.watch.ring() : ownRingOf(ringFlags);
  const rings = knownRings(context.member.kv, ringFlags);
  const found = ringNamed(rings, ringFlags, name) ?? context.watch.ring(name);
  if (found === undefined) {
    const names = rings.map((ring) => ring.name).join(', ');
    await sendText(reply, 404, `no ring ${JSON.stringify(name)}; there are: ${names}`);
  }
  return found;
}

async function show(
  context: HttpContext,
  ring: KnownRing,
  request: FastifyRequest,
  reply: FastifyReply,
): Promise<void> {
  const desc = ringIn(context.member.kv, ring.key);
  const nowUnixMs = context.clock.unixMs();
  const heartbeatTimeoutMs =
    context.watch.ring(ring.key)?.rules.timeoutMs.value ??
    context.member.ringFlags.heartbeatTimeoutMs;
  if (wantsJson(request.headers.accept)) {
    return await sendJson(reply, ringStatus(desc, { nowUnixMs, heartbeatTimeoutMs }));
  }
  const rows = instanceStatuses(desc, { nowUnixMs, heartbeatTimeoutMs });
  const showTokens = switchOf(request, 'tokens');
  const { name, key } = ring;
  const rings = knownRings(context.member.kv, context.member.ringFlags);
  const others = rings.filter((other) => other.key !== key);
  const body = [
    ringView({
      name,
      key,
      nowUnixMs,
      rows,
      showTokens,
      afterCrash: ownNote(context, ring),
      changesOnlyAt: context.changesOnlyAt,
    }),
    others.length > 0 &&
      html`<p>Other rings: ${others.map((other) => html`<a href="/ring/${encodeURIComponent(other.name)}">${other.name}</a> `)}</p>`,
  ];
  await sendPage(request, reply, { title: 'Ring status', body, live: true });
}

/** What a crash means in the ring that this process is a member of. */
function ownNote({ member: { ringFlags } }: HttpContext, { key }: KnownRing): string | undefined {
  const isOwn = ringFlags.mode === 'member' && key === ownRingOf(ringFlags).key;
  return isOwn ? afterCrash(ringFlags) : undefined;
}

async function forget(
  context: HttpContext,
  ring: KnownRing,
  request: FastifyRequest,
  reply: FastifyReply,
): Promise<void> {
  const id = parameter(request, 'forget') ?? '';
  if (id === '') return await sendText(reply, 400, 'no instance named: post forget=<instance id>');
  const { kv } = context.member;
  if (kv.state.type !== 'running') {
    return await sendText(reply, 503, `the store is ${kv.state.type}: nothing can be changed now`);
  }
  const objection = objectionOf(context, ring, request, id);
  if (objection !== undefined) {
    if (!isBrowser(request))
      return await sendText(reply, 409, `${objection} Add force=true to forget it anyway.`);
    const body = html`<p class="error">${objection} It would be missing from the ring until its next heartbeat.</p>
<form method="post"><input type="hidden" name="force" value="true"><button name="forget" value="${id}">Forget it anyway</button></form>`;
    return await sendPage(request, reply.code(409), { title: 'Nothing was forgotten', body });
  }
  try {
    await forgetInstance(kv.client(ringCodec), ring.key, id);
  } catch (error) {
    if (error instanceof UnknownInstanceError) return await sendText(reply, 404, error.message);
    throw error;
  }
  await markForgotten(context.watch, [id]);
  recordForgotten({ log: context.log, kv, client: request.ip }, ring.name, id);
  await reply.code(302).header('location', '#').send('');
}

/** Why the instance may be alive, unless the request forces its removal. */
function objectionOf(
  { watch }: HttpContext,
  { key }: KnownRing,
  request: FastifyRequest,
  id: string,
): string | undefined {
  if (switchOf(request, 'force')) return undefined;
  const ring = watch.ring(key);
  if (ring === undefined) return `${id} may be alive: this node does not watch its ring.`;
  return forgetBlockedReasons(watch, ring, [id])[0];
}

function isBrowser({ headers }: FastifyRequest): boolean {
  return headers.accept?.includes('text/html') === true;
}
