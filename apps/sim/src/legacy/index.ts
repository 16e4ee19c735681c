// What the package exported in the first release.

import { TRACE_KINDS as KINDS } from '../world/servers/trace.ts';

export {
  /** @deprecated Write assertions under `assert` in a scenario. */
  type Assertion,
  /** @deprecated Write assertions under `assert` in a scenario. */
  AssertionSyntaxError,
  /** @deprecated Write assertions under `assert` in a scenario. */
  parseAssertion,
  /** @deprecated Write assertions under `assert` in a scenario. */
  type Verdict,
} from '../checks/assertion.ts';
export type {
  /** @deprecated Use the fields of `RunResult`. */
  CloseUp,
} from '../checks/close-up.ts';
export type {
  /** @deprecated Use the fields of `RunResult`. */
  Findings,
  /** @deprecated Use the fields of `RunResult`. */
  KeptEvent,
  /** @deprecated Use the fields of `RunResult`. */
  Sample,
  /** @deprecated Use the fields of `RunResult`. */
  Totals,
} from '../checks/findings.ts';
export {
  /** @deprecated Use the fields of `RunResult`. */
  Histogram,
  /** @deprecated Use the fields of `RunResult`. */
  type HistogramSummary,
} from '../checks/histogram.ts';
export {
  /** @deprecated Use `runScenario`, which does this for a scenario. */
  Observer,
  /** @deprecated Use `runScenario`, which does this for a scenario. */
  type ObserverOptions,
} from '../checks/observer.ts';
export {
  /** @deprecated See the reference of the scenario language. */
  ASSERTION_SUBJECTS,
} from '../checks/quantities.ts';
export type {
  /** @deprecated Use `ScenarioError['faults']`. */
  ScenarioFault,
} from '../errors.ts';
export {
  /** @deprecated Write `latency` in a scenario, or pass a function as `latencyMs`. */
  type Latency,
  /** @deprecated Write `latency` in a scenario, or pass a function as `latencyMs`. */
  latencyOf,
} from '../faults/link-text.ts';
export type {
  /** @deprecated Use `Scenario['text']`. */
  TimelineEntry,
} from '../faults/timeline.ts';
export type {
  /** @deprecated Use the fields of `RunResult`. */
  NodeResult,
} from '../scenario/result.ts';
export {
  /** @deprecated Use `Scenario['text']`. */
  type ScenarioText,
  /** @deprecated Run `ml-sim schema`. */
  scenarioJsonSchema,
} from '../scenario/schema.ts';
export {
  /** @deprecated Use `runScenario`, which does this for a scenario. */
  WORKLOAD_CODECS,
  /** @deprecated Use `runScenario`, which does this for a scenario. */
  Workload,
  /** @deprecated Use `runScenario`, which does this for a scenario. */
  type WorkloadOptions,
} from '../scenario/workload.ts';
export type {
  /** @deprecated Use the members of `SimCluster`. */
  SimView,
} from '../world/servers/cluster.ts';
export {
  /** @deprecated Use `cluster.setDnsFault()` and `cluster.dns`. */
  DNS_FAULTS,
  /** @deprecated Use `cluster.setDnsFault()` and `cluster.dns`. */
  type DnsFault,
  /** @deprecated Use `cluster.setDnsFault()` and `cluster.dns`. */
  type DnsRecord,
} from '../world/servers/dns.ts';
export type {
  /** @deprecated Use `SimEvent`. */
  EventLogLevel,
} from '../world/servers/events.ts';
export {
  /** @deprecated Use `cluster.links`. */
  Links,
} from '../world/servers/links.ts';
export type {
  /** @deprecated Use `SimNode['spec']`. */
  SimNodeSpec,
} from '../world/servers/member.ts';
export {
  /** @deprecated Use `cluster.trace`. */
  Trace,
} from '../world/servers/trace.ts';
export type {
  /** @deprecated Use `SimNode['traffic']`. */
  NodeTraffic,
} from '../world/servers/traced-transport.ts';

/** @deprecated Use `cluster.note()` to add to the trace. */
export const TRACE_KINDS: Omit<typeof KINDS, 'log' | 'event'> & {
  readonly log: 7;
  readonly event: 8;
} = { ...KINDS, log: 7, event: 8 };
