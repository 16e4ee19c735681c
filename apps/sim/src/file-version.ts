import { isRecord } from '@ml/runtime/internal';

/**
 * The current version of each file format of the simulator. A file without `version` is from before formats had one.
 * Raise a number when earlier releases would misread the new files, and keep reading the old ones.
 */
export const FILE_VERSIONS = { scenario: 1, plan: 2, lifeguard: 1, report: 1 } as const;

/** Why this release cannot read a parsed file, judging by its `version` alone; undefined if it can. */
export function versionProblem(
  format: keyof typeof FILE_VERSIONS,
  content: unknown,
): string | undefined {
  if (!isRecord(content)) return undefined;
  const { version = 1 } = content;
  const newest = FILE_VERSIONS[format];
  if (typeof version !== 'number' || !Number.isInteger(version) || version < 1) {
    return `${JSON.stringify(version)} is not a format version: write ${newest}`;
  }
  if (version <= newest) return undefined;
  return `format version ${version} is from a newer release, and this one reads up to version ${newest}: upgrade ml-sim`;
}
