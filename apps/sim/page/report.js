// Draws the timeline and the log of a report. It is inlined into the report as it is, so it imports only types.

/** @import { Chart, Lane, ReportCheck, ReportLine, Timeline } from '../src/report/model.ts' */
/** @import Plot from 'uplot' */

/** @type {typeof Plot} */
const UPlot = Reflect.get(globalThis, 'uPlot');

/** @type {Timeline} */
const run = JSON.parse(byId('timeline-data').textContent);
const endMs = Math.max(run.endMs, 1);
const failures = run.checks.filter(({ held, atMs }) => !held && atMs !== undefined);
const groups = [...new Set(run.lanes.flatMap(({ spans }) => spans.map(({ group }) => group)))];

const MIN_RANGE_MS = 20;
const MAX_FAULT_ROWS = 12;
const MAX_LOG_ROWS = 400;
/** Round steps of a time axis, in seconds. */
const STEPS = [0.005, 0.01, 0.05, 0.1, 0.2, 0.5, 1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800]
  .concat([1, 2, 3, 6, 12].map((hours) => hours * 3600))
  .concat([1, 2, 5, 10, 50, 100, 1000, 10_000].map((days) => days * 86_400));

/** The visible range, and the moment that the log shows. */
const view = { fromMs: 0, toMs: endMs, momentMs: failures[0]?.atMs };
/** @type {Plot[]} */
let plots = [];
/** @type {((ms: number | undefined) => void)[]} */
let readouts = [];

/** @param {string} id */
function byId(id) {
  return /** @type {HTMLElement} */ (document.getElementById(id));
}

/** @param {string} tag @param {string} className @param {...(Node | string)} children */
function element(tag, className, ...children) {
  const made = Object.assign(document.createElement(tag), { className });
  made.append(...children);
  return made;
}

/** Virtual time as the report's texts give it: `165s`, `29.200s`. @param {number} ms @param {number} digits */
function clock(ms, digits = 0) {
  const whole = Math.round(ms);
  const truncated = whole - (whole % 10 ** (3 - digits));
  return `${(truncated / 1000).toFixed(digits)}s`;
}

/** Where a time is on the axis, from 0 to 1. @param {number} ms */
const shareOf = (ms) => (ms - view.fromMs) / (view.toMs - view.fromMs);
/** @param {{ fromMs: number, toMs: number }} span */
const isVisible = ({ fromMs, toMs }) => toMs >= view.fromMs && fromMs <= view.toMs;

/** Puts an element on the time axis. @param {HTMLElement} target @param {number} fromMs @param {number} toMs */
function place(target, fromMs, toMs = fromMs) {
  const [left, right] = [Math.max(0, shareOf(fromMs)), Math.min(1, shareOf(toMs))];
  target.style.left = `${left * 100}%`;
  if (toMs > fromMs) target.style.width = `${(right - left) * 100}%`;
  return target;
}

/** @param {string} className @param {string} title @param {number} fromMs @param {number} toMs */
function mark(className, title, fromMs, toMs = fromMs) {
  const when = toMs > fromMs ? `${clock(fromMs, 3)} to ${clock(toMs, 3)}` : clock(fromMs, 3);
  return place(
    Object.assign(element('i', className), { title: `${when}  ${title}` }),
    fromMs,
    toMs,
  );
}

/** @param {string} className @param {string} name @param {readonly HTMLElement[]} marks */
function row(className, name, marks) {
  const label = Object.assign(element('span', 'name', name), { title: name });
  return element('div', `row ${className}`, label, element('div', 'track', ...marks));
}

/** A label that starts at a time, or further left if it would not fit. @param {string} text @param {number} ms */
function labelAt(text, ms) {
  const width = byId('overlay').clientWidth;
  const length = Math.min(width, text.length * 6.2 + 12);
  const left = Math.max(0, Math.min(shareOf(ms) * width, width - length));
  const label = Object.assign(element('span', 'label', text), { title: text });
  Object.assign(label.style, { left: `${left}px`, maxWidth: `${length}px` });
  return { label, left, right: left + length };
}

