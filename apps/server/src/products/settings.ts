import { bool, ConfigError } from '@ml/config';
import { parseDuration } from '@ml/config/internal';
import { isRecord } from '@ml/runtime/internal';
import type { Place, Settings } from './facts.ts';

/** A value of a product's configuration, and the flag or YAML path that holds it. */
export interface Found {
  readonly text: string;
  readonly origin: string;
}

/** A product's YAML and its flags, which win. */
export class ProductSettings implements Settings {
  /** The flags whose value was asked for. */
  readonly usedFlags: Set<string> = new Set();
  readonly #yaml: unknown;
  readonly #flags: ReadonlyMap<string, string>;

  constructor(yaml: unknown, flags: ReadonlyMap<string, string> = new Map()) {
    this.#yaml = yaml;
    this.#flags = flags;
  }

  /** A list is joined with commas. @throws {ConfigError} for a variable that was not expanded */
  find({ yaml, flag }: Place): Found | undefined {
    const given = flag === undefined ? undefined : this.#flags.get(flag);
    if (flag !== undefined && given !== undefined) {
      this.usedFlags.add(flag);
      return { text: given, origin: `-${flag}` };
    }
    const value = this.#at(yaml);
    if (value === undefined || value === null) return undefined;
    const found = {
      text: isRecord(value) && !Array.isArray(value) ? '{…}' : String(value),
      origin: yaml,
    };
    if (!/\$\{[A-Za-z_]/.test(found.text)) return found;
    throw wrongValue(found, 'but variables are not replaced: add -config.expand-env');
  }

  text(place: Place): string | undefined {
    return this.find(place)?.text;
  }

  /** @throws {ConfigError} */
  bool(place: Place): boolean | undefined {
    const found = this.find(place);
    return found && booleanOf(found);
  }

  /** @throws {ConfigError} */
  durationMs(place: Place): number | undefined {
    const found = this.find(place);
    return found && durationOf(found);
  }

  readonly has = (yaml: string): boolean => this.#at(yaml) !== undefined;

  below({ yaml, flag }: Place): ReadonlyMap<string, string> {
    const flags = [...this.#flags]
      .filter(([name]) => flag !== undefined && name.startsWith(flag))
      .map(([name, text]) => [name.slice(flag?.length).replaceAll('-', '_'), text] as const);
    return new Map([...scalarsOf(this.#at(yaml), []), ...flags]);
  }

  #at(path: string): unknown {
    return path
      .split('.')
      .reduce<unknown>((at, key) => (isRecord(at) ? at[key] : undefined), this.#yaml);
  }
}

/** @throws {ConfigError} */
export function booleanOf(found: Found): boolean {
  const { schema, readText } = bool();
  const parsed = schema.safeParse(readText(found.text));
  if (parsed.success) return parsed.data;
  throw wrongValue(found, 'which is not true or false');
}

const HOURS: Readonly<Record<string, number>> = { d: 24, w: 168, y: 8760 };

/** A duration of Go, or of Prometheus, which also has days, weeks and years. @throws {ConfigError} */
export function durationOf(found: Found): number {
  const ms = parseDuration(
    found.text.replace(/(\d+)([dwy])/g, (_, count, unit) => `${count * (HOURS[unit] ?? 0)}h`),
  );
  if (ms !== undefined && ms >= 0) return ms;
  throw wrongValue(found, 'which is not a duration such as 30s or 1m30s');
}

/** @throws {ConfigError} */
export function countOf(found: Found, max: number): number {
  const count = found.text.trim() === '' ? Number.NaN : Number(found.text);
  if (Number.isInteger(count) && count >= 0 && count <= max) return count;
  throw wrongValue(found, `which is not a whole number from 0 to ${max}`);
}

function wrongValue({ text, origin }: Found, wrong: string): ConfigError {
  const message = `${origin} in the product's configuration is ${JSON.stringify(text)}, ${wrong}`;
  return new ConfigError([{ source: 'yaml', message }]);
}

/** Aliases can make a block contain itself. */
const MAX_DEPTH = 8;

function scalarsOf(value: unknown, path: readonly string[]): (readonly [string, string])[] {
  if (value === undefined || value === null || path.length > MAX_DEPTH) return [];
  if (typeof value !== 'object') return [[path.join('.'), String(value)]];
  return Object.entries(value).flatMap(([key, inner]) => scalarsOf(inner, [...path, key]));
}
