import { escapeHtml } from '@ml/runtime/internal';
import { counted, durationText, seconds } from '../format.ts';
import type { Lane, Report, ReportCheck, ReportLine, Timeline } from './model.ts';
import { pageScripts } from './node-assets.ts';
import { pageHtml, tableHtml } from './page.ts';

/** What a browser draws without delay, and what keeps the file at a few MB. */
const MOST = { lanes: 300, lines: 20_000, lineLength: 2000, faults: 5000 };

/** A run as one self-contained HTML file. All text from the run stays text. */
export function reportHtml(report: Report): string {
  const checks = report.checks.toSorted(
    (a, b) =>
      Number(a.held) - Number(b.held) ||
      (a.held ? 0 : (a.atMs ?? report.endMs) - (b.atMs ?? report.endMs)),
  );
  const focusMs = checks.find(({ held }) => !held)?.atMs ?? report.endMs;
  const timeline: Timeline = {
    endMs: report.endMs,
    checks,
    faults: around(report.faults, MOST.faults, ({ fromMs }) => fromMs > focusMs),
    lanes: shownLanes(report),
    requests: report.requests,
    outages: report.outages,
    log: around(report.log, MOST.lines, ({ atMs }) => atMs > focusMs).map(shortened),
    charts: report.charts,
  };
  return pageHtml(report.title, [
    headline(report, checks),
    ...listHtml('What helps', report.remedies),
    ...listHtml('Warnings, and what was not checked', report.warnings),
    ...(checks.length > 0 ? [checksHtml(checks)] : []),
    '<div class="pair">',
    timelineHtml(report, timeline),
    logHtml(report.droppedLines + report.log.length - timeline.log.length),
    '</div>',
    ...report.tables.map(tableHtml),
    `<footer>trace sha256 <code>${escapeHtml(report.traceSha256)}</code></footer>`,
    `<script type="application/json" id="timeline-data">${JSON.stringify(timeline).replaceAll('<', '\\u003c')}</script>`,
    pageScripts(),
  ]);
}

function headline(report: Report, checks: readonly ReportCheck[]): string {
  const { description, seed, endMs, lanes, command } = report;
  const [tone, sentence] = withOutage(verdictOf(report, checks), report.outage);
  const facts = [
    `${durationText(endMs)} of virtual time`,
    ...(report.facts ?? [counted(lanes.length, 'node')]),
    `seed ${seed}`,
  ];
  return `<section class="headline"><h1 class="${tone}">${escapeHtml(sentence)}</h1>
<p>${escapeHtml(description)}</p><p class="mute">${facts.join(' · ')}</p>
${command === undefined ? '' : `<pre aria-label="Command that repeats this run">${escapeHtml(command)}</pre>`}</section>`;
}

type Headline = readonly [tone: 'ok' | 'warn' | 'bad', sentence: string];

function withOutage([tone, sentence]: Headline, outage: string | undefined): Headline {
  if (outage === undefined) return [tone, sentence];
  return tone === 'ok' ? ['warn', `${sentence}, but ${outage}`] : [tone, `${sentence}; ${outage}`];
}

function verdictOf(
  { interrupted, endMs, warnings = [] }: Report,
  checks: readonly ReportCheck[],
): Headline {
  const failed = checks.filter(({ held }) => !held).length;
  const all = counted(checks.length, 'assertion');
  if (interrupted)
    return [
      'warn',
      `The run was interrupted after ${durationText(endMs)}, so this report is partial`,
    ];
  if (checks.length === 0) return ['warn', 'Nothing was checked: there are no assertions'];
  if (failed > 0) return ['bad', `${failed} of ${all} failed`];
  const held = checks.length === 1 ? 'The assertion held' : `All ${all} held`;
  if (warnings.length === 0) return ['ok', held];
  return ['warn', `${held}, with ${counted(warnings.length, 'warning')}`];
}

function listHtml(title: string, texts: readonly string[] = []): readonly string[] {
  if (texts.length === 0) return [];
  const rows = texts.map((text) => `<li>${escapeHtml(text)}</li>`);
  return [
    `<section class="card"><h2>${title}</h2><ul class="warnings">${rows.join('')}</ul></section>`,
  ];
}

