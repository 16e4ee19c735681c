import { labelsFirst } from './labels-first.ts';
import type {
  Counter,
  FullGauge,
  FullHistogram,
  FullRegisterer,
  Gauge,
  Histogram,
  Labels,
  MetricSpec,
  Registerer,
} from './registerer.ts';
import { asRegisterer, type PromRegistry } from './registry.ts';
import type { PassedSpec } from './same-spec.ts';
import { numberFor } from './same-spec.ts';
import { startTimer, type Timed } from './timer.ts';

/**
 * A registerer that prepends `prefix` to metric names, and adds labels with constant values. Several such registerers
 * can register the same metric, and each then has its own series of it, as in `ring_members{name="a"}` and
 * `ring_members{name="b"}`. That works even if one of them adds no label. `reset` of a gauge deletes only the series
 * that were made through this registerer. If one of a metric's own labels has the name of a constant label, the
 * metric's label gets the prefix `exported_`, as in Prometheus.
 */
export function withMetricPrefix(
  metrics: Registerer | PromRegistry,
  prefix: string,
  labels: Readonly<Record<string, string>> = {},
): FullRegisterer {
  const inner = asRegisterer(metrics);
  const constLabels = { ...labels };
  const names = Object.keys(constLabels);
  const lower = (spec: PassedSpec): PassedSpec => ({
    name: prefix + spec.name,
    help: spec.help,
    labels: [...names, ...(spec.labels ?? []).map((label) => freeName(label, constLabels))],
    ownLabels: spec.ownLabels ?? spec.labels ?? [],
  });
  return {
    counter: (spec) => wrapCounter(inner.counter(lower(spec)), labellerOf(spec, constLabels)),
    gauge: (spec) => {
      const { collect, signal, aggregator } = spec;
      const labelled = labellerOf(spec, constLabels);
      const series = new Map<string, Labels<string>>();
      const gauge = inner.gauge<string>({
        ...lower(spec),
        aggregator,
        ...(signal && { signal }),
        ...(collect && { collect: (below) => collect(wrapGauge(below, labelled, series)) }),
      });
      return wrapGauge(gauge, labelled, series);
    },
    histogram: (spec) =>
      wrapHistogram(
        inner.histogram({ ...lower(spec), ...(spec.buckets && { buckets: spec.buckets }) }),
        labellerOf(spec, constLabels),
      ),
  };
}

type ConstLabels = Readonly<Record<string, string>>;
/** Returns all labels of a series: the constant labels, plus the given values of the metric's own labels. */
type Labeller = (values?: Labels<string>) => Labels<string>;

function freeName(label: string, fixed: ConstLabels): string {
  return Object.hasOwn(fixed, label) ? freeName(`exported_${label}`, fixed) : label;
}

function labellerOf({ labels }: MetricSpec<string>, fixed: ConstLabels): Labeller {
  if (!labels?.some((label) => Object.hasOwn(fixed, label)))
    return (values) => (values === undefined ? fixed : { ...fixed, ...values });
  return (values = {}) => {
    const own = Object.entries(values).map(([label, value]) => [freeName(label, fixed), value]);
    return { ...fixed, ...Object.fromEntries(own) };
  };
}

function wrapCounter<L extends string>(inner: Counter<string>, labelled: Labeller): Counter<L> {
  return {
    inc: labelsFirst(
      (by) => inner.labels(labelled()).inc(by),
      (values, n) => inner.labels(labelled(values)).inc(n),
    ),
    labels: (values) => inner.labels(labelled(values)),
  };
}

function wrapHistogram<L extends string>(
  inner: Histogram<string>,
  labelled: Labeller,
): FullHistogram<L> {
  return withTimer({
    observe: (value) => inner.labels(labelled()).observe(value),
    labels: (values) => inner.labels(labelled(values)),
  });
}

function withTimer(inner: Histogram<string>): FullHistogram<string> {
  return {
    observe: labelsFirst(
      (value) => inner.observe(value),
      (values, n) => inner.labels(values).observe(n),
    ),
    startTimer: (labels) =>
      startTimer((seconds, all) => (all ? inner.labels(all) : inner).observe(seconds), labels),
    labels: (values) => withTimer(inner.labels(values)),
  };
}

function withDec(inner: Gauge<string>): FullGauge<string> & Timed {
  return {
    set: labelsFirst(
      (value) => inner.set(value),
      (values, n) => inner.labels(values).set(n),
    ),
    inc: labelsFirst(
      (by) => inner.inc(by),
      (values, n) => inner.labels(values).inc(n),
    ),
    dec: labelsFirst(
      (by = 1) => inner.inc(-numberFor('dec()', by)),
      (values, n) => withDec(inner.labels(values)).dec(n),
    ),
    startTimer: (labels) =>
      startTimer((seconds, all) => (all ? inner.labels(all) : inner).set(seconds), labels),
    labels: (values) => withDec(inner.labels(values)),
    remove: (values) => inner.remove(values),
    reset: () => inner.reset(),
  };
}

/**
 * `series` records the series that were created through this registerer, so that `reset` leaves those of other
 * registerers alone.
 */
function wrapGauge<L extends string>(
  inner: Gauge<string>,
  labelled: Labeller,
  series: Map<string, Labels<string>>,
): FullGauge<L> {
  const at = (values: Labels<string>): Gauge => {
    const all = labelled(values);
    const gauge = inner.labels(all);
    series.set(JSON.stringify(all), all);
    return gauge;
  };
  return withDec({
    set: (value) => at({}).set(value),
    inc: (by) => at({}).inc(by),
    labels: (values) => at(values),
    remove: (values) => {
      const all = labelled(values);
      series.delete(JSON.stringify(all));
      inner.remove(all);
    },
    reset: () => {
      for (const all of series.values()) inner.remove(all);
      series.clear();
    },
  });
}
