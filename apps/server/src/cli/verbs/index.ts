import { ConfigError } from '@ml/config';
import { nearest } from '@ml/runtime';
import { redacted } from '../../contract/credentials.ts';
import { doctorCluster } from './doctor-cluster.ts';
import { kvDelete, kvGet, kvList, kvPut, kvWatch } from './kv.ts';
import { kvExport, kvImport } from './kv-transfer.ts';
import { members } from './members.ts';
import { ringForget, ringOwner, ringShow } from './ring.ts';
import { ringPlan } from './ring-plan.ts';
import { ringTasks } from './ring-tasks.ts';
import { ringWait } from './ring-wait.ts';
import { top } from './top.ts';
import { type ParsedVerb, parseVerb, type Verb, verbHelp } from './verb.ts';

const verbs: readonly Verb[] = [
  withoutRing(members),
  ringShow,
  ringOwner,
  ringTasks,
  ringPlan,
  ringWait,
  ringForget,
  ...[kvList, kvGet, kvPut, kvWatch, kvDelete, kvExport, kvImport].map(withoutRing),
  doctorCluster,
  top,
];

/** Every verb accepts `--ring`. This makes one that has no use for it warn. */
function withoutRing(verb: Verb): Verb {
  const run: Verb['run'] = (call) => {
    if (call.options.ring !== undefined) {
      call.terminal.warn(`--ring is ignored: ${verb.name} covers the whole cluster.\n`);
    }
    return verb.run(call);
  };
  return { ...verb, run };
}

/**
 * What to do for a command line that begins with a verb, or the help to print. Undefined: it begins with none.
 * @throws {ConfigError}
 */
export function readVerb(argv: readonly string[]): ParsedVerb | string | undefined {
  const [first = '', second = ''] = argv;
  const verb = verbs.find(({ name }) => name === first || name === `${first} ${second}`);
  if (verb !== undefined) {
    const parsed = parseVerb(verb, argv.slice(verb.name.split(' ').length));
    return parsed.options.help ? verbHelp(verb) : parsed;
  }
  const family = verbs.filter(({ name }) => name.startsWith(`${first} `));
  if (first === '' || family.length === 0) return undefined;
  const usage = `Usage:\n${verbList(family)}`;
  if (second === '' || /^--?h(elp)?$/.test(second)) return usage;
  const message = `${first} has no verb ${JSON.stringify(second)}\n${usage.trimEnd()}`;
  throw new ConfigError([{ source: 'flag', message }]);
}

/** For a command line that begins with a word that is no command. */
export function unknownCommand(word: string): ConfigError {
  const known = ['dev', 'console', 'attach', ...verbs.flatMap(({ name }) => name.split(' ', 1))];
  const [meant] = nearest(word, known);
  const hint = meant === undefined ? '' : ` Did you mean ${meant}?`;
  const message = `there is no command ${JSON.stringify(redacted(word))}.${hint}\nSee ml-server -help.`;
  return new ConfigError([{ source: 'flag', message }]);
}

/** The verbs with a line for each. */
export function verbList(listed: readonly Verb[] = verbs): string {
  // Further arguments are in the help of each.
  const lines = listed.map(({ name, args, summary }) => [`${name} ${args.split(' ')[0]}`, summary]);
  const width = Math.max(...lines.map(([left = '']) => left.length));
  return lines
    .map(([left = '', right]) => `  ml-server ${left.padEnd(width)}  ${right}\n`)
    .join('');
}
