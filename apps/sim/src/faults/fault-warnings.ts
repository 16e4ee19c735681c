import { abridged, seconds } from '../format.ts';
import { described } from './describe.ts';
import type { TimelineEntry } from './timeline.ts';
import { selectorsOf } from './verbs.ts';

/** Reports a part of an entry that was not injected, and what to write instead. Reports leave out a `skipped` selector or node. */
export type Warn = (what: string, advice: string, skipped?: string) => void;

/** The advice for a selector that hit nobody. */
export const SELECT_OTHERS = 'select nodes that exist and are in the right state at that time';

/** An occurrence of an entry in messages: `timeline.2 (40s kill node-1)`. */
export function entryName(index: number, atMs: number, entry: TimelineEntry): string {
  return `timeline.${index} (${seconds(atMs)} ${described(entry)})`;
}

/** An entry in words, without its `skipped` selectors. Undefined if it selects nobody else. */
export function describedAsHit(
  entry: TimelineEntry,
  skipped: ReadonlySet<string>,
): string | undefined {
  // A selector outside a list, such as the `by` of a forget, is no target.
  const targets = selectorsOf(entry).filter(({ path }) => typeof path.at(-1) === 'number');
  const isMissed = targets.length > 0 && targets.every(({ text }) => skipped.has(text));
  return isMissed ? undefined : described(entry, skipped);
}

/** What a run could not inject. An entry gets one line for each advice, however often it repeats. */
export class FaultWarnings {
  readonly #lines = new Map<string, { name: string; parts: Set<string>; advice: string }>();
  /** For each entry, what each of its occurrences has skipped. */
  readonly #skipped: Set<string>[][] = [];

  get lines(): readonly string[] {
    return [...this.#lines.values()].map(
      ({ name, parts, advice }) => `${name}: ${abridged([...parts].join(', '))}; ${advice}`,
    );
  }

  /** The selectors that an entry has skipped in each of its occurrences. */
  skippedBy(index: number): ReadonlySet<string> {
    const [first = [], ...later] = this.#skipped[index] ?? [];
    return new Set([...first].filter((text) => later.every((own) => own.has(text))));
  }

  /** Takes the warnings about one occurrence of an entry, and collects what it skips. */
  about(index: number, atMs: number, entry: TimelineEntry): { warn: Warn; skipped: Set<string> } {
    const skipped = new Set<string>();
    this.#skipped[index] ??= [];
    this.#skipped[index].push(skipped);
    const warn: Warn = (what, advice, text) => {
      const key = `${index} ${advice}`;
      const name = entryName(index, atMs, entry);
      const line = this.#lines.get(key) ?? { name, parts: new Set<string>(), advice };
      line.parts.add(what);
      this.#lines.set(key, line);
      if (text !== undefined) skipped.add(text);
    };
    return { warn, skipped };
  }
}
