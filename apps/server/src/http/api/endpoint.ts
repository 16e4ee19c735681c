import { isRecord } from '@ml/runtime/internal';
import type { FastifyReply, FastifyRequest } from 'fastify';
import * as z from 'zod';
import { DOT_KEYS, KEY_PLACEHOLDER } from '../../contract/key-path.ts';
import { ProblemError } from '../../contract/problem.ts';
import type { ClusterWatch } from '../../watch/cluster-watch.ts';
import type { HttpContext } from '../context.ts';
import { parameterProblem } from '../form.ts';
import type { EventFeeds } from './event-feed.ts';
import type { TaskSurveys } from './task-surveys.ts';
import { parseBody } from './value-input.ts';

/** What an endpoint answers that is not JSON. */
export interface OtherContent {
  readonly contentType: string;
  readonly description: string;
  /** For server-sent events: the data of each. */
  readonly events?: Readonly<Record<string, z.ZodType>>;
}

/** What describes an endpoint in the OpenAPI document. */
export interface EndpointSpec<Q extends z.ZodObject, B extends z.ZodType> {
  readonly method: 'GET' | 'POST' | 'PUT' | 'DELETE';
  /** Below `/api/v1`. A last part in braces stands for all that follows. */
  readonly path: string;
  readonly summary: string;
  readonly query: Q;
  readonly body?: B;
  /** Decodes the bytes of the body before its schema checks it. Default: {@link parseBody}. */
  readonly parseBody?: (body: unknown) => unknown;
  readonly answer: z.ZodType | OtherContent;
  /** Whether a POST only reads, so that anybody who may read may send it. */
  readonly readsOnly?: boolean;
}

/** What endpoints read from. */
interface Sources {
  readonly context: HttpContext;
  readonly watch: ClusterWatch;
  readonly feeds: EventFeeds;
  readonly surveys: TaskSurveys;
}

/** A request that fits the description. */
interface Call<Q extends z.ZodObject, B extends z.ZodType> extends Sources {
  readonly query: z.output<Q>;
  readonly body: z.output<B>;
  /** The part of the path that the last part in braces stands for; otherwise empty. */
  readonly rest: string;
  readonly request: FastifyRequest;
  readonly reply: FastifyReply;
}

/** One operation of the API. */
export interface Endpoint extends EndpointSpec<z.ZodObject, z.ZodType> {
  /** The answer as an object or as JSON text, or undefined if it was sent already. @throws {ProblemError} */
  handle(sources: Sources, request: FastifyRequest, reply: FastifyReply): unknown;
}

const dotKeyQuery = z.object({
  name: z
    .enum(DOT_KEYS)
    .optional()
    .describe(`The key . or .., which a path cannot hold. Write ${KEY_PLACEHOLDER} in the path.`),
});

/** An endpoint whose function gets only requests that fit. */
export function endpoint<Q extends z.ZodObject, B extends z.ZodType = z.ZodType>(
  spec: EndpointSpec<Q, B> & { readonly run: (call: Call<Q, B>) => unknown },
): Endpoint {
  const { run, ...rest } = spec;
  const query = spec.path.endsWith('{key}') ? spec.query.extend(dotKeyQuery.shape) : spec.query;
  return {
    ...rest,
    query,
    handle: (sources, request, reply) =>
      run({
        query: parseQuery(query, request.query),
        body:
          spec.body && parse(spec.body, (spec.parseBody ?? parseBody)(request.body), 'The body'),
        rest: restOf(request),
        request,
        reply,
        ...sources,
      } as Call<Q, B>),
  };
}

/**
 * Only a text may be empty. In `?replicas=$N`, an unset variable must neither take the default nor count as 0.
 * @throws {ProblemError}
 */
function parseQuery<Q extends z.ZodObject>(schema: Q, query: unknown): z.output<Q> {
  for (const [name, value] of isRecord(query) ? Object.entries(query) : []) {
    if (
      String(value).trim() === '' &&
      typeof schema.shape[name]?.safeParse(value).data !== 'string'
    )
      throw parameterProblem(`${name} is empty; give a value, or leave it out`);
  }
  return parse(schema, query, 'The parameters');
}

/** @throws {ProblemError} if the path and the parameter name two keys */
function restOf({ params, query }: FastifyRequest): string {
  const rest = isRecord(params) && typeof params['*'] === 'string' ? params['*'] : '';
  const name = isRecord(query) ? query['name'] : undefined;
  if (typeof name !== 'string') return rest;
  if (rest === KEY_PLACEHOLDER) return name;
  throw parameterProblem(`name gives the key, so the path must end in /${KEY_PLACEHOLDER}`);
}

/** @throws {ProblemError} when the text is no JSON that fits the schema */
export function parseJson<T extends z.ZodType>(schema: T, text: string, what: string): z.output<T> {
  try {
    return parse(schema, JSON.parse(text), what);
  } catch (error) {
    if (error instanceof SyntaxError) return parse(schema, text, what);
    throw error;
  }
}

/** @throws {ProblemError} when the value does not fit the schema */
function parse<T extends z.ZodType>(schema: T, value: unknown, what: string): z.output<T> {
  const result = schema.safeParse(value);
  if (result.success) return result.data;
  const errors = result.error.issues.map(({ path, message }) =>
    path.length === 0 ? message : `${path.join('.')}: ${message}`,
  );
  throw new ProblemError({
    status: 400,
    title: `${what} cannot be used`,
    detail: errors.slice(0, 5).join('; '),
    next: 'See /api/v1/openapi.json for what this request takes.',
  });
}