/** @param {ReportCheck} check @param {number} index */
function failureRow({ text, found, atMs = 0, periods = [] }, index) {
  const shown = periods.filter(isVisible);
  const marks = [
    labelAt(text, shown[0]?.fromMs ?? atMs).label,
    ...shown.map((period) => mark('bar', period.text, period.fromMs, period.toMs)),
  ];
  if (isVisible({ fromMs: atMs, toMs: atMs })) marks.push(mark('pin', `${text}: ${found}`, atMs));
  return row('failure', index === 0 ? 'Failed' : '', marks.length > 1 ? marks : []);
}

/** Repetitions of a fault share a label. Labels that would overlap go into further rows. */
function faultRows() {
  /** @type {Map<string, Timeline['faults'][number][]>} */
  const byLabel = new Map();
  for (const fault of run.faults.filter(isVisible))
    byLabel.set(fault.label, [...(byLabel.get(fault.label) ?? []), fault]);
  /** @type {{ right: number, marks: HTMLElement[] }[]} */
  const rows = [];
  for (const [text, faults] of byLabel) {
    const { label, left, right } = labelAt(
      faults.length > 1 ? `${text} (${faults.length} times)` : text,
      faults[0]?.fromMs ?? 0,
    );
    if (rows.length < MAX_FAULT_ROWS && rows.every((each) => each.right > left))
      rows.push({ right: 0, marks: [] });
    const free = rows.find((each) => each.right <= left);
    (free ?? rows.at(-1))?.marks.push(
      ...faults.map(({ fromMs, toMs }) => mark('bar', text, fromMs, toMs)),
    );
    if (free === undefined) continue;
    free.marks.push(label);
    free.right = Math.max(
      right,
      shareOf(faults.at(-1)?.toMs ?? 0) * byId('overlay').clientWidth + 8,
    );
  }
  return rows.map(({ marks }, index) => row('fault', index === 0 ? 'Faults' : '', marks));
}

function requestRows() {
  if (run.requests === undefined) return [];
  const marks = run.requests
    .filter(isVisible)
    .map(({ type, text, fromMs, toMs }) => mark(`request ${type}`, text, fromMs, toMs));
  return [row('requests', 'Requests', marks)];
}

/** A lane for writes and one for queries. The higher a mark, the larger the share that failed. */
function outageRows() {
  return (run.outages ?? []).map(({ name, periods }) => {
    const marks = periods.filter(isVisible).map(({ text, fromMs, toMs, worstShare = 1 }) => {
      const made = mark('request failed outage', text, fromMs, toMs);
      made.style.setProperty('--share', `${worstShare}`);
      return made;
    });
    return row('requests', name, [mark('served', 'none fail', 0, endMs), ...marks]);
  });
}

/** A tick for the lines of each lane, at most one of a level in every three pixels. */
function logTicks() {
  const slots = byId('overlay').clientWidth / 3;
  /** @type {Map<string, Map<string, HTMLElement>>} */
  const ticks = new Map(run.lanes.map(({ name }) => [name, new Map()]));
  for (const { atMs, lane, level, text } of run.log) {
    const own = ticks.get(lane);
    const key = `${level} ${Math.round(shareOf(atMs) * slots)}`;
    if (own?.has(key) === false && isVisible({ fromMs: atMs, toMs: atMs }))
      own.set(key, mark(`tick ${level}`, text, atMs));
  }
  return ticks;
}

/** @param {Lane} lane @param {Iterable<HTMLElement>} ticks */
function laneRow({ name, spans }, ticks) {
  const faults = run.faults.filter(
    (fault) => fault.toMs > fault.fromMs && isVisible(fault) && fault.lanes.includes(name),
  );
  const lives = spans
    .filter(isVisible)
    .flatMap(({ state, fromMs, toMs, group, crash }) => [
      mark(`span ${state} hue-${groups.indexOf(group) % 3}`, `${state} ${group}`, fromMs, toMs),
      ...(state === 'starting' && fromMs >= view.fromMs
        ? [mark('start', 'a process starts', fromMs)]
        : []),
      ...(crash !== undefined && toMs <= view.toMs ? [mark('crash', crash, toMs)] : []),
    ]);
  const made = row('lane', name, [
    ...faults.map(({ label, fromMs, toMs }) => mark('hit', label, fromMs, toMs)),
    ...lives,
    ...ticks,
  ]);
  made.dataset['lane'] = name;
  return made;
}

