import { Readable } from 'node:stream';
import { portOf } from '@ml/kv/internal';
import * as z from 'zod';
import { ProblemError } from '../../../contract/problem.ts';
import { eventSchemas } from '../../../contract/schema/events.ts';
import {
  type JournalView,
  journalSchema,
  seriesSchema,
  verdictsSchema,
} from '../../../contract/schema/history.ts';
import { isMemberOf } from '../../../member/member-name.ts';
import { journalViews } from '../../../verdicts/views/journal-view.ts';
import { seriesView } from '../../../verdicts/views/series-view.ts';
import { type Endpoint, endpoint } from '../endpoint.ts';
import { sendEvents } from '../event-stream.ts';
import { ringOf } from '../which-ring.ts';
import { from, ring, to } from './queries.ts';

/** Readers of events at the same time. */
const MAX_READERS = 200;

const journal = endpoint({
  method: 'GET',
  path: '/journal',
  summary: 'Recent events of members, instances, keys and verdicts',
  query: z.object({
    from,
    to,
    id: z.string().optional().describe('Only of this instance and its member.'),
    limit: z.coerce.number().int().min(0).optional(),
  }),
  answer: journalSchema,
  run: ({ watch, query }) => {
    const { id, limit } = query;
    const names = watch.instanceNames;
    const recent = portOf(watch.kv).journal.entries();
    // One rollout of a large cluster fills the journal, and must not erase an outage.
    const kept = new Set(recent);
    const older = [...watch.verdicts.writes.entries, ...watch.verdicts.queries.entries]
      .filter((entry) => !kept.has(entry))
      .sort((a, b) => b.unixMs - a.unixMs);
    const entries = journalViews([...recent, ...older], names)
      .filter(({ t }) => t >= (query.from ?? 0) && t <= (query.to ?? t))
      .filter((entry) => id === undefined || isMemberOf(entry.id, names.of(id)))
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

const verdicts = endpoint({
  method: 'GET',
  path: '/verdicts',
  summary: 'When writes and queries worked or failed, and why',
  query: z.object({ from, to }),
  answer: verdictsSchema,
  run: ({ watch, query: { from = 0, to = Number.POSITIVE_INFINITY } }) => {
    const within = (path: 'writes' | 'queries') =>
      watch.verdicts[path].periods.filter((one) => one.from <= to && (one.to ?? from) >= from);
    return { writes: within('writes'), queries: within('queries') };
  },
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
  run: async ({ context, watch, feeds, query, reply }) => {
    const shown = ringOf(watch, query.ring);
    if (feeds.readers >= MAX_READERS) {
      throw new ProblemError({
        status: 503,
        title: 'Too many readers',
        detail: `${MAX_READERS} clients read the events of this node already.`,
        next: 'Ask another node, or close unused console tabs.',
      });
    }
    const events = feeds.read(shown, context.drain.watch(reply.raw));
    await sendEvents(reply, Readable.from(events, { objectMode: false }));
  },
});

/** The journal, the time series, past verdicts and the event stream. */
export const historyEndpoints: readonly Endpoint[] = [journal, series, verdicts, events];
