import { readFileSync } from 'node:fs';
import { decodeFile } from '@ml/config';
import { errorMessage } from '@ml/runtime';
import { SimUsageError } from '../errors.ts';
import { drawPlan } from '../swarm/plan.ts';
import { type ReplayRecord, readReplay } from '../swarm/replay.ts';
import { CANARIES, type Canary } from '../swarm/run.ts';
import type { Flags, FlagTable } from './flags.ts';

/** `--canary` of all commands that run the swarm. */
export const canaryFlag: FlagTable[string] = {
  value: 'NAME',
  help: `Inject a bug that must be found: ${CANARIES.join(' or ')}.`,
};

/** The flags that `ml-sim replay` and `ml-sim shrink` share. */
export const replayFlags: FlagTable = {
  seed: { value: 'N', help: 'The seed of the run, instead of a file.' },
  canary: canaryFlag,
};

/** Reads a plan from a file, or draws it from a seed. @throws {SimUsageError} */
export function replayOf(command: string, flags: Flags): ReplayRecord {
  const seed = flags.number('seed', { least: 0 });
  const [file, ...more] = flags.positionals;
  const canary = canaryOf(flags);
  if (seed !== undefined && file === undefined) return { canary, plan: drawPlan(seed) };
  if (seed !== undefined || file === undefined || more.length > 0) {
    throw new SimUsageError(`${command} takes either a file or --seed`);
  }
  const replay = readReplay(file, textOf(file));
  return canary === undefined ? replay : { ...replay, canary };
}

/** The value of --canary. @throws {SimUsageError} when there is no such canary */
export function canaryOf(flags: Flags): Canary | undefined {
  const name = flags.text('canary');
  if (name === undefined) return undefined;
  const found = CANARIES.find((each) => each === name);
  if (found !== undefined) return found;
  throw new SimUsageError(
    `there is no canary ${JSON.stringify(name)}: write ${CANARIES.join(' or ')}`,
  );
}

function textOf(file: string): string {
  try {
    return decodeFile(readFileSync(file));
  } catch (error) {
    const reason = errorMessage(error);
    throw new SimUsageError(`cannot read ${JSON.stringify(file)}: ${reason}`, { cause: error });
  }
}
