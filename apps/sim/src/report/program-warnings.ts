import { counted, seconds } from '../format.ts';
import type { ProgramRecord, Refusal } from '../world/program/record.ts';

/** 143 is how a process says that it ended because of SIGTERM. */
const FAILED_EXIT = /^(exit (?!0$|143$)|uncaught)/;

/** What heads the report of a scenario, because no assertion can see it. */
export function runWarnings({
  program,
  undecided = [],
}: {
  readonly program?: ProgramRecord;
  readonly undecided?: readonly string[];
}): readonly string[] {
  if (program === undefined) return undecided;
  const refused = program.refusals?.filter((each) => !each.undecided) ?? [];
  return [...undecided, ...refused.map(refusalText), shutdownErrors(program) ?? []].flat();
}

/** Where the model could not decide what would really happen. */
export function undecidedTexts(record: ProgramRecord | undefined): readonly string[] {
  return record?.refusals?.filter(({ undecided }) => undecided).map(refusalText) ?? [];
}

/** A refused call, or an undecided outcome, in one line. */
export function refusalText({ text, replica, atMs, count, undecided }: Refusal): string {
  return `${undecided ? 'Cannot tell,' : 'Refused'} ${counted(count, 'time')}, first on ${replica} at ${seconds(atMs)}: ${text}`;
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
