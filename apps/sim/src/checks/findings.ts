import type { SimEvent } from '../world/servers/events.ts';
import type { CloseUp } from './close-up.ts';
import type { HistogramSummary } from './histogram.ts';

/** What the cluster was like at one moment. A live node is one that is up: neither paused nor leaving. */
export interface Sample {
  readonly atMs: number;
  /** Number of live nodes. */
  readonly live: number;
  /** Number of live nodes that are ready: they have joined the cluster, and the ring is healthy. */
  readonly ready: number;
  /** The smallest and the largest number of members that a live node sees. */
  readonly membersMin: number;
  readonly membersMax: number;
  /** Whether all nodes that gossip see exactly each other. */
  readonly viewsEqual: boolean;
  /** Number of live nodes that see nobody else although there are others in their cluster. */
  readonly isolated: number;
  /** Members that are suspect now, summed over all nodes. */
  readonly suspicions: number;
  /** For a program: the number of live replicas whose `joinCluster()` has resolved. */
  readonly joined?: number;
  /** Number of live nodes that have a ring. */
  readonly rings?: number;
  /** The age of the oldest heartbeat that a live node has in the ring of another; 0 without rings. */
  readonly oldestHeartbeatMs: number;
  /** Whether any such heartbeat exists. */
  readonly hasHeartbeat?: boolean;
  /** The smallest and the largest number of instances in the ring of a live node; 0 without rings. */
  readonly instancesMin: number;
  readonly instancesMax: number;
  /** Whether the rings of all live nodes of a cluster give the same owners for some keys. */
  readonly lookupsAgree: boolean;
  /** Whether they find enough healthy owners for each of these keys. */
  readonly lookupsSucceed: boolean;
  /** Messages about members that wait to be gossiped, summed over all nodes. */
  readonly queued: number;
  /** Bytes that were sent since the last sample, per live node and second. */
  readonly bytesPerNodeS: number;
  /** Present if the observer was created with `closeUp`. */
  readonly closeUp?: CloseUp;
  /** Present in a scenario whose nodes have rings. */
  readonly views?: {
    /** Why some writes fail on some node. Undefined: all succeed. */
    readonly writesFail: string | undefined;
    readonly queriesFail: string | undefined;
    /** The share of all writes that fail, from 0 to 1. */
    readonly writesFailShare?: number;
    readonly queriesFailShare?: number;
    /** The rings of a product, by the component that registers in each. Empty unless an assertion is about requests, or names a ring. */
    readonly sizes: Readonly<Record<string, RingSize>>;
  };
}

export type RequestPath = 'writes' | 'queries';

/** The requests of a path that fail at one moment. */
export interface Outage {
  /** From 0 to 1. */
  readonly share: number;
  readonly reason: string;
  /** The scenario has no nodes that could serve them. */
  readonly isUnserved?: boolean;
}

/** The fewest and the most instances that a live node has in a ring, and the most without a recent heartbeat. */
export interface RingSize {
  readonly min: number;
  readonly max: number;
  readonly unhealthy: number;
}

/** Counts over the whole run. */
export interface Totals {
  suspicions: number;
  /** Suspicions of members that were up and reachable for all others. */
  falseSuspicions: number;
  refutations: number;
  /** How often a node declared a member dead. One crash counts once for each other node. */
  deaths: number;
  /** Deaths of members that were up and reachable for all others since before the suspicion. */
  falseDeaths: number;
  /** Deaths of members that were paused or partitioned from some others meanwhile. */
  unreachableDeaths: number;
  left: number;
  rejoins: number;
  startFailures: number;
  /** Log lines of level error. */
  errorsLogged: number;
}

/** An event as reports show it. */
export interface KeptEvent {
  readonly event: SimEvent;
  /** For suspicions and deaths: whether the member was in fact up and reachable. */
  readonly wrong: boolean;
}

/** The durations that a run measures. */
export type Distribution = 'propagation' | 'fullPropagation' | 'detection' | 'timeToReady';

/** The results of a run that assertions check. */
export interface Findings {
  readonly samples: readonly Sample[];
  readonly totals: Readonly<Totals>;
  readonly propagation: HistogramSummary;
  readonly fullPropagation: HistogramSummary;
  readonly detection: HistogramSummary;
  /** From the start of a node until it was ready. */
  readonly timeToReady: HistogramSummary;
  /**
   * Each distribution again, with the measurements that never finished (a crash that a node never detected, a write that
   * never arrived), each counted with the time that it had lasted: a lower bound.
   */
  readonly withUnfinished?: Readonly<Partial<Record<Distribution, HistogramSummary>>>;
  /** When the longest measurement of each distribution ended. */
  readonly longestAtMs?: Readonly<Partial<Record<Distribution, number>>>;
  readonly writes: number;
  readonly casFailures: number;
  /** Writes that were accepted, and then overwritten by a write that did not know them. */
  readonly lostWrites: number;
  readonly unseenWrites: number;
  /** Writes that were too recent at the end to count as unseen. */
  readonly writesInFlight?: number;
  /** When the last fault began or ended, in virtual milliseconds; 0 when there was none. */
  readonly healedAtMs: number;
  /** Why the faults were not over when the run ended; absent if they were. */
  readonly unhealed?: string;
  readonly endMs: number;
}