function checksHtml(checks: readonly ReportCheck[]): string {
  const rows = checks.map(
    ({ text, held, found, atMs, periods = [], droppedPeriods = 0 }, index) => {
      const show =
        held || atMs === undefined
          ? ''
          : `<button type="button" data-check="${index}">Show ${seconds(atMs)}</button>`;
      const state = held ? '<span class="ok">held</span>' : '<span class="bad">failed</span>';
      const lines = [
        ...periods.map((period) => period.text),
        leftOut(droppedPeriods, 'more period'),
      ];
      const when =
        periods.length === 0
          ? ''
          : `<p class="periods" tabindex="0">${escapeHtml(lines.join('\n').trimEnd())}</p>`;
      return `<li>${state}<code>${escapeHtml(text)}</code><span class="found">${escapeHtml(found)}</span>${show}${when}</li>`;
    },
  );
  return `<section class="card"><h2>Assertions</h2><ul class="checks">${rows.join('')}</ul></section>`;
}

function timelineHtml(report: Report, { lanes, faults }: Timeline): string {
  const button = (id: string, name: string, label: string): string =>
    `<button type="button" id="${id}" aria-label="${name}" title="${name}">${label}</button>`;
  return `<section class="card" id="timeline"><div class="sticky"><div class="bar"><h2>Timeline <span id="range" class="mute" role="status"></span></h2>
<div class="buttons">${button('earlier', 'Earlier', '‹')}${button('later', 'Later', '›')}${button('zoom-out', 'Zoom out', '−')}${button('zoom-in', 'Zoom in', '+')}${button('zoom-all', 'Show all of the run', 'All')}</div></div>
<div id="axis"></div></div><div id="width"></div>
<div id="tracks"><div id="grid"></div><div id="lanes" role="img" aria-label="The processes of each node, with faults and failed assertions. The log lists the same events."></div>
<div id="charts"></div><div id="overlay"><div id="moment" hidden></div><div id="pointer" hidden></div><div id="selection" hidden></div></div></div>
<p id="legend"></p><p class="note">Drag across the timeline to zoom. Click a lane to read the log at that moment.
${leftOut(report.lanes.length - lanes.length, 'more node')} ${leftOut(report.faults.length - faults.length, 'more fault')}</p>
<noscript><p>The timeline and the log need JavaScript.</p></noscript></section>`;
}

function logHtml(dropped: number): string {
  return `<section class="card" id="log-card"><div class="bar"><h2>Log <span id="log-count" class="mute" role="status"></span></h2>
<div class="buttons filters"><select id="log-lane" aria-label="Node"><option value="">All nodes</option></select>
<input id="log-search" type="search" placeholder="Filter" aria-label="Filter the log"></div></div>
<ol id="log" class="scroll" tabindex="0" aria-label="Log"></ol><p class="note">${leftOut(dropped, 'line')}</p></section>`;
}

function leftOut(count: number, noun: string): string {
  return count === 0 ? '' : `The report leaves out ${counted(count, noun)}.`;
}

/** At most `most` items, of which three quarters precede the first one that `isAfter` the failure. */
function around<T>(items: readonly T[], most: number, isAfter: (item: T) => boolean): readonly T[] {
  const index = items.findIndex(isAfter);
  const end = index < 0 ? items.length : Math.min(items.length, Math.max(most, index + most / 4));
  return items.slice(Math.max(0, end - most), end);
}

/** Of too many lanes, those in which most has happened. */
function shownLanes({ lanes, faults }: Report): readonly Lane[] {
  const hit = new Set(faults.flatMap((fault) => fault.lanes));
  const weight = ({ name, spans }: Lane): number =>
    hit.has(name) ? spans.length + 1000 : spans.length;
  const shown = new Set(lanes.toSorted((a, b) => weight(b) - weight(a)).slice(0, MOST.lanes));
  return lanes.filter((lane) => shown.has(lane));
}

function shortened(line: ReportLine): ReportLine {
  return line.text.length <= MOST.lineLength
    ? line
    : { ...line, text: `${line.text.slice(0, MOST.lineLength)}…` };
}
