import { unknownOption } from '@ml/runtime/internal';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { ProblemError } from '../contract/problem.ts';

declare module 'fastify' {
  interface FastifyContextConfig {
    /** The names in the query or the form that the route takes. Default: it reads neither, as a probe's target. */
    readonly parameters?: readonly string[];
  }
}

/** Limit for the body of a request, in bytes. */
export const MAX_FORM_BYTES = 65_536;

/** Makes a server read the bodies of HTML forms. */
export function acceptForms(app: FastifyInstance): void {
  app.addContentTypeParser(
    'application/x-www-form-urlencoded',
    { parseAs: 'string', bodyLimit: MAX_FORM_BYTES },
    (_request, body, done) => done(null, new URLSearchParams(String(body))),
  );
}

/** A misspelt parameter would get the answer to another question, such as a restart gate's yes. */
export function refuseUnknownParameters(app: FastifyInstance): void {
  app.addHook('preHandler', ({ routeOptions, query, body }, _reply, done) => {
    const { parameters } = routeOptions.config;
    if (parameters === undefined) return done();
    const form = body instanceof URLSearchParams ? Object.fromEntries(body) : {};
    const fault = unknownOption(form, parameters) ?? unknownOption(Object(query), parameters);
    if (fault === undefined) return done();
    const detail = fault.replace('option', 'parameter').replace(/use $/, 'this request takes none');
    done(parameterProblem(detail));
  });
}

/** The options of a route that takes these parameters. */
export function taking(...parameters: readonly string[]): {
  readonly config: { readonly parameters: readonly string[] };
} {
  return { config: { parameters } };
}

/** A parameter that is `true` or `false`. Default false. @throws {ProblemError} for another value */
export function switchOf(request: FastifyRequest, name: string): boolean {
  const text = parameter(request, name) ?? 'false';
  if (text === 'true' || text === 'false') return text === 'true';
  throw parameterProblem(`${name} is ${JSON.stringify(text)}; use true or false`);
}

export function parameterProblem(detail: string): ProblemError {
  const next = 'See /api/v1/openapi.json for what this request takes.';
  return new ProblemError({ status: 400, title: 'The parameters cannot be used', detail, next });
}

/** A parameter from the query or, if it is not there, from the form in the body. */
export function parameter(request: FastifyRequest, name: string): string | undefined {
  const query = new URL(request.url, 'http://node').searchParams.get(name);
  if (query !== null) return query;
  const { body } = request;
  return body instanceof URLSearchParams ? (body.get(name) ?? undefined) : undefined;
}
