import { existsSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { SimUsageError } from '../../../errors.ts';

/** A program to run, as a command line names it. */
export interface Command {
  readonly program: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
}

interface Manifest {
  readonly name?: string;
  readonly bin?: string | Readonly<Record<string, string>>;
  readonly scripts?: Readonly<Record<string, string>>;
  readonly dependencies?: object;
  readonly devDependencies?: object;
}

/** The simulator compiles TypeScript itself. */
const RUNTIMES = ['node', 'tsx', 'ts-node'];
const MANAGERS = ['npm', 'pnpm', 'yarn', 'npx'];
const MAX_SCRIPT_DEPTH = 10;

/**
 * The Node programs that a command line runs, in order. No shell is involved: it may have quotes, variables in front and `&&`.
 * @param project the folder of the `package.json` whose scripts and dependencies it can name
 * @throws {SimUsageError}
 */
export function commandsOf(line: string, project: string, depth = 0): readonly Command[] {
  const groups: string[][] = [[]];
  for (const [word] of line.matchAll(/(?:'[^']*'|"[^"]*"|[^\s'"])+|['"]/g)) {
    if (word === '&&') groups.push([]);
    else if (/[|;<>`$&'"]/.test(word.replace(/'[^']*'|"[^"$`]*"/g, ''))) {
      throw wrong(line, `${word} needs a shell, and a simulation has none`);
    } else groups.at(-1)?.push(word.replace(/'([^']*)'|"([^"]*)"/g, '$1$2'));
  }
  return groups.flatMap((words) => {
    const first = words.findIndex((word) => !/^\w+=/.test(word));
    if (first < 0) throw wrong(line, 'a command is missing');
    const env = Object.fromEntries(words.slice(0, first).map((word) => word.split(/=(.*)/s, 2)));
    const commands = resolved(words.slice(first), { line, project, depth });
    return commands.map((command) => ({ ...command, env: { ...env, ...command.env } }));
  });
}

function resolved(
  [name = '', ...args]: readonly string[],
  from: { readonly line: string; readonly project: string; readonly depth: number },
): readonly Command[] {
  const { line, project, depth } = from;
  if (MANAGERS.includes(name)) {
    const [script = '', ...rest] = args.slice(['run', 'exec'].includes(args[0] ?? '') ? 1 : 0);
    const body = name === 'npx' ? undefined : manifestIn(project).scripts?.[script];
    if (body === undefined) return resolved([script, ...rest], from);
    if (depth === MAX_SCRIPT_DEPTH) throw wrong(line, 'its scripts call each other without end');
    const commands = commandsOf(body, project, depth + 1);
    const more = rest[0] === '--' ? rest.slice(1) : rest;
    return commands.map((each) =>
      each === commands.at(-1) ? { ...each, args: [...each.args, ...more] } : each,
    );
  }
  if (RUNTIMES.includes(name)) {
    if (args[0]?.startsWith('-'))
      throw wrong(line, `put ${args[0]} in NODE_OPTIONS, or leave it out`);
    return resolved(args, from);
  }
  const isFile = /[./\\]/.test(name) && !/\.bin[/\\]/.test(name);
  const program = isFile ? name : binary(basename(name), project);
  if (program !== undefined) return [{ program, args, env: {} }];
  throw wrong(
    line,
    `${JSON.stringify(name)} is neither a script nor the command of a dependency in ${join(project, 'package.json')}. Only Node programs run in a simulation; for another tool, pass its SQL as the schema`,
  );
}

/** Not through `node_modules/.bin`, where pnpm puts shell scripts. */
function binary(command: string, project: string): string | undefined {
  const { dependencies, devDependencies } = manifestIn(project);
  for (const name of new Set([command, ...Object.keys({ ...dependencies, ...devDependencies })])) {
    for (let at = project; ; at = dirname(at)) {
      const folder = join(at, 'node_modules', name);
      const { bin = {} } = manifestIn(folder);
      const file = (typeof bin === 'string' ? { [basename(name)]: bin } : bin)[command];
      if (typeof file === 'string') return join(folder, file);
      if (at === dirname(at)) break;
    }
  }
  return undefined;
}

function manifestIn(folder: string): Manifest {
  const file = join(folder, 'package.json');
  return existsSync(file) ? JSON.parse(readFileSync(file, 'utf8').trim()) : {};
}

function wrong(line: string, why: string): SimUsageError {
  return new SimUsageError(`cannot run the migration ${JSON.stringify(line)}: ${why}`);
}
