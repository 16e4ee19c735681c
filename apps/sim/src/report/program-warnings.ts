import { counted, seconds } from '../format.ts';
import type { ProgramRecord, Refusal } from '../world/program/record.ts';

/** 143 is how a process says that it ended because of SIGTERM. */
const FAILED_EXIT = /^(exit (?!0$|143$)|uncaught)/;

/** What heads the report of a scenario: refused calls and failed shutdowns, which no assertion can see. */
export function programWarnings(record: ProgramRecord | undefined): readonly string[] {
  if (record === undefined) return [];
  return [...(record.refusals ?? []).map(refusalText), shutdownErrors(record) ?? []].flat();
}

/** A refused call in one line. */
export function refusalText({ text, replica, atMs, count }: Refusal): string {
  return `Refused ${counted(count, 'time')}, first on ${replica} at ${seconds(atMs)}: ${text}`;
}

/** Describes the shutdowns that ended with an error; undefined if none did. */
export function shutdownErrors({ lives, logs }: ProgramRecord): string | undefined {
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
