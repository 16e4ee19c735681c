import { stripVTControlCharacters } from 'node:util';
import { counted } from '../format.ts';
import type {
  Life,
  ProgramRecord,
  RequestProblem,
  TrafficRecord,
} from '../world/program/record.ts';
import { reportHtml } from './html.ts';
import type { Report, RequestMark, Span } from './model.ts';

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
  {
    command,
    warnings = [],
  }: { readonly command?: string; readonly warnings?: readonly string[] } = {},
): string {
  return reportHtml({
    ...programParts(record),
    title: record.program,
    description: `The replicas of ${record.program} on a simulated network. Their clocks start at ${new Date(record.startUnixMs).toISOString()}.`,
    interrupted: false,
    command,
    warnings,
    checks: checks.map(({ detail = '', ...check }) => ({ ...check, found: detail })),
    charts: [],
    tables: [],
  });
}

/** The parts of a report that the record of a program fills. */
export function programParts(
  record: ProgramRecord,
): Pick<
  Report,
  | 'seed'
  | 'endMs'
  | 'traceSha256'
  | 'faults'
  | 'lanes'
  | 'log'
  | 'droppedLines'
  | 'facts'
  | 'requests'
> {
  const { seed, endMs, traceSha256, lives, traffic } = record;
  const requests = traffic && requestMarks(traffic);
  const atEnd = lives.filter((lifetime) => lifetime.endMs === undefined).length;
  const spans = new Map<string, Span[]>();
  for (const lifetime of lives)
    spans.set(lifetime.replica, [
      ...(spans.get(lifetime.replica) ?? []),
      ...spansOf(lifetime, endMs),
    ]);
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
    ...(requests ?? []).map(({ type, fromMs, replica, text }) =>
      line(fromMs, replica, `== ${text}`, type !== 'excused'),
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
    requests,
    facts: [
      `${counted(atEnd, 'replica')} at the end`,
      ...(traffic ? [counted(traffic.sent, 'request')] : []),
    ],
    lanes: [...spans].map(([name, own]) => ({ name, spans: own })),
    log: [...faults.map(({ fromMs, label }) => line(fromMs, '', label)), ...log].sort(
      (a, b) => a.atMs - b.atMs,
    ),
    droppedLines: record.droppedLogs,
  };
}

/** Problems of one kind on one replica become one mark, unless more than this lies between them. */
const MARK_GAP_MS = 2000;

function requestMarks({
  problems,
}: TrafficRecord): readonly (RequestMark & { readonly replica: string })[] {
  const groups: RequestProblem[][] = [];
  const latest = new Map<string, RequestProblem[]>();
  for (const problem of problems.toSorted((a, b) => a.atMs - b.atMs)) {
    const key = `${problem.replica} ${problem.type} ${problem.excused}`;
    const group = latest.get(key);
    if (group !== undefined && problem.atMs - (group.at(-1)?.atMs ?? 0) <= MARK_GAP_MS)
      group.push(problem);
    else latest.set(key, groups[groups.push([problem]) - 1] ?? []);
  }
  return groups.flatMap(([first, ...others]) => {
    if (first === undefined) return [];
    const { atMs, tookMs } = others.at(-1) ?? first;
    const more = others.length > 0 ? `, and ${others.length} more` : '';
    const text = `${first.text}${more}. ${explanation(first)}`.trim();
    const type = first.excused ? 'excused' : first.type;
    return [{ type, fromMs: first.atMs, toMs: atMs + tookMs, replica: first.replica, text }];
  });
}

function explanation({ excused, excusedBy = 'a fault', cause }: RequestProblem): string {
  if (excused) return `Excused by ${excusedBy}.`;
  return cause === '' ? '' : `Possible cause: ${cause}`;
}

function line(atMs: number, lane: string, text: string, warns = false): Report['log'][number] {
  return { atMs, lane, text, level: warns ? 'warn' : 'info' };
}

function spansOf(lifetime: Life, runEndMs: number): readonly Span[] {
  const {
    program: group,
    startMs,
    endMs = runEndMs,
    stoppingMs = endMs,
    readyMs = stoppingMs,
    end,
  } = lifetime;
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
