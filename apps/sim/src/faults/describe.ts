import { isRecord } from '@ml/runtime/internal';
import { seconds } from '../format.ts';
import type { Latency } from './link-text.ts';
import type { TimelineEntry } from './timeline.ts';

const TIMING_KEYS: readonly string[] = ['at', 'for', 'every', 'times', 'mode'];
const SHARE_KEYS: readonly string[] = ['loss', 'duplicate', 'reorder', 'corrupt'];
const COUNT_KEYS: readonly string[] = ['add', 'remove', 'to', 'surge', 'crashes'];
/** Values that go without saying. */
const USUAL: Readonly<Record<string, unknown>> = {
  add: 0,
  remove: 0,
  disk: 'kept',
  graceful: true,
};

/** What an entry of a timeline does, in one line: `kill node-3`, `partition zone a | rest`, `link loss 1%`. */
export function described(entry: TimelineEntry): string {
  const [verb, details] = verbOf(entry);
  const mode = entry.mode === undefined ? '' : ` (${entry.mode})`;
  if (typeof details === 'string')
    return verb === 'note' ? `note: ${details}` : `${verb} ${details}`;
  if (!isRecord(details) || Array.isArray(details))
    return `${verb} ${valueText('to', details)}${mode}`;
  const parts = Object.entries(details)
    .filter(([key, value]) => value !== undefined && value !== USUAL[key])
    .map(([key, value]) =>
      `${key === 'nodes' || key === 'fault' ? '' : key} ${valueText(key, value)}`.trim(),
    );
  return `${verb} ${parts.join(', ')}${mode}`.trim();
}

/** The key of an entry that says what happens, and its value. */
export function verbOf(entry: object): readonly [verb: string, details: unknown] {
  const found = Object.entries(entry).find(
    ([key, value]) => value !== undefined && !TIMING_KEYS.includes(key),
  );
  return found ?? ['nothing', ''];
}

function valueText(key: string, value: unknown): string {
  if (Array.isArray(value)) {
    return value.map((item) => valueText(key, item)).join(value.some(Array.isArray) ? ' | ' : ', ');
  }
  // The schema gives this key no other type.
  if (key === 'latency') return latencyText(value as Latency);
  if (typeof value !== 'number') return typeof value === 'string' ? value : JSON.stringify(value);
  if (SHARE_KEYS.includes(key)) return `${Number((value * 100).toFixed(2))}%`;
  if (key === 'bandwidth') return `${value / 1000}kB/s`;
  return COUNT_KEYS.includes(key)
    ? String(value)
    : `${value < 0 ? '-' : ''}${seconds(Math.abs(value))}`;
}

function latencyText(latency: Latency): string {
  switch (latency.type) {
    case 'fixed':
      return seconds(latency.ms);
    case 'uniform':
      return `${seconds(latency.minMs)} to ${seconds(latency.maxMs)}`;
    case 'exponential':
      return `${seconds(latency.meanMs)} on average`;
    default:
      return `${seconds(latency.medianMs)} in the median`;
  }
}
