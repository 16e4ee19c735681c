import { nearest } from '@ml/runtime';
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
  if (!Array.isArray(argv))
    throw new TypeError('argv must be a list, such as process.argv.slice(2)');
  const options = new Map(leavesOf(section).map(({ option }) => [option.flag, option]));
  const texts = new Map<string, string[]>();
  const faults: ConfigFault[] = [];
  let at = 0;
  while (at < argv.length) {
    const argument = argv[at] ?? '';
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
