import { FILE_VERSIONS } from '../file-version.ts';
import { jsonText } from '../format.ts';
import type { RunResult } from '../scenario/result.ts';

/** A run as JSON, for scripts. Figures that were not measured are `null`. */
export function runJson(result: RunResult): string {
  return `${jsonText({ version: FILE_VERSIONS.report, ...result }, 2)}\n`;
}
