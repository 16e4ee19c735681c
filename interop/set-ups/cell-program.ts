// Runs one cell in namespaces of its own: starts one member, then three, restarts the first after a stop and after a crash,
// kills the other two and stops it. Prints an Outcome.
import { setTimeout as delay } from 'node:timers/promises';

import { assert } from '@ml/runtime';

import type { Outcome } from './matrix.ts';
import { Member } from './member.ts';
import { buildNetwork } from './network.ts';
import { containerIp, formsCluster, SET_UPS } from './table.ts';

/** Beyond the longest wait of a start, which is a minute. */
const ANSWER_LIMIT_MS = 80_000;
/** A member finds that it is unreachable within this time. */
const WATCH_MS = 30_000;
const STEP_LIMIT_MS = 60_000;

async function until(condition: () => boolean, limitMs: number): Promise<boolean> {
  const endsAt = performance.now() + limitMs;
  while (!condition() && performance.now() < endsAt) await delay(50);
  return condition();
}

const { row, ...given } = JSON.parse(process.argv[2] ?? '');
const setUp = SET_UPS[row];
assert(setUp !== undefined && process.pid === 1, 'runCell() starts this program');
const cell = { setUp, ...given };
const members: Member[] = [];
const isListed = ({ hasExited, status }: Member): boolean =>
  !hasExited && (setUp.dns?.lists === 'running' || status.reason === undefined);
await buildNetwork(setUp, cell.folder, () =>
  members.flatMap((member, index) => (isListed(member) ? [containerIp(index)] : [])),
);

let first = new Member(cell, 0);
members.push(first);
const answer = (): Promise<boolean> =>
  until(() => first.hasExited || first.firstAnswerMs !== undefined, ANSWER_LIMIT_MS);
await answer();
if (setUp.launcher === 'node --watch') {
  first.saveProgram();
  await answer();
}
const { firstAnswerMs } = first;
const later = firstAnswerMs === undefined ? [] : [new Member(cell, 1), new Member(cell, 2)];
members.push(...later);
if (setUp.differing !== undefined) await delay(ANSWER_LIMIT_MS);
else if (setUp.advertise !== undefined) {
  await delay(WATCH_MS);
  await until(
    () => later.every(({ status }) => setUp.names?.test(status.reason ?? '')),
    STEP_LIMIT_MS,
  );
} else if (later.length > 0)
  await until(() => members.every(({ status }) => status.members === 3), STEP_LIMIT_MS);
const statuses = members.map(({ status }) => status);
// After the kills, warnings are in order.
const warnings = [...new Set(members.flatMap((member) => [...member.warnings]))];
const watched = formsCluster(setUp) ? [...members] : [first];

async function restart(signal: 'SIGTERM' | 'SIGKILL'): Promise<Outcome['restarts'][number]> {
  first.signal(signal);
  await until(() => first.hasExited, STEP_LIMIT_MS);
  first = new Member(cell, 0, { isRestart: true });
  members[0] = first;
  watched.push(first);
  // A process that has crashed is still counted for a while.
  const isBack = (): boolean =>
    first.hasValue !== undefined && members.every(({ status }) => status.members >= 3);
  const hasRejoined = await until(isBack, STEP_LIMIT_MS);
  return { signal, hasValue: first.hasValue === true, hasRejoined };
}

const isCluster = later.length > 0 && formsCluster(setUp);
const restarts = isCluster ? [await restart('SIGTERM'), await restart('SIGKILL')] : [];
for (const member of later) member.signal('SIGKILL');
if (later.length > 0) await delay(WATCH_MS);

const stoppedAt = performance.now();
const hasCrashed = first.hasExited;
first.signal('SIGTERM');
const exits = !hasCrashed && (await until(() => first.hasExited, STEP_LIMIT_MS));
const outcome: Outcome = {
  firstAnswerMs,
  statuses,
  wasLaterReady: later.some((member) => member.firstAnswerMs !== undefined),
  warnings,
  restarts,
  lapse: watched.find(({ lapse }) => lapse)?.lapse,
  exitMs: exits ? performance.now() - stoppedAt : undefined,
};
// The end of process 1 kills all others.
process.stdout.write(JSON.stringify(outcome), () => process.exit());
