import { counted, seconds } from '../../format.ts';
import type { ProgramRecord, Refusal } from './record.ts';

/** Where the model could not decide what would really happen. */
export function undecidedTexts(record: ProgramRecord | undefined): readonly string[] {
  return record?.refusals?.filter(({ undecided }) => undecided).map(refusalText) ?? [];
}

/** A refused call, or an undecided outcome, in one line. */
export function refusalText({ text, replica, atMs, count, undecided }: Refusal): string {
  return `${undecided ? 'Cannot tell,' : 'Refused'} ${counted(count, 'time')}, first on ${replica} at ${seconds(atMs)}: ${text}`;
}
