import { portOf } from '@ml/kv/internal';
import { PartitionRingDesc, partitionRingCodec, partitionRingStatus } from '@ml/ring/partition';
import type { FastifyInstance } from 'fastify';
import type { HttpContext } from '../context.ts';
import { taking } from '../form.ts';
import { type Html, html } from '../html/html.ts';
import { stateCell } from '../html/state.ts';
import { table } from '../html/table.ts';
import { wantsJson } from '../negotiate.ts';
import { sendJson, sendPage, sendText } from '../page.ts';

/**
 * `/partition-ring` for the first partition ring of the store, `/partition-ring/<key>` for any. R-74
 */
export function partitionRingRoutes(app: FastifyInstance, context: HttpContext): void {
  const { kv } = context.member;
  for (const path of ['/partition-ring', '/partition-ring/*']) {
    app.get<{ Params: { readonly '*'?: string } }>(path, taking(), async (request, reply) => {
      const keys = portOf(kv)
        .status()
        .store.filter(({ codecId, deleted }) => codecId === partitionRingCodec.id && !deleted)
        .map(({ key }) => key);
      const key = request.params['*'] ?? keys[0] ?? '';
      const ring = portOf(kv).entry(key)?.value;
      if (!(ring instanceof PartitionRingDesc)) {
        const known = keys.length === 0 ? 'there are none' : `there are: ${keys.join(', ')}`;
        return await sendText(reply, 404, `no partition ring ${JSON.stringify(key)}; ${known}`);
      }
      if (wantsJson(request.headers.accept))
        return await sendJson(reply, partitionRingStatus(ring));
      const others = keys.filter((other) => other !== key);
      const body = [
        html`<p class="soft">Key <code>${key}</code></p>`,
        partitions(ring),
        others.length > 0 &&
          html`<p>Other partition rings: ${others.map((other) => html`<a href="/partition-ring/${other}">${other}</a> `)}</p>`,
      ];
      return await sendPage(request, reply, { title: 'Partition ring status', body, live: true });
    });
  }
}

function partitions(ring: PartitionRingDesc): Html {
  return table(
    'Partitions by number',
    [
      { name: 'Partition', cell: ({ id }) => id },
      { name: 'State', cell: ({ id }) => stateCell(ring.partition(id)?.state ?? 'Corrupt') },
      { name: 'State changed at', cell: (row) => row.state_timestamp },
      { name: 'Owners', css: 'mono', cell: (row) => (row.owner_ids ?? []).join(', ') },
      { name: 'Tokens', css: 'number', cell: ({ tokens }) => tokens?.length ?? 0 },
    ],
    partitionRingStatus(ring).partitions ?? [],
  );
}
