import { stripVTControlCharacters } from 'node:util';
import type { Life, ProgramRecord } from '../world/program/record.ts';
import { reportHtml } from './html.ts';
import type { Report, Span } from './model.ts';

/** A property of a program, and whether it held. */
export interface ProgramCheck {
  readonly text: string;
  readonly held: boolean;
  readonly atMs: number;
  readonly detail?: string;
}

/** The run of a program as one self-contained HTML file. `command` repeats the run. */
export function programHtml(
  record: ProgramRecord,
  checks: readonly ProgramCheck[],
  command?: string,
): string {
  return reportHtml({
    ...programParts(record),
    title: record.program,
    description: `The replicas of ${record.program} on a simulated network. Their clocks start at ${new Date(record.startUnixMs).toISOString()}.`,
    interrupted: false,
    command,
    checks: checks.map(({ detail = '', ...check }) => ({ ...check, found: detail })),
    charts: [],
    tables: [],
  });
}

/** The parts of a report that the record of a program fills. */
export function programParts(
  record: ProgramRecord,
): Pick<Report, 'seed' | 'endMs' | 'traceSha256' | 'faults' | 'lanes' | 'log' | 'droppedLines'> {
  const { seed, endMs, traceSha256, lives } = record;
  const spans = new Map<string, Span[]>();
  for (const life of lives)
    spans.set(life.replica, [...(spans.get(life.replica) ?? []), ...spansOf(life, endMs)]);
  const faults = record.faults.map(({ label, replicas, startMs, endMs: toMs = endMs }) => ({
    label,
    fromMs: startMs,
    toMs,
    lanes: replicas,
  }));
  const log = [
    ...lives.map(({ replica, startMs, program, address }) =>
      line(startMs, replica, `== ${program} starts at ${address}`),
    ),
    ...record.logs.map(({ atMs, replica, stream, text }) =>
      line(atMs, replica, stripVTControlCharacters(text), stream === 'stderr'),
    ),
    ...lives.flatMap(({ replica, endMs: atMs, end }) =>
      atMs === undefined ? [] : [line(atMs, replica, `== ended: ${end}`, isCrash(end))],
    ),
  ];
  return {
    seed,
    endMs,
    traceSha256,
    faults,
    lanes: [...spans].map(([name, own]) => ({ name, spans: own })),
    log: [...faults.map(({ fromMs, label }) => line(fromMs, '', label)), ...log].sort(
      (a, b) => a.atMs - b.atMs,
    ),
    droppedLines: record.droppedLogs,
  };
}

function line(atMs: number, lane: string, text: string, warns = false): Report['log'][number] {
  return { atMs, lane, text, level: warns ? 'warn' : 'info' };
}

function spansOf(life: Life, runEndMs: number): readonly Span[] {
  const {
    program: group,
    startMs,
    endMs = runEndMs,
    stoppingMs = endMs,
    readyMs = stoppingMs,
    end,
  } = life;
  const upMs = Math.min(readyMs, stoppingMs);
  const spans: readonly Span[] = [
    { state: 'starting', fromMs: startMs, toMs: upMs, group },
    ...(upMs < stoppingMs ? [{ state: 'up', fromMs: upMs, toMs: stoppingMs, group } as const] : []),
    ...(stoppingMs < endMs
      ? [{ state: 'stopping', fromMs: stoppingMs, toMs: endMs, group } as const]
      : []),
  ];
  return spans.map((span) =>
    span === spans.at(-1) && isCrash(end) ? { ...span, crash: `${end}` } : span,
  );
}

function isCrash(end: string | undefined): boolean {
  return end !== undefined && end !== 'exit 0' && end !== 'SIGTERM';
}
