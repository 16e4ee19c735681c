import * as z from 'zod';
import { problemSchema } from '../../contract/schema/common.ts';
import { isGuarded } from '../guard.ts';
import type { Endpoint, OtherContent } from './endpoint.ts';

/** The OpenAPI 3.1 document of the endpoints, made of their schemas. */
export function openApi(endpoints: readonly Endpoint[], version: string): object {
  const paths: Record<string, Record<string, object>> = {};
  for (const endpoint of endpoints) {
    const path = `/api/v1${endpoint.path}`;
    paths[path] = { ...paths[path], [endpoint.method.toLowerCase()]: operation(endpoint) };
  }
  const { schemas } = z.toJSONSchema(z.globalRegistry, {
    uri: componentOf,
    override: ({ jsonSchema }) => {
      // Generators refuse `items: false` in a tuple, and `maxItems` says the same.
      if (jsonSchema.items === false) delete jsonSchema.items;
    },
  });
  return {
    openapi: '3.1.1',
    info: {
      title: 'ml-server',
      version,
      description:
        'A cluster, its rings and its store as one member sees them. Times are Unix milliseconds, shares go from 0 to 1.',
    },
    paths,
    components: {
      schemas: Object.fromEntries(Object.entries(schemas).map(withoutId)),
      securitySchemes: {
        adminToken: {
          type: 'http',
          scheme: 'bearer',
          description:
            'A token of -server.admin-token-file. It is needed if that flag is set. For reads, a token of -server.read-token-file is enough.',
        },
      },
    },
  };
}

function operation({ method, path, summary, query, body, answer, readsOnly }: Endpoint): object {
  const parameters = Object.entries(query.shape).map(([name, schema]) => ({
    in: 'query',
    name,
    required: !schema.safeParse(undefined).success,
    schema: inline(schema),
  }));
  const rest = /\{(\w+)\}$/.exec(path)?.[1];
  if (rest !== undefined) {
    parameters.push({ in: 'path', name: rest, required: true, schema: { type: 'string' } });
  }
  return {
    operationId: operationId(method, path),
    summary,
    // The empty alternative makes the token optional.
    ...(((method !== 'GET' && readsOnly !== true) || isGuarded(`/api/v1${path}`)) && {
      security: [{ adminToken: [] }, {}],
    }),
    ...(parameters.length > 0 && { parameters }),
    ...(body && {
      requestBody: { required: true, content: { 'application/json': { schema: refTo(body) } } },
    }),
    responses: {
      200: 'contentType' in answer ? otherContent(answer) : jsonContent(summary, answer),
      default: {
        description: 'What went wrong, and what to do.',
        content: { 'application/problem+json': { schema: refTo(problemSchema) } },
      },
    },
  };
}

/** `GET /kv/{key}` is `getKvByKey`. Generated clients name their functions so. */
function operationId(method: string, path: string): string {
  const words = path.replace('{', 'by-').match(/\w+/g) ?? [];
  return (
    method.toLowerCase() + words.map((word) => word[0]?.toUpperCase() + word.slice(1)).join('')
  );
}

function jsonContent(description: string, answer: z.ZodType): object {
  return { description, content: { 'application/json': { schema: refTo(answer) } } };
}

function otherContent(answer: OtherContent) {
  const { contentType, description } = answer;
  if (answer.events === undefined) return { description, content: { [contentType]: {} } };
  const events = Object.entries(answer.events).map(([name, schema]) => [name, refTo(schema)]);
  return {
    description,
    content: { [contentType]: { 'x-events': Object.fromEntries(events) } },
  };
}

function componentOf(id: string): string {
  return `#/components/schemas/${id}`;
}

/** Schemas of requests and answers have a name, under which the document lists them. */
function refTo(schema: z.ZodType): object {
  return { $ref: componentOf(schema.meta()?.id ?? '') };
}

function inline(schema: z.core.$ZodType): object {
  const { $schema: _, ...rest } = z.toJSONSchema(schema);
  return rest;
}

function withoutId([id, { $schema, $id, ...schema }]: [string, z.core.JSONSchema.BaseSchema]) {
  return [id, schema] as const;
}
