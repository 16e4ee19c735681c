import * as z from 'zod';
import { SimUsageError } from '../../errors.ts';
import { FILE_VERSIONS, versionProblem } from '../../file-version.ts';
import { DETECTORS } from './experiment.ts';
import type { LifeguardResult } from './grid.ts';

const count = z.int().min(0);
const times = z.array(z.number().min(0)).readonly();

const result = z.strictObject({
  version: z.int().optional(),
  cell: z.strictObject({
    detector: z.enum(DETECTORS),
    concurrent: count,
    durationMs: count,
    intervalMs: count,
    seed: count,
  }),
  outcome: z.strictObject({
    falsePositives: count,
    falsePositivesAtHealthy: count,
    firstDetectionMs: times,
    fullDetectionMs: times,
  }),
});

/** One line of a results file. Times are rounded to milliseconds. */
export function formatResult({ cell, outcome }: LifeguardResult): string {
  const whole = (all: readonly number[]): readonly number[] => all.map((ms) => Math.round(ms));
  const rounded = {
    ...outcome,
    firstDetectionMs: whole(outcome.firstDetectionMs),
    fullDetectionMs: whole(outcome.fullDetectionMs),
  };
  return `${JSON.stringify({ version: FILE_VERSIONS.lifeguard, cell, outcome: rounded })}\n`;
}

/** Reads a results file. @throws {SimUsageError} that names the first wrong line */
export function readResults(source: string, text: string): readonly LifeguardResult[] {
  return text.split('\n').flatMap((line, index) => {
    if (line.trim() === '') return [];
    const where = `line ${index + 1} of ${source}`;
    try {
      const content: unknown = JSON.parse(line.trim());
      const problem = versionProblem('lifeguard', content);
      if (problem !== undefined) throw new SimUsageError(`${where}: ${problem}`);
      const { cell, outcome } = result.parse(content);
      return [{ cell, outcome }];
    } catch (error) {
      if (error instanceof SimUsageError) throw error;
      throw new SimUsageError(`${where} is not a result of ml-sim lifeguard`, { cause: error });
    }
  });
}
