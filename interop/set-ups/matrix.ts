import { rmSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { serverMain } from '../harness/build.ts';
import { bundleProgram } from '../harness/bundle-program.ts';
import { BUILD_DIR, INTEROP_DIR } from '../harness/paths.ts';
import { builtRelease, programOnRelease } from '../harness/releases.ts';
import { runCommand } from '../harness/run-command.ts';
import type { Member, Programs } from './member.ts';
import { COLUMNS, type Column, formsCluster, holdsLaterMembers, type SetUp } from './table.ts';

/** What a cell has recorded. A time is absent if the event never came. */
export interface Outcome {
  readonly firstAnswerMs: number | undefined;
  /** Of all members, before two are killed. */
  readonly statuses: readonly Member['status'][];
  /** Whether a member after the first has been ready at any time. */
  readonly wasLaterReady: boolean;
  readonly warnings: readonly string[];
  /** Of the first member, if the set-up gives a cluster. */
  readonly restarts: readonly { signal: string; hasValue: boolean; hasRejoined: boolean }[];
  readonly lapse: string | undefined;
  readonly exitMs: number | undefined;
}

/**
 * How far the first answer may be from the time in the table. A busy machine delays it, so this only tells the waits apart.
 * set-up-waits.test.ts of `@ml/ring` has their exact lengths.
 */
const TOLERANCE_MS = { early: 2000, late: 10_000 };
/** Between the starts of two cells, so that their processes do not all load at once. */
const STAGGER_MS = 2000;
/** They fit every set-up here: few members have a secret, none has a values file, and a busy machine can slow any member. */
const COMMON_WARNINGS =
  /anybody who|are lost: a values file|calls wait until|not ready yet|its event loop/;
const UNSHARE = 'unshare --net --mount --uts --pid --fork --kill-child --mount-proc'.split(' ');

/** Builds the programs, from the working tree or for a released commit. The result runs one cell. */
export async function prepareMatrix(
  release?: string,
): Promise<(row: string, column: Column) => Promise<Outcome>> {
  const member = join(INTEROP_DIR, 'set-ups/member-program.ts');
  const programs: Programs = {
    isRelease: release !== undefined,
    server: release
      ? join(await builtRelease(release), 'apps/server/dist/main.js')
      : await serverMain(),
    member: release ? await programOnRelease(release, member) : await compile('member-program'),
  };
  const runner = await compile('cell-program');
  let nextStartAt = 0;
  return async (row, column) => {
    const waitMs = Math.max(0, nextStartAt - performance.now());
    nextStartAt = performance.now() + waitMs + STAGGER_MS;
    await delay(waitMs);
    const folder = await mkdtemp(join(tmpdir(), 'ml-cell-'));
    try {
      const command = [
        ...UNSHARE,
        process.execPath,
        runner,
        JSON.stringify({ row, column, folder, ...programs }),
      ];
      return JSON.parse(await runCommand(command, folder, { NODE_EXTRA_CA_CERTS: undefined }));
    } finally {
      await rm(folder, { recursive: true });
    }
  };
}

/** Where an outcome differs from what the table expects. */
export function faultsOf(setUp: SetUp, column: Column, outcome: Outcome): readonly string[] {
  const { firstAnswerMs = Infinity, statuses, warnings, lapse, exitMs } = outcome;
  const expectedMs = 1000 * Number(setUp.waitS[COLUMNS.indexOf(column)]);
  const faults: string[] = [];
  if (
    firstAnswerMs < expectedMs - TOLERANCE_MS.early ||
    firstAnswerMs > expectedMs + TOLERANCE_MS.late
  )
    faults.push(`first answer: ${seconds(firstAnswerMs)}, expected ${seconds(expectedMs)}`);
  for (const [index, { members, reason }] of statuses.entries()) {
    const mustWait = expectedMs === Infinity || (holdsLaterMembers(setUp, column) && index > 0);
    const isRight = mustWait
      ? setUp.names?.test(reason ?? '')
      : reason === undefined && (members === 3 || !formsCluster(setUp));
    if (!isRight) faults.push(`member ${index}: ${reason ?? `ready, and sees ${members}`}`);
  }
  if (setUp.differing && holdsLaterMembers(setUp, column) && outcome.wasLaterReady)
    faults.push('a refused member has been ready');
  for (const { signal, hasValue, hasRejoined } of outcome.restarts) {
    if (!hasValue) faults.push(`restarted after ${signal}, it did not read the cluster's value`);
    if (!hasRejoined) faults.push(`restarted after ${signal}, it did not rejoin`);
  }
  if (lapse !== undefined) faults.push(`stopped answering: ${lapse}`);
  if (exitMs === undefined) faults.push('the process did not exit at SIGTERM');
  const unexpected = warnings.filter(
    (text) => !(COMMON_WARNINGS.test(text) || setUp.warns?.test(text)),
  );
  return [...faults, ...unexpected.map((text) => `warning: ${text}`)];
}

export function seconds(ms: number = Infinity): string {
  return ms === Infinity ? 'never' : `${(ms / 1000).toFixed(1)} s`;
}

async function compile(name: string): Promise<string> {
  const outfile = join(BUILD_DIR, `set-ups/${name}-${process.pid}.mjs`);
  process.once('exit', () => rmSync(outfile, { force: true }));
  const program = join(INTEROP_DIR, `set-ups/${name}.ts`);
  return await bundleProgram(program, outfile, { conditions: ['@ml/source'] });
}