function drawLanes() {
  const ticks = logTicks();
  const lanes = run.lanes.map((lane) => laneRow(lane, ticks.get(lane.name)?.values() ?? []));
  byId('lanes').replaceChildren(
    ...failures.map(failureRow),
    ...faultRows(),
    ...requestRows(),
    ...outageRows(),
    ...lanes,
  );
  byId('lanes').classList.toggle('dense', lanes.length > 24);
}

function drawLegend() {
  const spans = run.lanes.flatMap((lane) => lane.spans);
  const item = (/** @type {string} */ className, /** @type {string} */ text) =>
    element('span', '', element('i', className), text);
  const states = ['starting', 'paused', 'stopping'].filter((state) =>
    spans.some((span) => span.state === state),
  );
  byId('legend').replaceChildren(
    ...groups.slice(0, 6).map((group, index) => item(`span up hue-${index % 3}`, group || 'up')),
    ...states.map((state) => item(`span ${state} hue-0`, state)),
    ...(spans.some(({ crash }) => crash !== undefined) ? [item('crash', 'crashed')] : []),
    item('start', 'start'),
    item('hit', 'under a fault'),
    ...(run.requests === undefined
      ? []
      : [
          item('request failed', 'failed requests'),
          item('request slow', 'slow requests'),
          item('request excused', 'either, excused by a fault'),
        ]),
    ...(run.outages?.length ? [item('request failed', 'requests fail (height: worst share)')] : []),
    item('tick info', 'log line'),
    item('tick warn', 'warning'),
    item('tick error', 'error'),
  );
}

/** @param {string} name */
const colour = (name) => getComputedStyle(document.body).getPropertyValue(`--${name}`);

/** The options that put a plot on the shared time axis. @param {number} height */
function frame(height) {
  return {
    width: byId('tracks').clientWidth,
    height,
    legend: { show: false },
    cursor: { show: false },
    scales: { x: { time: false, min: view.fromMs / 1000, max: view.toMs / 1000 } },
  };
}

function newAxis() {
  const { offsetLeft: gutter, clientWidth } = byId('overlay');
  /** @type {Plot.Axis.Values} */
  const values = (_plot, splits, _axis, _space, step) => {
    byId('grid').replaceChildren(
      ...splits.map((seconds) => place(element('i', 'rule'), seconds * 1000)),
    );
    return splits.map((seconds) =>
      clock(seconds * 1000, Math.max(0, Math.ceil(-Math.log10(step)))),
    );
  };
  const look = {
    font: '11px Inter',
    stroke: colour('faint'),
    grid: { show: false },
    ticks: { show: false },
  };
  /** @type {Plot.Options} */
  const options = {
    ...frame(26),
    padding: [0, byId('tracks').clientWidth - gutter - clientWidth, 0, gutter],
    axes: [
      { ...look, side: 0, size: 24, space: endMs < 3_600_000 ? 52 : 64, incrs: STEPS, values },
      { show: false },
    ],
    series: [{}, {}],
  };
  return new UPlot(
    options,
    [
      [0, endMs / 1000],
      [0, 0],
    ],
    byId('axis'),
  );
}

/** @param {Chart} chart */
function newChart({ title, x, series, counts }) {
  const { offsetLeft: gutter, clientWidth } = byId('overlay');
  const hues = ['zone-0-text', 'zone-1-text', 'zone-2-text'];
  const keys = series.map(({ name, values }, index) => {
    const value = element('b', '');
    readouts.push((ms) => {
      value.textContent = String(
        values[x.findLastIndex((atMs) => atMs <= (ms ?? view.toMs))] ?? '–',
      );
    });
    const key = element('span', '', element('i', index === 1 ? 'dashed' : ''), `${name} `, value);
    key.style.setProperty('--hue', `var(--${hues[index]})`);
    return key;
  });
  const box = element('div', 'chart', element('p', '', element('h3', '', title), ...keys));
  byId('charts').append(box);
  const common = frame(104);
  const most = series.reduce((all, { values }) => values.reduce((a, b) => Math.max(a, b), all), 1);
  const incrs = [0.1, 1, 10, 100, 1e3, 1e4, 1e5, 1e6, 1e7]
    .flatMap((power) => [power, 2 * power, 5 * power])
    .filter((step) => !counts || step >= 1);
  const step = incrs.find((each) => each * 4 >= most) ?? most;
  const paths = counts ? UPlot.paths.stepped?.({ align: 1 }) : undefined;
  /** @type {Plot.Options} */
  const options = {
    ...common,
    padding: [8, common.width - gutter - clientWidth, 8, 0],
    scales: { ...common.scales, y: { range: [0, Math.ceil(most / step) * step] } },
    axes: [
      { show: false },
      {
        font: '11px Inter',
        stroke: colour('faint'),
        size: gutter,
        space: 16,
        incrs: [step],
        ticks: { show: false },
        grid: { stroke: colour('grid'), width: 1 },
      },
    ],
    series: [
      {},
      ...series.map((_, index) => ({
        stroke: colour(hues[index] ?? ''),
        width: 1.5,
        dash: index === 1 ? [5, 4] : [],
        points: { show: false },
        ...(paths && { paths }),
      })),
    ],
  };
  return new UPlot(
    options,
    [x.map((ms) => ms / 1000), ...series.map(({ values }) => [...values])],
    box,
  );
}

