import { type ParseArgsConfig, parseArgs } from 'node:util';
import { errorMessage } from '@ml/runtime';
import { nearest } from '@ml/runtime/internal';
import type * as z from 'zod';
import { SimUsageError } from '../errors.ts';
import { byteAmount, duration, share } from '../values.ts';

/** A flag of a command. Of a flag that is given twice the last one counts, unless it is `repeatable`. */
interface FlagSpec {
  /** What stands for the value in the help. A flag without it takes no value. */
  readonly value?: string;
  readonly repeatable?: boolean;
  readonly help: string;
}

/** All flags of a command by name, without dashes. */
export type FlagTable = Readonly<Record<string, FlagSpec>>;

interface Range {
  readonly least: number;
  readonly most?: number;
}

/** The flags and arguments of a command, as they were given. All methods throw a SimUsageError for a bad value. */
export class Flags {
  /** Arguments that are not flags. */
  readonly positionals: readonly string[];
  /** Those of them that stand after `--`. */
  readonly rest: readonly string[];
  readonly #given: Readonly<Record<string, unknown>>;

  /** @throws {SimUsageError} for flags that are not in the table */
  constructor(command: string, argv: readonly string[], table: FlagTable) {
    refuseUnknown(command, argv, Object.keys(table));
    this.rest = argv.includes('--') ? argv.slice(argv.indexOf('--') + 1) : [];
    const options = Object.fromEntries(
      Object.entries(table).map(([flag, spec]) => [flag, optionOf(spec)] as const),
    );
    try {
      const { values, positionals } = parseArgs({
        args: [...argv],
        options,
        allowPositionals: true,
      });
      this.#given = values;
      this.positionals = positionals;
    } catch (error) {
      const reason = errorMessage(error);
      throw new SimUsageError(`${command}: ${reason}`, { cause: error });
    }
  }

  /** Whether a switch was given. */
  has(flag: string): boolean {
    return this.#given[flag] === true;
  }

  /** The value of a flag; undefined when it was not given. */
  text(flag: string): string | undefined {
    return this.texts(flag).at(-1);
  }

  /** All values of a flag, in order. */
  texts(flag: string): readonly string[] {
    const given = this.#given[flag];
    return given === undefined ? [] : [given].flat().map(String);
  }

  /** An integer in a range. */
  number(flag: string, range: Range): number | undefined {
    const text = this.text(flag);
    return text === undefined ? undefined : wholeNumber(`--${flag}`, text, range);
  }

  /** A duration in a range, in milliseconds. */
  duration(flag: string, { least, most }: Required<Range>): number | undefined {
    const form = `a duration from ${least}ms to ${most}ms, as in 500ms, 30s or 5m`;
    return this.#value(flag, { schema: duration, least, most, form });
  }

  /** A share: `0.1%` or `0.001`. */
  share(flag: string, most: number): number | undefined {
    const form = `a fraction from 0% to ${most * 100}%, as in 0.1% or 0.001`;
    return this.#value(flag, { schema: share, least: 0, most, form });
  }

  /** Bytes per second: `50kB/s`. */
  bytesPerSecond(flag: string): number | undefined {
    const form = 'bytes per second above 0, as in 500, 50kB/s or 1MB/s';
    const most = Number.POSITIVE_INFINITY;
    return this.#value(flag, { schema: byteAmount, least: Number.MIN_VALUE, most, form });
  }

  #value(
    flag: string,
    wanted: Required<Range> & { readonly schema: z.ZodType<number>; readonly form: string },
  ): number | undefined {
    const text = this.text(flag);
    if (text === undefined) return undefined;
    const { schema, least, most, form } = wanted;
    const read = schema.safeParse(schema === share && /^[\d.]+$/.test(text) ? Number(text) : text);
    if (read.success && read.data >= least && read.data <= most) return read.data;
    throw new SimUsageError(`--${flag} takes ${form}, not ${JSON.stringify(text)}`);
  }
}

/** Reads an integer. `name` stands in the message. @throws {SimUsageError} when it is none, or out of range */
function wholeNumber(name: string, text: string, { least, most }: Range): number {
  const value = Number(text);
  const fits = Number.isSafeInteger(value) && value >= least && value <= (most ?? value);
  if (/^\d+$/.test(text) && fits) return value;
  const upTo = most === undefined ? '' : ` to ${most}`;
  throw new SimUsageError(
    `${name} takes an integer from ${least}${upTo}, not ${JSON.stringify(text)}`,
  );
}

function optionOf({
  value,
  repeatable = false,
}: FlagSpec): NonNullable<ParseArgsConfig['options']>[string] {
  return value === undefined ? { type: 'boolean' } : { type: 'string', multiple: repeatable };
}

function refuseUnknown(command: string, argv: readonly string[], known: readonly string[]): void {
  const end = argv.indexOf('--');
  for (const argument of end < 0 ? argv : argv.slice(0, end)) {
    const name = /^--?([a-zA-Z][^=]*)/.exec(argument)?.[1];
    if (name === undefined || (known.includes(name) && argument.startsWith('--'))) continue;
    const meant = nearest(name, known).map((flag) => `--${flag}`);
    const hint = meant.length > 0 ? `did you mean ${meant.join(' or ')}? ` : '';
    throw new SimUsageError(
      `${command} has no flag ${JSON.stringify(argument.split('=', 1)[0])}: ${hint}it takes ${known.map((flag) => `--${flag}`).join(', ')}`,
    );
  }
}
