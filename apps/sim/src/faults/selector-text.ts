import * as z from 'zod';
import { SELECTOR_FORMS } from './select.ts';

/** Strings that each stand for some nodes, see {@link SELECTOR_FORMS}. */
export type Selector = readonly string[];

/** Reads a {@link Selector}. */
export const selector: z.ZodType<Selector, string | readonly string[]> = z
  .union(
    [
      z
        .string()
        .min(1)
        .transform((text) => [text]),
      z.array(z.string().min(1)).min(1),
    ],
    {
      error: `write ${SELECTOR_FORMS}, or a list of these`,
    },
  )
  .meta({ description: `Which nodes: ${SELECTOR_FORMS}, or a list of these.` });

/** Reads a block of options, or a selector alone, which stands for a block with only that `key`. */
export function orSelector<T>(block: z.ZodType<T>, key = 'nodes'): z.ZodType<T, unknown> {
  const error = `write ${SELECTOR_FORMS}, a list of these, or a block with "${key}"`;
  return z.union([block, selector.transform((texts) => block.parse({ [key]: texts }))], { error });
}
