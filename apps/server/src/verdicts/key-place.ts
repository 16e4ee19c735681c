import { encodeUtf8, fnv1, fnv1a } from '@ml/wire';
import { concatBytes } from '@ml/wire/internal';
import { ProblemError } from '../contract/problem.ts';
import type { KeyHash } from '../contract/schema/owners.ts';

/** How keys are given. */
export interface KeyFormat {
  readonly hash: KeyHash;
  readonly tenant: string | undefined;
  /** The caller has chosen the hash, so a key without braces is meant as it is. */
  readonly isChosen?: boolean;
}

/** Where a key is on the ring. @throws {ProblemError} */
export function keyPlace(key: string | number, format: KeyFormat): number {
  const text = String(key);
  const { hash } = format;
  switch (hash) {
    case 'fnv1a-32':
      return fnv1a(encodeUtf8(text));
    case 'fnv1-32':
      return fnv1(encodeUtf8(text));
    case 'tenant-labels': {
      const isRaw = format.isChosen === true && !text.includes('{');
      return fnv1(encodeUtf8(tenantOf(format) + (isRaw ? text : streamText(streamLabels(text)))));
    }
    case 'mimir-series':
      return fnv1(encodeUtf8(tenantOf(format) + seriesText(text)));
    case 'trace-id':
      return fnv1(concatBytes([encodeUtf8(tenantOf(format)), traceBytes(text)]));
    case 'block-id':
      return fnv1(ulidBytes(text));
    case 'token':
      return placeOf(key);
    default:
      return hash satisfies never;
  }
}

function tenantOf({ hash, tenant }: KeyFormat): string {
  if (tenant !== undefined) return tenant;
  throw noTenant(`The hash ${hash} begins with the tenant, and none was given.`);
}

export function noTenant(detail: string): ProblemError {
  const next = 'Add tenant=<name>, or --tenant on the command line.';
  return new ProblemError({ status: 400, title: 'No tenant', detail, next });
}

const SELECTOR = /^\s*([\w:]*)\s*(?:\{(.*)\}\s*)?$/s;
const LABEL = /\s*([\w.]+)\s*=\s*("(?:[^"\\]|\\.)*")\s*(?:,\s*|$)/gy;

/**
 * Names and quoted values of `metric{name="value"}`, sorted by name as the products do. Empty labels do not count.
 * Undefined for any other text, and for a set without labels or with a name twice.
 */
function labelsOf(text: string): readonly (readonly [string, string])[] | undefined {
  const [isSelector, metric, inside = ''] = SELECTOR.exec(text) ?? [];
  const matches = [...inside.matchAll(LABEL)];
  if (!isSelector || matches.map(([all]) => all).join('') !== inside) return undefined;
  const labels = matches
    .map(([, name = '', quoted = '']) => [name, quoted] as const)
    .concat(metric ? [['__name__', `"${metric}"`]] : [])
    .filter(([, quoted]) => quoted !== '""')
    .sort(([a], [b]) => (a < b ? -1 : 1));
  return labels.length > 0 && new Map(labels).size === labels.length ? labels : undefined;
}

/** The labels of a stream or of a profile series. @throws {ProblemError} for other text, whose hash would name the wrong instances */
function streamLabels(text: string): NonNullable<ReturnType<typeof labelsOf>> {
  const labels = text.includes('{') ? labelsOf(text) : undefined;
  if (labels !== undefined) return labels;
  throw wrongKey(
    text,
    'all labels of a series as a query shows them, in the form {name="value", …}. A name for /ingest is not enough, because the product adds labels to it',
  );
}

/** `{a="1", b="2"}`. */
function streamText(labels: Iterable<readonly [string, string]>): string {
  return `{${[...labels].map(([name, quoted]) => `${name}=${quoted}`).join(', ')}}`;
}

/** Labels that Pyroscope's ingesters add after the distributor has hashed a series. */
const ADDED_BY_INGESTERS = /^__(profile_type|type|unit|period_type|period_unit|service_name)__$/;

/**
 * A Pyroscope series as its distributor hashes it, from the labels that a query shows. `__delta__` is hashed but never
 * stored. `/ingest` and OTLP set it to false, and leave a label that tells; other clients may set it too.
 * @throws {ProblemError} for a selector without a profile type or a service, which cannot have all labels of a series
 */
export function pyroscopeSeries(text: string): { readonly key: string; readonly note?: string } {
  const given = streamLabels(text);
  const labels = new Map(given.filter(([name]) => !ADDED_BY_INGESTERS.test(name)));
  // A selector begins with the profile type, whose first part is the name.
  const type = labels.get('__name__') ?? new Map(given).get('__profile_type__');
  if (type === undefined || !labels.has('service_name'))
    throw wrongKey(
      text,
      'a series with all its labels, __name__ and service_name included: fewer labels have another token',
    );
  labels.set('__name__', type.replace(/:.*"$/s, '"'));
  const isStated = /[{,]\s*__delta__\s*=/.test(text);
  const isSet = labels.has('pyroscope_spy') || labels.has('__otel__');
  if (!isStated && isSet) labels.set('__delta__', '"false"');
  const key = streamText(labels);
  if (isStated) return { key };
  const note = isSet
    ? 'Assumed: the series was sent with __delta__="false", as /ingest and OTLP do. Pyroscope hashes that label but does not store it. If it had none, add __delta__="".'
    : 'Assumed: the series was sent without __delta__. Pyroscope hashes that label but does not store it. If it came through /ingest or OTLP, or from an agent that sends deltas, add __delta__="false".';
  return { key, note };
}

/** `a1b2`. */
function seriesText(text: string): string {
  try {
    const labels = labelsOf(text);
    if (labels) return labels.map(([name, quoted]) => name + JSON.parse(quoted)).join('');
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
  }
  throw wrongKey(text, 'a series such as up{job="api"}');
}

/** Tempo shows trace ids without their leading zeros. */
function traceBytes(text: string): Uint8Array {
  if (!/^[0-9a-f]{1,32}$/i.test(text)) throw wrongKey(text, 'a trace id of up to 32 hex digits');
  return Buffer.from(text.padStart(32, '0'), 'hex');
}

const CROCKFORD = '0123456789ABCDEFGHJKMNPQRSTVWXYZ';

function ulidBytes(text: string): Uint8Array {
  if (!/^[0-7][0-9A-HJKMNP-TV-Z]{25}$/i.test(text)) throw wrongKey(text, 'the ULID of a block');
  const value = [...text.toUpperCase()].reduce(
    (sum, digit) => sum * 32n + BigInt(CROCKFORD.indexOf(digit)),
    0n,
  );
  return Buffer.from(value.toString(16).padStart(32, '0'), 'hex');
}

function wrongKey(key: string, expected: string): ProblemError {
  return new ProblemError({
    status: 400,
    title: 'Not a key of this ring',
    detail: `The key is ${JSON.stringify(key.slice(0, 200))}, but this ring takes ${expected}.`,
    next: 'Correct the key, or name another hash.',
  });
}

function placeOf(key: string | number): number {
  const isNumber = typeof key === 'number' || /^(\d+|0x[0-9a-f]+)$/i.test(key);
  const place = isNumber ? Number(key) : Number.NaN;
  if (Number.isInteger(place) && place >= 0 && place <= 0xffffffff) return place;
  throw new ProblemError({
    status: 400,
    title: 'Not a token',
    detail: `The key is ${JSON.stringify(key)}, but with hash=token it must be a whole number from 0 to 4294967295.`,
    next: 'Leave out hash=token to look up a string.',
  });
}
