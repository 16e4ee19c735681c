/** One value for each label name. */
export type Labels<L extends string> = Readonly<Record<L, string>>;

/** A monotonically increasing value. */
export interface Counter<L extends string = never> {
  /** Adds `by`, which is 1 by default and never negative. */
  inc(by?: number): void;
  /** The series with these label values. */
  labels(values: Labels<L>): Counter;
}

/** A value that goes up and down. */
export interface Gauge<L extends string = never> {
  set(value: number): void;
  inc(by?: number): void;
  /** As {@link FullGauge.dec}. Other implementations may omit it. */
  dec?(by?: number): void;
  labels(values: Labels<L>): Gauge;
  /** Deletes the series with these label values. */
  remove(values: Labels<L>): void;
  /** Deletes all series. */
  reset(): void;
}

/** Counts observations in buckets. */
export interface Histogram<L extends string = never> {
  /** Ignores NaN. An infinite value is counted, but not added to the sum. */
  observe(value: number): void;
  /** As {@link FullHistogram.startTimer}. Other implementations may omit it. */
  startTimer?(labels?: Partial<Labels<L>>): (labels?: Partial<Labels<L>>) => number;
  labels(values: Labels<L>): Histogram;
}

/** Name, help text and label names of a metric. The name ends with the unit: `_seconds`, `_bytes`, `_total`. */
export interface MetricSpec<L extends string> {
  readonly name: string;
  readonly help: string;
  readonly labels?: readonly L[];
}

/** How prom-client's `AggregatorRegistry` combines the values of several workers. */
export type Aggregator = 'sum' | 'max' | 'min' | 'average' | 'first' | 'omit';

/** A gauge can also be set at the moment of a scrape. */
export interface GaugeSpec<L extends string> extends MetricSpec<L> {
  /**
   * `sum` suits values that each process counts separately, such as its connections. For values that all processes
   * report alike, such as the number of members or a timestamp, use `max` or `min`, whichever alerts need. Default
   * `sum`, as for counters and histograms.
   */
  readonly aggregator?: Aggregator | undefined;
  /** Called at each scrape to set the gauge. If it throws or rejects, the scrape fails. */
  readonly collect?: (gauge: Gauge<L>) => void;
  /**
   * When this signal aborts, `collect` is not called any more, so that a closed component can be freed. The last values
   * stay until {@link Gauge.reset} or {@link Gauge.remove}.
   */
  readonly signal?: AbortSignal;
}

/**
 * Where packages register their metrics, without knowing the metrics library. A name that is registered again with the
 * same type and labels is the same metric. With another type or other labels it throws a MetricError.
 */
export interface Registerer {
  counter<const L extends string = never>(spec: MetricSpec<L>): Counter<L>;
  gauge<const L extends string = never>(spec: GaugeSpec<L>): Gauge<L>;
  histogram<const L extends string = never>(
    spec: MetricSpec<L> & { readonly buckets?: readonly number[] },
  ): Histogram<L>;
}

/** A gauge of this package's registerers. */
export interface FullGauge<L extends string = never> extends Gauge<L> {
  /** Subtracts `by`, which is 1 by default. */
  dec(by?: number): void;
  labels(values: Labels<L>): FullGauge;
}

/** A histogram of this package's registerers. */
export interface FullHistogram<L extends string = never> extends Histogram<L> {
  /**
   * Starts a timer. The returned function observes the seconds since the start, and returns them. Each label can be
   * passed either to `startTimer()` or to the returned function.
   */
  startTimer(labels?: Partial<Labels<L>>): (labels?: Partial<Labels<L>>) => number;
  labels(values: Labels<L>): FullHistogram;
}

/**
 * A registerer whose metrics have the optional methods. `withMetricPrefix()` turns any `Registerer` into a
 * `FullRegisterer`.
 */
export interface FullRegisterer extends Registerer {
  gauge<const L extends string = never>(spec: GaugeSpec<L>): FullGauge<L>;
  histogram<const L extends string = never>(
    spec: MetricSpec<L> & { readonly buckets?: readonly number[] },
  ): FullHistogram<L>;
}
