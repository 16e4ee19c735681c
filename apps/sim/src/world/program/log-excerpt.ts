import { abridged } from '../../format.ts';

const LINE_CHARACTERS = 300;
const FRAME = /^\s+at /;
/** The first line of a stack, also as a field or a cause; or an error in a line of JSON. */
const ERROR = /(error|exception)( \[\w+\])?: (?!undefined|null|false|\[)|"(err|error|stack)":/i;
const JSON_MESSAGE = /"(?:message|msg)":"(?:[^"\\]|\\.){1,200}"?/;

/** The `count` lines that say most, in their order. An error's message comes before its many frames and fields, so a tail would lose it. */
export function excerptOf(lines: readonly string[], count: number): readonly string[] {
  return lines
    .filter((line, at) => !FRAME.test(line) || !FRAME.test(lines[at - 1] ?? ''))
    .map((line, at) => ({ line, at, rank: rankOf(line) }))
    .sort((a, b) => a.rank - b.rank)
    .slice(-count)
    .sort((a, b) => a.at - b.at)
    .map(({ line }) => shortened(line));
}

function rankOf(line: string): number {
  if (ERROR.test(line)) return 3;
  if (/^[^\s}\]]/.test(line) || FRAME.test(line)) return 2;
  return /: undefined,?$|^[\s}\],]*$/.test(line) ? 0 : 1;
}

function shortened(line: string): string {
  const start = abridged(line, LINE_CHARACTERS);
  const [message = ''] = (line.length > LINE_CHARACTERS && JSON_MESSAGE.exec(line)) || [];
  return start.includes(message) ? start : `${start} ${message}`;
}
