import { parseDuration } from '@ml/config/internal';
import * as z from 'zod';

// Values in scenario files and flags.

const DURATION = /^((\d+(\.\d*)?|\.\d+)(ns|us|µs|ms|s|m|h))+$|^0$/;
const DURATION_FORM = 'write a duration such as 500ms, 30s or 5m';
const SIGNED_DURATION_FORM = 'write a duration such as 1h or -90s';
const SHARE_FORM = 'write a fraction such as 1% or 0.01';
const BYTES = /^(\d+(?:\.\d+)?)(B|kB|MB|GB)?(?:\/s)?$/;
const BYTE_UNITS: Readonly<Record<string, number>> = { B: 1, kB: 1e3, MB: 1e6, GB: 1e9 };

/** A duration as Go writes it, in milliseconds. */
export const duration: z.ZodType<number, string> = z
  .string(DURATION_FORM)
  .regex(DURATION, DURATION_FORM)
  .transform((text) => parseDuration(text) ?? 0)
  .meta({ description: 'A duration: 500ms, 30s, 5m.' });

/** A duration that may also be negative, in milliseconds. */
export const signedDuration: z.ZodType<number, string> = z
  .string(SIGNED_DURATION_FORM)
  .regex(/^-?(((\d+(\.\d*)?|\.\d+)(ns|us|µs|ms|s|m|h))+|0)$/, SIGNED_DURATION_FORM)
  .transform((text) => parseDuration(text) ?? 0)
  .meta({ description: 'A duration that may be negative: 1h, -90s.' });

/** A share from 0 to 1, written as 0.01 or "1%". The number 1 is 100%. */
export const share: z.ZodType<number, number | string> = z
  .union(
    [
      z.number().min(0, SHARE_FORM).max(1, SHARE_FORM),
      z
        .string()
        .regex(/^(100|\d{1,2}(\.\d+)?)%$/)
        .transform((text) => Number(text.slice(0, -1)) / 100),
    ],
    { error: SHARE_FORM },
  )
  .meta({ description: 'A share: 1% or 0.01.' });

/** A number of bytes, written as 500, 64kB or 10MB/s. */
export const byteAmount: z.ZodType<number, number | string> = z
  .union([z.number().min(0), z.string().regex(BYTES).transform(bytesOf)], {
    error: 'write an amount of bytes such as 500, 64kB or 10MB',
  })
  .meta({ description: 'An amount of bytes: 500, 64kB, 10MB.' });

function bytesOf(text: string): number {
  const [, digits = '0', unit = 'B'] = BYTES.exec(text) ?? [];
  return Number(digits) * (BYTE_UNITS[unit] ?? 1);
}
