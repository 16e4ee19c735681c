/** A rollout with a surge starts a new process up to this long before the old one stops. */
const SURGE_MS = 120_000;
/** A process that has left gracefully and has no successor after this time was scaled down. */
export const RESTART_MS = 180_000;
/** Processes that start within this time of each other are peers, so neither is the other's surge. */
const SAME_START_MS = 30_000;

/** The name of a Deployment's pod: the Deployment, the hash of the pod template, and five random characters. */
const DEPLOYMENT_POD = /^(.+)-([a-z0-9]{6,10})-[a-z0-9]{5}$/;

/** A process that has started. */
export interface Start {
  readonly name: string;
  readonly startedUnixMs: number;
}

/** A process that has gone. */
export interface End extends Start {
  readonly endedUnixMs: number;
  readonly isGraceful: boolean;
  /** No process that has started up to this time is its successor. */
  readonly unreplacedUnixMs?: number;
}

/**
 * Finds the successors of processes that have not returned under their own names. Graceful leaves choose first, so a
 * restart hides no crash: only a start that is part of no restart can replace a crashed process.
 */
export function successorsOf<E extends End>(
  ends: readonly E[],
  starts: readonly Start[],
): ReadonlyMap<E, Start> {
  const free = new FreeStarts(starts);
  const successors = new Map<E, Start>();
  const earliestFirst = ends.toSorted((a, b) => a.endedUnixMs - b.endedUnixMs);

  // In a surge, each leave takes the start of the next step. So the last leave must reach back to the first start.
  let [rolloutUnixMs, lastStartUnixMs] = [0, Number.NEGATIVE_INFINITY];
  const scaleDowns = new Map<E, number>();
  for (const end of earliestFirst.filter(({ isGraceful }) => isGraceful)) {
    if (lastStartUnixMs < end.endedUnixMs - SURGE_MS) rolloutUnixMs = end.endedUnixMs - SURGE_MS;
    // A process that this rollout has started itself has no peers.
    const isNew = end.startedUnixMs >= rolloutUnixMs && free.wasTaken(end);
    const surgeUnixMs = Math.max(rolloutUnixMs, isNew ? 0 : end.startedUnixMs + SAME_START_MS);
    const next = free.takeNext(end, RESTART_MS) ?? free.takeLast(surgeUnixMs, end.endedUnixMs);
    if (next === undefined) scaleDowns.set(end, rolloutUnixMs);
    else successors.set(end, next);
    lastStartUnixMs = Math.max(lastStartUnixMs, next?.startedUnixMs ?? 0);
  }
  // A leave also cancels its own start or a peer's, although neither is its successor.
  for (const [end, fromUnixMs] of scaleDowns) free.takeLast(fromUnixMs, end.endedUnixMs);

  // A start that could end a crash or an old scale-down ends the crash.
  const crashes = earliestFirst.filter(({ isGraceful }) => !isGraceful);
  for (const end of [...scaleDowns.keys(), ...crashes].reverse()) {
    const next = free.takeNext(end, Number.POSITIVE_INFINITY);
    if (next !== undefined) successors.set(end, next);
  }
  return successors;
}

interface Pod extends Start {
  readonly deployment: string | undefined;
  readonly template: string | undefined;
}

/** The starts that no end has taken yet. */
class FreeStarts {
  /** The earliest first. */
  readonly #pods: Pod[];
  readonly #taken = new Set<string>();

  constructor(starts: readonly Start[]) {
    this.#pods = starts.map(podOf).sort((a, b) => a.startedUnixMs - b.startedUnixMs);
  }

  wasTaken({ name }: Start): boolean {
    return this.#taken.has(name);
  }

  /** Takes the first start after an end, or the surge before it if the names show the rollout of a Deployment. */
  takeNext(end: End, withinMs: number): Start | undefined {
    const after = (unixMs: number): number =>
      this.#countUntil(Math.max(unixMs, end.startedUnixMs, end.unreplacedUnixMs ?? 0));
    const next = after(end.endedUnixMs);
    const { deployment, template } = podOf(end);
    for (let at = after(end.endedUnixMs - SURGE_MS); deployment && at < next; at++) {
      const pod = this.#pods[at];
      if (pod?.deployment === deployment && pod.template !== template) return this.#take(at);
    }
    return next < this.#countUntil(end.endedUnixMs + withinMs) ? this.#take(next) : undefined;
  }

  /** Takes the last start in a period. */
  takeLast(fromUnixMs: number, untilUnixMs: number): Start | undefined {
    const last = this.#countUntil(untilUnixMs) - 1;
    return last >= this.#countUntil(fromUnixMs - 1) ? this.#take(last) : undefined;
  }

  #take(at: number): Start | undefined {
    const [pod] = this.#pods.splice(at, 1);
    if (pod !== undefined) this.#taken.add(pod.name);
    return pod;
  }

  #countUntil(unixMs: number): number {
    let [low, high] = [0, this.#pods.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#pods[middle]?.startedUnixMs ?? 0) <= unixMs) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

function podOf({ name, startedUnixMs }: Start): Pod {
  const [, deployment, template] = DEPLOYMENT_POD.exec(name) ?? [];
  return { name, startedUnixMs, deployment, template };
}