function drawPlots() {
  for (const plot of plots) plot.destroy();
  byId('charts').replaceChildren();
  readouts = [];
  plots = [newAxis(), ...run.charts.map(newChart)];
}

const laneChoice = /** @type {HTMLSelectElement} */ (byId('log-lane'));
const search = /** @type {HTMLInputElement} */ (byId('log-search'));

/** The log, with the failed assertions between its lines. @type {readonly ReportLine[]} */
const lines = [
  ...run.log,
  ...failures.map(
    ({ atMs = 0, text, found }) =>
      /** @type {const} */ ({
        atMs,
        lane: '',
        level: 'error',
        text: `Failed: ${text}${found && ` (${found})`}`,
      }),
  ),
].sort((a, b) => a.atMs - b.atMs);

/** Lists the lines of the visible range, as many as fit around the chosen moment. */
function drawLog() {
  const wanted = search.value.toLowerCase();
  const found = lines.filter(
    ({ atMs, lane, text }) =>
      isVisible({ fromMs: atMs, toMs: atMs }) &&
      [lane, ''].includes(lane && laneChoice.value) &&
      `${lane} ${text}`.toLowerCase().includes(wanted),
  );
  const chosen = found.findLastIndex(({ atMs }) => atMs <= (view.momentMs ?? -1));
  const first = Math.max(0, Math.min(chosen - MAX_LOG_ROWS / 2, found.length - MAX_LOG_ROWS));
  const rows = found
    .slice(first, first + MAX_LOG_ROWS)
    .map(({ atMs, lane, level, text }) =>
      element(
        'li',
        `${level} ${lane === '' ? 'cluster' : ''}`,
        element('time', '', clock(atMs, 3)),
        element('code', '', lane),
        element('span', '', text),
      ),
    );
  const list = byId('log');
  list.replaceChildren(...rows);
  const current = rows[chosen - first];
  current?.classList.add('current');
  list.scrollTop = current === undefined ? 0 : current.offsetTop - list.clientHeight * 0.6;
  const part = rows.length < found.length ? `${first + 1} to ${first + rows.length} of ` : '';
  byId('log-count').textContent =
    `${part}${found.length} line${found.length === 1 ? '' : 's'}${part && '; zoom in or click the timeline for others'}`;
}

/** @param {string} id @param {number | undefined} ms */
function drawLine(id, ms) {
  byId(id).hidden = ms === undefined || !isVisible({ fromMs: ms, toMs: ms });
  place(byId(id), ms ?? 0);
  for (const readout of readouts) readout(ms ?? view.momentMs);
}

/** Shows a range of time, moved to lie within the run. @param {number} fromMs @param {number} toMs */
function show(fromMs = view.fromMs, toMs = view.toMs) {
  const length = Math.min(endMs, Math.max(MIN_RANGE_MS, toMs - fromMs));
  view.fromMs = Math.max(0, Math.min(fromMs, endMs - length));
  view.toMs = view.fromMs + length;
  for (const plot of plots) plot.setScale('x', { min: view.fromMs / 1000, max: view.toMs / 1000 });
  byId('range').textContent = [view.fromMs, view.toMs]
    .map((ms) => clock(ms, length < 10_000 ? 3 : 0))
    .join(' to ');
  drawLanes();
  drawLine('moment', view.momentMs);
  drawLog();
}

