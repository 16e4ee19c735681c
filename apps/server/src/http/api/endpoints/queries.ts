import * as z from 'zod';

const time = z.coerce.number().min(0).max(8.64e15).optional();

/** Parameters that several endpoints take. */
export const ring = z
  .string()
  .optional()
  .describe('Name or key of a ring. Default: that of this node.');
export const at = time.describe('Unix milliseconds: answers as it was then. Default: now.');
export const from = time.describe('Unix milliseconds. Default: from the beginning.');
export const to = time.describe('Unix milliseconds. Default: until now.');
