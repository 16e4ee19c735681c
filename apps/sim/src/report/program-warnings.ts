import { counted, seconds } from '../format.ts';
import type { ProgramRecord } from '../world/program/record.ts';
import { refusalText } from '../world/program/refusal-text.ts';

/** 143 is how a process says that it ended because of SIGTERM. */
const FAILED_EXIT = /^(exit (?!0$|143$)|uncaught)/;

/** What heads the report of a scenario, because no assertion can see it. */
export function runWarnings({
  program,
  undecided = [],
  warnings = [],
}: {
  readonly program?: ProgramRecord;
  readonly undecided?: readonly string[];
  readonly warnings?: readonly string[];
}): readonly string[] {
  const own = [...warnings, ...undecided];
  if (program === undefined) return own;
  const refused = program.refusals?.filter((each) => !each.undecided) ?? [];
  return [...own, ...refused.map(refusalText), shutdownErrors(program) ?? []].flat();
}

/** Describes the shutdowns that ended with an error; undefined if none did. */
export function shutdownErrors({
  lives,
  logs,
}: Pick<ProgramRecord, 'lives' | 'logs'>): string | undefined {
  const stopped = lives.filter(({ stoppingMs }) => stoppingMs !== undefined);
  const failed = stopped.filter(({ end = '' }) => FAILED_EXIT.test(end));
  const [first] = failed;
  if (first === undefined) return undefined;
  const { replica, stoppingMs = 0, endMs = 0, end } = first;
  const said = logs.find(
    (line) =>
      line.replica === replica &&
      line.stream === 'stderr' &&
      line.atMs >= stoppingMs &&
      line.atMs <= endMs,
  );
  return `${failed.length} of ${counted(stopped.length, 'shutdown')} failed: ${replica} got SIGTERM at ${seconds(stoppingMs)}, and ended with ${end}${said ? `\n| ${said.text}` : ''}`;
}