/** Zooms about the chosen moment if it is visible, else about the middle. @param {number} factor */
function zoom(factor) {
  const { fromMs, toMs, momentMs = -1 } = view;
  const centre = momentMs >= fromMs && momentMs <= toMs ? momentMs : (fromMs + toMs) / 2;
  show(centre - ((toMs - fromMs) * factor) / 2, centre + ((toMs - fromMs) * factor) / 2);
}

/** @param {number} share */
function pan(share) {
  const byMs = (view.toMs - view.fromMs) * share;
  show(view.fromMs + byMs, view.toMs + byMs);
}

/** Zooms to the periods of a failure, and to the fault that last began before them. @param {ReportCheck} check */
function showFailure({ atMs = 0, periods = [] }) {
  const fromMs = periods[0]?.fromMs ?? atMs;
  const causeMs = run.faults.findLast((fault) => fault.fromMs <= fromMs)?.fromMs ?? fromMs;
  const margin = Math.max(5000, (atMs - causeMs) / 4);
  view.momentMs = atMs;
  laneChoice.value = '';
  show(causeMs - margin, Math.min(endMs, (periods.at(-1)?.toMs ?? atMs) + margin));
  byId('timeline').scrollIntoView();
}

/** Dragging zooms, and a click chooses a moment and a lane. */
function listenToPointer() {
  const tracks = byId('tracks');
  /** @type {{ ms: number, x: number, lane: string } | undefined} */
  let down;
  const timeOf = (/** @type {PointerEvent} */ { clientX }) => {
    const { left, width } = byId('overlay').getBoundingClientRect();
    return (
      view.fromMs + Math.max(0, Math.min(1, (clientX - left) / width)) * (view.toMs - view.fromMs)
    );
  };
  const release = () => {
    down = undefined;
    byId('selection').hidden = true;
    drawLine('pointer', undefined);
  };
  tracks.addEventListener('pointerdown', (event) => {
    if (event.button !== 0) return;
    const lane =
      event.target instanceof Element
        ? event.target.closest('.lane')?.getAttribute('data-lane')
        : '';
    down = { ms: timeOf(event), x: event.clientX, lane: lane ?? '' };
    tracks.setPointerCapture(event.pointerId);
  });
  tracks.addEventListener('pointermove', (event) => {
    const ms = timeOf(event);
    drawLine('pointer', ms);
    if (down === undefined || ms === down.ms) return;
    place(byId('selection'), Math.min(ms, down.ms), Math.max(ms, down.ms)).hidden = false;
  });
  tracks.addEventListener('pointerup', (event) => {
    const [start, ms] = [down, timeOf(event)];
    release();
    if (start === undefined) return;
    if (Math.abs(event.clientX - start.x) > 6) {
      show(Math.min(ms, start.ms), Math.max(ms, start.ms));
      return;
    }
    view.momentMs = ms;
    laneChoice.value = start.lane;
    show();
  });
  for (const type of ['pointercancel', 'pointerleave']) tracks.addEventListener(type, release);
}

function redraw() {
  drawPlots();
  show();
}

const buttons = {
  earlier: () => pan(-0.5),
  later: () => pan(0.5),
  'zoom-out': () => zoom(2),
  'zoom-in': () => zoom(0.5),
  'zoom-all': () => show(0, endMs),
};
for (const [id, action] of Object.entries(buttons)) byId(id).addEventListener('click', action);
for (const [index, check] of run.checks.entries()) {
  const button = document.querySelector(`[data-check="${index}"]`);
  button?.addEventListener('click', () => showFailure(check));
}
const longestName = Math.max(0, ...run.lanes.map(({ name }) => name.length));
document.documentElement.style.setProperty('--longest-name', `${longestName}`);
laneChoice.append(...run.lanes.map(({ name }) => new Option(name, name)));
for (const input of [laneChoice, search]) input.addEventListener('input', drawLog);
listenToPointer();
drawLegend();
// A canvas does not wait for its font, nor follow the colour scheme.
await document.fonts.load('11px Inter');
matchMedia('(prefers-color-scheme: dark)').addEventListener('change', redraw);
new ResizeObserver(redraw).observe(byId('width'));
