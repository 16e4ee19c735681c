import type { Command } from './command.ts';

/** Columns of a terminal that the help fits in. */
const WIDTH = 80;

/** What the list of commands needs to know of one. */
export type HelpEntry = Pick<Command, 'name' | 'args' | 'summary' | 'isHidden'>;

/** The help of `ml-sim`: a line for each command. */
export function helpText(commands: readonly HelpEntry[]): string {
  const lines = commands
    .filter(({ isHidden }) => !isHidden)
    .map(({ name, args, summary }) => [`${name} ${args}`.trimEnd(), summary]);
  return [
    'Usage: ml-sim <command>',
    '',
    'Runs whole clusters in virtual time: of your own program, or of ml-server.',
    '',
    ...columns(lines),
    '',
    'ml-sim <command> --help shows the flags of a command.',
    'ml-sim --version shows the version.',
    '',
  ].join('\n');
}

/** The help of one command, with all its flags. */
export function commandHelp({ name, args, summary, details = [], flags }: Command): string {
  const entries = Object.entries(flags);
  const lines = entries.map(([flag, { value, help }]) => [
    `--${flag}${value === undefined ? '' : `=${value}`}`,
    help,
  ]);
  return [
    ['Usage: ml-sim', name, args, entries.length > 0 ? '[flags]' : ''].filter(Boolean).join(' '),
    '',
    ...wrapped(`${summary}.`, WIDTH),
    ...(details.length > 0 ? ['', ...details.flatMap((text) => wrapped(text, WIDTH))] : []),
    ...(entries.length > 0 ? ['', ...columns(lines)] : []),
    '',
  ].join('\n');
}

/** Two columns. The second one is wrapped. */
function columns(rows: readonly (readonly string[])[]): readonly string[] {
  const left = Math.max(...rows.map(([first = '']) => first.length)) + 4;
  return rows.flatMap(([first = '', second = '']) =>
    wrapped(second, WIDTH - left).map(
      (line, index) => (index === 0 ? `  ${first}`.padEnd(left) : ' '.repeat(left)) + line,
    ),
  );
}

function wrapped(text: string, width: number): readonly string[] {
  const lines: string[] = [];
  for (const word of text.split(' ')) {
    const last = lines.at(-1);
    if (last !== undefined && last.length + 1 + word.length <= width) {
      lines[lines.length - 1] = `${last} ${word}`;
    } else lines.push(word);
  }
  return lines;
}
