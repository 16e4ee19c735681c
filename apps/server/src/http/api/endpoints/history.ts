import { Readable } from 'node:stream';
import * as z from 'zod';
import { ProblemError } from '../../../contract/problem.ts';
import { eventSchemas } from '../../../contract/schema/events.ts';
import { type JournalView, journalSchema, seriesSchema } from '../../../contract/schema/history.ts';
import { isMemberOf } from '../../../member/member-name.ts';
import { journalViews } from '../../../verdicts/journal-view.ts';
import { seriesView } from '../../../verdicts/series-view.ts';
import { type Endpoint, endpoint } from '../endpoint.ts';
import { ringOf } from '../which-ring.ts';
import { from, ring, to } from './queries.ts';

/** Readers of events at the same time. */
const MAX_READERS = 200;

const journal = endpoint({
  method: 'GET',
  path: '/journal',
  summary: 'Recent events of members, instances and keys',
  query: z.object({
    from,
    to,
    id: z.string().optional().describe('Only of this instance and its member.'),
    limit: z.coerce.number().int().min(0).optional(),
  }),
  answer: journalSchema,
  run: ({ watch, query }) => {
    const { id, limit } = query;
    const entries = journalViews(watch.cluster.journal.entries({ untilUnixMs: query.to }))
      .filter(({ t }) => t >= (query.from ?? 0))
      .filter((entry) => id === undefined || isMemberOf(entry.id, id))
      .slice(0, limit);
    return { startedAt: watch.startUnixMs, entries } satisfies JournalView;
  },
});

const series = endpoint({
  method: 'GET',
  path: '/series',
  summary: 'Heartbeat ages and delays in the last hour',
  query: z.object({ ring, from, to }),
  answer: seriesSchema,
  run: ({ watch, query }) => seriesView(ringOf(watch, query.ring).series, query),
});

const events = endpoint({
  method: 'GET',
  path: '/events',
  summary: 'What changes in a ring, as server-sent events',
  query: z.object({ ring }),
  answer: {
    contentType: 'text/event-stream',
    events: eventSchemas,
    description:
      'The first event has the whole answer of /cluster. Open the stream before you read the rest, so that no change is missed.',
  },
  run: async ({ watch, feeds, query, reply }) => {
    const shown = ringOf(watch, query.ring);
    if (feeds.readers >= MAX_READERS) {
      throw new ProblemError({
        status: 503,
        title: 'Too many readers',
        detail: `${MAX_READERS} clients read the events of this node already.`,
        next: 'Ask another node, or close unused console tabs.',
      });
    }
    const gone = new AbortController();
    reply.raw.once('close', () => gone.abort());
    return await reply
      .type('text/event-stream')
      .header('cache-control', 'no-store')
      .send(Readable.from(feeds.read(shown, gone.signal), { objectMode: false }));
  },
});

/** The journal, the time series and the event stream. */
export const historyEndpoints: readonly Endpoint[] = [journal, series, events];
