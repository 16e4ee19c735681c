/** A duration for people: `850ms`, `12.3s`. */
export function seconds(ms: number): string {
  return ms < 1000 ? `${Math.round(ms)}ms` : `${Number((ms / 1000).toFixed(2))}s`;
}

/** A duration to the microsecond, as scenario files and flags take it: `1500ms`. */
export function ms(value: number): string {
  return `${Number(value.toFixed(3))}ms`;
}

/** An object as one line of JSON that is the same in every run: an error is its name and message, without the stack. */
export function jsonText(value: object, indent?: number): string {
  const plain = (_key: string, item: unknown): unknown => {
    if (item instanceof Error) return `${item.name}: ${item.message}`;
    return typeof item === 'bigint' ? item.toString() : item;
  };
  return JSON.stringify(value, plain, indent);
}

/** A length of time as scenario files write it: `45s`, `1m30s`, `2h`. */
export function durationText(ms: number): string {
  if (ms < 60_000) return seconds(ms);
  const parts = [
    [Math.floor(ms / 3_600_000), 'h'],
    [Math.floor(ms / 60_000) % 60, 'm'],
    [Math.floor(ms / 1000) % 60, 's'],
  ] as const;
  return parts.map(([count, unit]) => (count > 0 ? `${count}${unit}` : '')).join('');
}

/** `1 node`, `2,000 nodes`. */
export function counted(count: number, noun: string): string {
  return `${count.toLocaleString('en-US')} ${noun}${count === 1 ? '' : 's'}`;
}

/** A text on one line, cut after `most` characters. */
export function abridged(text: string, most = 160): string {
  const line = text
    .slice(0, 8 * most)
    .replace(/\s+/g, ' ')
    .trim();
  return line.length > most || text.length > 8 * most ? `${line.slice(0, most)}…` : line;
}

/** A share from 0 to 1, rounded up so that a small one does not read as none. */
export function percent(share: number): string {
  return `${Math.ceil(Number((share * 100).toFixed(7)))}%`;
}

/** Text of a scenario or a program without control characters, whose escape sequences are not for this terminal. */
export function plain(text: string): string {
  return text.replace(/\p{Cc}/gu, ' ');
}
