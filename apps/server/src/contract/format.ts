const SECOND_MS = 1000;

/** A span of time as people say it: `14 s`, `14m 13s`, `1h 01m`, `6 days`. */
export function duration(ms: number): string {
  const seconds = Math.max(0, Math.round(ms / SECOND_MS));
  if (seconds < 60) return `${seconds} s`;
  const minutes = Math.floor(seconds / 60);
  if (minutes < 60) return `${minutes}m ${twoDigits(seconds % 60)}s`;
  const hours = Math.floor(minutes / 60);
  if (hours < 48) return `${hours}h ${twoDigits(minutes % 60)}m`;
  return `${Math.floor(hours / 24)} days`;
}

/** A configured span of time: `1 minute`, `90 s`. */
export function limit(ms: number): string {
  const minutes = ms / 60_000;
  return Number.isInteger(minutes) ? count(minutes, 'minute') : `${ms / SECOND_MS} s`;
}

/** A moment of the day in UTC: `06:28:07`. */
export function clock(unixMs: number): string {
  return new Date(unixMs).toISOString().slice(11, 19);
}

/** A moment in UTC without seconds: `06:28`. */
export function hourMinute(unixMs: number): string {
  return clock(unixMs).slice(0, 5);
}

/** A share from 0 to 1 in percent. What is above 0 is never shown as 0. */
export function percent(share: number, digits = 1): string {
  const smallest = 10 ** -digits;
  const value = 100 * share;
  return value > 0 && value < smallest / 2 ? `<${smallest}%` : `${value.toFixed(digits)}%`;
}

/** A share of keys: more digits for small ones, and 100% only when nothing visible is missing. */
export function keyShare(share: number): string {
  if (share > 0.9995) return '100%';
  return percent(share, share < 0.01 ? 2 : 1);
}

/** `1 instance`, `3 instances`. */
export function count(n: number, noun: string): string {
  return `${grouped(n)} ${noun}${n === 1 ? '' : 's'}`;
}

/** A whole number with narrow spaces between thousands, at which no line breaks. */
export function grouped(n: number): string {
  return n.toLocaleString('en').replaceAll(',', '\u202f');
}

/** A number of bytes in a readable unit: `1.5 KiB`. */
export function byteSize(bytes: number): string {
  const units = ['B', 'KiB', 'MiB', 'GiB'];
  let value = bytes;
  let unit = 0;
  while (value >= 1024 && unit < units.length - 1) {
    value /= 1024;
    unit++;
  }
  return unit === 0 ? `${bytes} B` : `${value.toFixed(1)} ${units[unit]}`;
}

/** A token as the pages write it: `0x86ef669c`. */
export function hex(token: number): string {
  return `0x${token.toString(16).padStart(8, '0')}`;
}

/** `a`, `a and b`, `a, b and c`. */
export function list(words: readonly string[]): string {
  const last = words.at(-1) ?? '';
  return words.length < 2 ? last : `${words.slice(0, -1).join(', ')} and ${last}`;
}

function twoDigits(n: number): string {
  return String(n).padStart(2, '0');
}
