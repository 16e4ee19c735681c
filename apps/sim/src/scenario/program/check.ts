import { compileAssertion } from '../../checks/assertion.ts';
import { verbOf } from '../../faults/describe.ts';
import { programActionKeys } from '../../faults/program-steps.ts';
import type { TimelineEntry } from '../../faults/timeline.ts';
import { isFile, pathFrom } from '../node-files.ts';
import type { Problem } from '../problem.ts';
import type { ScenarioText } from '../schema.ts';

const SERVER_KEYS: readonly string[] = ['mode', 'start', 'network', 'config', 'gossip', 'workload'];
const PROGRAM_KEYS: readonly string[] = [
  'env',
  'replace',
  'start_at',
  'time_zone',
  'files',
  'hostnames',
  'allow_crashes',
];

/** The entries that only ml-server can have, and what a program has instead. */
const SERVER_VERBS: Readonly<Record<string, string>> = {
  resume: 'give the pause a "for"',
  slow_cpu: 'pause blocks the event loop',
  link: 'write break_link or block',
  dns: 'write break_dns',
  ip_reuse: 'write replace_machine',
  rolling_update: 'write deploy',
  config: 'write deploy with another env',
  forget: 'it has no ring page',
};

const PROGRAM_SUBJECTS = /^\s*(log |live nodes|isolated nodes|members|all views equal)/;

/**
 * Where a scenario mixes what is for ml-server with what is for a program, and the files that it names but do not exist.
 * `keys`: those that the file has at its top. `source`: its path.
 */
export function programProblems(
  scenario: ScenarioText,
  keys: readonly string[],
  source: string,
): readonly Problem[] {
  const isProgram = scenario.program !== undefined;
  const foreign = isProgram
    ? 'is for ml-server, and this scenario runs a program'
    : 'needs a scenario with "program"';
  const problems: readonly (readonly [Problem['path'], string | false | undefined])[] = [
    ...keys.map(
      (key) =>
        [
          [key],
          (isProgram ? SERVER_KEYS : PROGRAM_KEYS).includes(key) && `this key ${foreign}`,
        ] as const,
    ),
    [
      ['nodes'],
      isProgram &&
        !isPlainCount(scenario) &&
        'write the number of replicas: a program has no groups or zones',
    ],
    ...scenario.timeline.map(
      (entry, index) =>
        [
          ['timeline', index],
          isProgram ? programEntryProblem(entry) : serverEntryProblem(entry),
        ] as const,
    ),
    ...scenario.assert.map((text, index) => {
      const fits = isProgram
        ? PROGRAM_SUBJECTS.test(text)
        : compileAssertion(text).source !== 'output';
      const hint = isProgram
        ? ': assert on members, all views equal, live nodes, isolated nodes or the log'
        : '';
      return [['assert', index], !fits && `this assertion ${foreign}${hint}`] as const;
    }),
    ...filesOf(scenario).map(([path, file]) => {
      const resolved = pathFrom(source, file);
      return [
        path,
        !isFile(resolved) && `there is no file ${resolved}; paths are relative to the scenario`,
      ] as const;
    }),
  ];
  return problems.flatMap(([path, message]) => (message ? [{ path, message }] : []));
}

function isPlainCount({ nodes }: ScenarioText): boolean {
  return nodes.every(({ count, started, ...rest }) => started && Object.keys(rest).length === 0);
}

function serverEntryProblem(entry: TimelineEntry): string | undefined {
  const [verb] = verbOf(entry);
  const word = verb in programActionKeys ? verb : entry.mode && 'mode';
  return word && `${word} needs a scenario with "program"`;
}

function programEntryProblem(entry: TimelineEntry): string | undefined {
  const [verb] = verbOf(entry);
  const { restart, scale, pause, mode, partition, break_link: link } = entry;
  if (verb in SERVER_VERBS)
    return `${verb} is for ml-server, not for a program: ${SERVER_VERBS[verb]}`;
  if (pause !== undefined && entry.for === undefined)
    return 'say with "for" how long the event loop is blocked';
  if (restart?.address === 'new' || restart?.disk === 'lost')
    return 'for a new address or disk, write replace_machine';
  if ((scale?.zone ?? scale?.cluster) !== undefined) return 'a program has no zones or clusters';
  if (scale !== undefined && scale.add > 0 && scale.remove > 0)
    return 'write add or remove, not both';
  return mode !== undefined && (partition ?? link) === undefined
    ? 'mode belongs to partition or break_link'
    : undefined;
}

function filesOf({
  program,
  replace = {},
  timeline,
}: ScenarioText): readonly (readonly [Problem['path'], string])[] {
  if (program === undefined) return [];
  return [
    [['program'], program],
    ...Object.entries(replace).map(([name, file]) => [['replace', name], file] as const),
    ...timeline.flatMap(({ deploy, blue_green: blueGreen }, index) => {
      const file = (deploy ?? blueGreen)?.program;
      return file === undefined ? [] : [[['timeline', index], file] as const];
    }),
  ];
}
