import * as z from 'zod';

/**
 * The files of this folder describe all requests and responses of `/api/v1`. Types and the OpenAPI document
 * are derived from them. Browser code may import the types, never the schemas. Times are Unix milliseconds by the clock
 * of the answering node, shares go from 0 to 1.
 */

/** What a schema describes, deeply read-only. */
type Immutable<T> = unknown extends T ? T : { readonly [K in keyof T]: Immutable<T[K]> };
export type Described<T extends z.ZodType> = Immutable<z.output<T>>;

export const unixMs = z.number().describe('Unix milliseconds');
export const count = z.int().min(0);
export const share = z.number().min(0).max(1);
export const token = z.int().min(0).max(4_294_967_295);

export const assumed = z
  .string()
  .optional()
  .describe(
    'Present if the answer rests on assumed settings: which, and the flags that settle them.',
  );

// ---- Errors: problem documents as in RFC 9457 ----

export const awaitedSchema = z
  .array(z.object({ ring: z.string(), id: z.string(), zone: z.string() }))
  .describe('Instances that have left a ring, by its key, and have not returned.');
export type Awaited = Described<typeof awaitedSchema>;

export const problemSchema = z
  .object({
    type: z.string().describe('Always about:blank: the title says what kind of problem it is.'),
    title: z.string().describe('What went wrong, in a few words.'),
    status: z.int(),
    detail: z.string().describe('The cause, with the values that led to it.'),
    next: z.string().describe('What to do about it.'),
    awaited: awaitedSchema.optional(),
  })
  .meta({ id: 'Problem' });
export type Problem = Described<typeof problemSchema>;
