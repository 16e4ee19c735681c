import { nearest } from '@ml/runtime/internal';
import type { ConfigFault } from './errors.ts';
import { leavesOf, type Section } from './section.ts';

/** A command line, split into flags and other arguments. */
export interface ParsedFlags {
  /** The values given for each flag, in order. The name has no dash. A boolean flag without a value has "true". */
  readonly texts: ReadonlyMap<string, readonly string[]>;
  /** The arguments after the flags. */
  readonly positional: readonly string[];
  /** Unknown flags, and flags without their value. */
  readonly faults: readonly ConfigFault[];
}

/**
 * Splits a command line by the rules of Go: `-name value` or `-name=value`, with one dash or two. A boolean flag is
 * written `-name` or `-name=false`, never `-name false`. The flags end at the first other argument, or at `--`. Wrong
 * flags do not throw: `loadConfig` reports them together with all other faults.
 */
export function parseFlags(section: Section, argv: readonly string[]): ParsedFlags {
  return readFlags(section, argv, { takesPositional: true });
}

/** As {@link parseFlags}. Only without positional arguments must `-file=app .yaml` be one flag that PowerShell has split. */
export function readFlags(
  section: Section,
  passed: readonly string[],
  { takesPositional }: { readonly takesPositional: boolean },
): ParsedFlags {
  if (!Array.isArray(passed))
    throw new TypeError('argv must be a list, such as process.argv.slice(2)');
  const options = new Map(leavesOf(section).map(({ option }) => [option.flag, option]));
  const argv = [...passed];
  const texts = new Map<string, string[]>();
  const faults: ConfigFault[] = [];
  let at = 0;
  while (at < argv.length) {
    const [head = '', tail = ''] = argv.slice(at, at + 2);
    const isOneFlag = (): boolean =>
      head.includes('=')
        ? !takesPositional
        : options.has(nameOf(head + tail)) || !options.has(nameOf(head));
    if (looksSplit(head, tail) && isOneFlag()) argv.splice(at, 2, head + tail);
    const argument = argv.at(at) ?? '';
    if (!argument.startsWith('-') || argument === '-') break;
    at++;
    if (argument === '--') break;
    const [, name = '', , given] = /^--?([^=]*)(=(.*))?$/s.exec(argument) ?? [];
    if (name === '' || name.startsWith('-')) {
      faults.push({ source: 'flag', message: `bad flag syntax: ${argument}` });
      continue;
    }
    const option = options.get(name);
    if (option === undefined) {
      faults.push(unknownFlag(name, [...options.keys()]));
      // The next argument is most likely its value. The flags after that can still be checked.
      if (given === undefined && argv[at]?.startsWith('-') === false) at++;
      continue;
    }
    const text = given ?? (option.value.flagOnly === true ? 'true' : argv[at++]);
    if (text === undefined) {
      faults.push({ source: 'flag', flag: name, message: `flag needs an argument: -${name}` });
      continue;
    }
    texts.set(name, [...(texts.get(name) ?? []), text]);
  }
  return { texts, positional: argv.slice(at), faults };
}

/**
 * Joins the flags that PowerShell has split. {@link parseFlags} does that itself. This knows no flags, so it also joins one
 * to a separate value that begins with a dot.
 */
export function rejoinFlags(argv: readonly string[]): readonly string[] {
  return argv.flatMap((argument, at) => {
    if (looksSplit(argv[at - 1] ?? '', argument)) return [];
    return looksSplit(argument, argv[at + 1] ?? '') ? argument + argv[at + 1] : argument;
  });
}

/** PowerShell ends an argument with one dash at its first dot, unless a colon comes before: `-log`, then `.level=warn`. */
function looksSplit(head: string, tail: string): boolean {
  return /^-[a-z][^.:]*$/i.test(head) && (head.includes('=') ? /^\./ : /^\.\w/).test(tail);
}

function nameOf(flag: string): string {
  return flag.slice(1).replace(/=.*/s, '');
}

function unknownFlag(name: string, known: readonly string[]): ConfigFault {
  const meant = nearest(name, known).map((flag) => `-${flag}`);
  const hint = meant.length > 0 ? ` Did you mean ${meant.join(' or ')}?` : '';
  return {
    source: 'flag',
    flag: name,
    unknownKey: name,
    message: `flag provided but not defined: -${name}\nRun with -help to see the flags.${hint}`,
  };
}
