import * as z from 'zod';
import { MAX_TASKS_PER_PAGE } from '../../../contract/constants.ts';
import { tasksSchema } from '../../../contract/schema/tasks.ts';
import { pageOf } from '../../../verdicts/task-summary.ts';
import { type Endpoint, endpoint } from '../endpoint.ts';
import { ringOf } from '../which-ring.ts';
import { ring } from './queries.ts';

const integer = z.coerce.number().int().min(0);

export const tasksEndpoint: Endpoint = endpoint({
  method: 'GET',
  path: '/tasks',
  summary: 'The tasks of runPerKey() in a ring, as its workers report them',
  query: z.object({
    ring,
    search: z
      .string()
      .default('')
      .describe('A part of a key or of the id of a worker, or a state.'),
    offset: integer.default(0).describe('How many matches to skip.'),
    limit: integer.max(MAX_TASKS_PER_PAGE).default(100),
  }),
  answer: tasksSchema,
  run: async ({ watch, surveys, query }) =>
    pageOf(await surveys.of(ringOf(watch, query.ring)), query),
});
