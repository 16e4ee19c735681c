import { type Random, seededRandom } from '@ml/runtime';
import { Interval } from '../../src/jobs/interval.ts';
import { Changes } from '../support/changes.ts';
import { Fleet, type FleetOptions, hostOf, type Process } from '../support/fleet.ts';

export type Discovery = 'dns' | 'static';

export interface Result {
  readonly problems: readonly string[];
  /** What was done, for the failure message. */
  readonly story: readonly string[];
  /** How many runs were checked. */
  readonly runs: number;
  /** After faults: seconds from the last one until default jobs started on time again. */
  readonly recoveryS: number;
}

/** `plain` has the default mode, `strict` is atMostOnce, and `cron` comes through node-cron without `rerun`. */
const JOBS = ['plain', 'strict', 'cron'] as const;
type JobName = (typeof JOBS)[number];

/** A fleet in which each job is due every second. */
class Trial {
  readonly fleet: Fleet;
  readonly random: Random;
  readonly story: string[] = [];
  /** The start times of each run. */
  readonly #starts = new Map<string, number[]>();
  /** The hosts that each process has had as members. */
  readonly #met = new Map<Process, Set<string>>();

  constructor(seed: number, options: FleetOptions) {
    this.random = seededRandom(seed).fork('trial');
    this.fleet = new Fleet({
      seed,
      once: () => ({ atMostOnce: ['strict'] }),
      onStart: (process) => this.#schedule(process, process.node.clock.unixMs()),
      ...options,
    });
  }

  between(min: number, max: number): number {
    return min + this.random.int(max - min + 1);
  }

  some<T>(items: readonly T[], count: number): T[] {
    return this.random.shuffle(items).slice(0, count);
  }

  tell(what: string, processes: readonly Process[] = []): void {
    const names = processes.map(({ name, host }) => `${name}@${host}`).join(' ');
    this.story.push(`${(this.fleet.runtime.now / 1000).toFixed(1)} s: ${what} ${names}`);
  }

  /** The runs of a job that were due in a span of time, with the times at which they started. */
  runs(job: JobName, from: number, to: number): { due: number; starts: readonly number[] }[] {
    const first = Math.ceil(from / 1000) * 1000;
    return Array.from({ length: Math.ceil((to - first) / 1000) }, (_, i) => {
      const due = first + i * 1000;
      return { due, starts: this.#starts.get(`${job} ${due}`) ?? [] };
    });
  }

  /** Describes the runs whose number of starts is not allowed. */
  problems(job: JobName, [from, to]: [number, number], allowed: readonly number[]): string[] {
    const epoch = this.fleet.unixMs - this.fleet.runtime.now;
    return this.runs(job, from, to)
      .filter(({ starts }) => !allowed.includes(starts.length))
      .map(
        ({ due, starts }) => `${job} of ${(due - epoch) / 1000} s started ${starts.length} times`,
      );
  }

  /** Whether no process of one side has ever had one of the other as a member. */
  areStrangers(side: readonly Process[], other: readonly Process[]): boolean {
    return side.every((each) => other.every(({ host }) => !this.#met.get(each)?.has(host)));
  }

  #schedule(process: Process, after: number): void {
    const { clock, timers } = process.node;
    const due = (Math.floor(after / 1000) + 1) * 1000;
    timers.after(due - clock.unixMs(), () => {
      const met = this.#met.get(process) ?? new Set();
      for (const { host } of process.cluster.members) met.add(host);
      this.#met.set(process, met);
      for (const job of JOBS) this.#fire(process, job, due).catch(() => {});
      this.#schedule(process, due);
    });
  }

  async #fire(process: Process, job: JobName, due: number): Promise<void> {
    const work = (): Promise<void> => {
      const key = `${job} ${due}`;
      this.#starts.set(key, [...(this.#starts.get(key) ?? []), this.fleet.unixMs]);
      return process.sleep(this.random.float() * 0.4);
    };
    if (job !== 'cron') {
      await process.once.run(job, new Date(due), work);
      return;
    }
    const key = `${job}:${new Date(due).toISOString()}`;
    if (!(await process.once.shouldRun(key, 30_000))) return;
    await work();
    process.once.onComplete(key);
  }
}

/** Deploys and scales between 1 and 50 replicas. Every run has to start exactly once. */
export async function tryGracefulChanges(seed: number, discovery: Discovery): Promise<Result> {
  const seeds = discovery === 'static' ? [1, 2].map(hostOf) : [];
  const trial = new Trial(seed, discovery === 'static' ? { staticHosts: seeds } : {});
  const { fleet, random } = trial;
  const isLarge = seed % 50 === 0;
  const isListed = ({ host }: Process): boolean => seeds.includes(host);
  const start = async (count: number): Promise<void> => {
    const free = seeds.filter((host) => fleet.living.every((each) => each.host !== host));
    const reused = await fleet.start(free.slice(0, count));
    trial.tell('start', [...reused, ...(await fleet.start(count - reused.length))]);
  };
  const stop = async (wanted: readonly Process[]): Promise<void> => {
    // With a static list, a new process finds the others only while a listed one lives.
    const staysListed = fleet.living.some((each) => isListed(each) && !wanted.includes(each));
    const spared = staysListed ? undefined : wanted.find(isListed);
    const processes = wanted.filter((each) => each !== spared);
    trial.tell('stop', processes);
    await fleet.stop(processes);
  };
  const pause = (): Promise<void> => fleet.wait(random.float() < 0.5 ? 0 : random.float() * 2);

  await fleet.coldStart(trial.between(2, 5));
  await fleet.wait(7);
  const from = fleet.unixMs;
  for (let step = 0; step < 4; step++) {
    await fleet.wait(random.float() * 2);
    const old = random.shuffle(fleet.living);
    const kind = random.int(4);
    if (isLarge && step === 0) await start(50 - old.length);
    else if (kind === 0) await start(trial.between(1, 6));
    else if (kind === 1) await stop(old.slice(random.int(2) ? 1 : trial.between(1, old.length)));
    else if (kind === 2) {
      for (const process of old.slice(0, 6)) {
        await start(1);
        await pause();
        await stop([process]);
      }
    } else {
      await start(trial.between(1, 6));
      await pause();
      await stop(old);
    }
  }
  await fleet.wait(2);
  const to = fleet.unixMs;
  await fleet.wait(3);
  const problems = JOBS.flatMap((job) => trial.problems(job, [from, to], [1]));
  const runs = JOBS.length * trial.runs('plain', from, to).length;
  return { problems, story: trial.story, runs, recoveryS: 0 };
}

/**
 * Crashes, lost machines, pauses, partitions in one or both directions, one-sided DNS and skewed clocks. `strict` may never
 * start twice, and `plain` has to run on time again within 60 s of the last fault.
 */
export async function tryFaults(seed: number, discovery: Discovery): Promise<Result> {
  // Members beyond seven have no vote.
  const count = seed % 16 === 3 ? 12 : 2 + (seed % 7);
  const hosts = Array.from({ length: count }, (_, i) => hostOf(i + 1));
  const isStatic = discovery === 'static';
  // Processes whose jobs are all atMostOnce recover differently.
  const isAllStrict = seed % 5 === 0;
  const trial = new Trial(seed, {
    skewMs: 500,
    ...(isStatic && { staticHosts: hosts }),
    ...(isAllStrict && { once: () => ({ atMostOnce: true }) }),
  });
  const { fleet, random } = trial;
  const from = fleet.unixMs;
  await fleet.start(hosts);
  await fleet.wait(random.float() * 15);

  let lasting: Disposable[] = [];
  let blindStarts = 0;
  let isDnsOneSided = false;
  const heal = (): void => {
    for (const fault of lasting) fault[Symbol.dispose]();
    for (const process of fleet.living) process.resume();
    lasting = [];
    fleet.shows = () => true;
    isDnsOneSided = false;
  };
  const replace = async (wanted: number): Promise<void> => {
    // The precondition of atMostOnce: no two processes start while discovery hides the running cluster from them.
    const count = isDnsOneSided ? Math.min(wanted, 1 - blindStarts) : wanted;
    const used = new Set(fleet.processes.map(({ host }) => host));
    const free = [...used].filter((host) => fleet.living.every((each) => each.host !== host));
    const started = await fleet.start(isStatic || random.int(2) ? trial.some(free, count) : count);
    if (isDnsOneSided) blindStarts += started.length;
    trial.tell('started', started);
  };

  for (let step = trial.between(3, 8); step > 0; step--) {
    const victims = trial.some(fleet.living, trial.between(1, Math.ceil(hosts.length * 0.6)));
    // Hosts that do not exist yet fall on either side.
    const inside = new Set(victims.map(({ host }) => host));
    for (let i = 1; i <= 20; i += 2) inside.add(hostOf(fleet.processes.length + i));
    const isApart = (a: string, b: string): boolean => inside.has(a) !== inside.has(b);
    const faults: Record<string, () => unknown> = {
      kill: () => victims.map((each) => each.kill()),
      lose: () => victims.map((each) => each.lose()),
      pause: () => victims.map((each) => each.isPaused || each.pause()),
      stop: () => fleet.stop(victims.filter(({ isPaused }) => !isPaused)),
      partition: () => lasting.push(fleet.network.cut(isApart)),
      'one-way partition': () =>
        lasting.push(fleet.network.cut((a, b) => inside.has(a) && !inside.has(b))),
      'partition with one-sided DNS': () => {
        lasting.push(fleet.network.cut(isApart));
        // The precondition of atMostOnce: discovery does not hide two groups that have never met from each other.
        const one = fleet.living.filter(({ host }) => inside.has(host));
        const other = fleet.living.filter(({ host }) => !inside.has(host));
        if (Math.min(one.length, other.length) >= 2 && trial.areStrangers(one, other)) return;
        fleet.shows = (a, b) => !isApart(a, b);
        isDnsOneSided = !isStatic;
      },
      'kill and replace': () => {
        for (const each of victims) each.kill();
        return replace(victims.length);
      },
      replace: () => replace(Math.max(0, hosts.length - fleet.living.length)),
      heal,
    };
    for (const [name, inflict] of trial.some(Object.entries(faults), 1)) {
      trial.tell(name, victims);
      await inflict();
    }
    await fleet.wait(random.float() * (random.float() < 0.35 ? 50 : 6));
  }
  heal();
  trial.tell('heal');
  // A static list never drops the lost, so a majority of it has to live.
  const needed = isStatic ? Math.floor(hosts.length / 2) + 1 : 1;
  await replace(Math.max(0, needed - fleet.living.length));
  const healedAt = fleet.unixMs;
  const isLate = ({ due, starts }: { due: number; starts: readonly number[] }): boolean =>
    starts.length !== 1 || (starts[0] ?? 0) - due > 2000;
  const lastLate = (): number =>
    trial.runs('plain', healedAt, fleet.unixMs - 3000).findLast(isLate)?.due ?? healedAt;
  // Gossip mends a partition within about 15 s, and groups that formed apart merge only then.
  await fleet.wait(25);
  while (!isAllStrict && fleet.unixMs - lastLate() < 10_000 && fleet.unixMs - healedAt < 75_000) {
    await fleet.wait(1);
  }
  const recoveryS = isAllStrict ? 0 : (lastLate() - healedAt) / 1000;
  const span: [number, number] = [from, fleet.unixMs];
  const strict = isAllStrict ? JOBS : (['strict'] as const);
  const problems = strict.flatMap((job) => trial.problems(job, span, [0, 1]));
  if (recoveryS >= 60) problems.push('default jobs did not recover within 60 s');
  const started = trial.runs('strict', ...span).filter(({ starts }) => starts.length > 0);
  return { problems, story: trial.story, runs: started.length, recoveryS };
}

/** Clocks that are up to a year off, slow members and deploys. Within a minute of the last, each run starts once. */
export async function tryHardConditions(seed: number, discovery: Discovery): Promise<Result> {
  const starts = new Map<string, number>();
  const schedule = ({ node, once }: Process): unknown =>
    ['plain', 'strict'].map((name) => {
      const count = (key: string) => () => starts.set(key, (starts.get(key) ?? 0) + 1);
      const run = (due: number) => once.run(name, new Date(due), count(`${name} ${due}`));
      return new Interval({ runtime: node, name, intervalMs: 2000, run, onSkipped: () => {} });
    });
  const hosts = [1, 2, 3].map(hostOf);
  const trial = new Trial(seed, {
    onStart: schedule,
    ...(discovery === 'static' && { staticHosts: hosts }),
  });
  const { fleet, random } = trial;
  await fleet.start(hosts);
  await fleet.wait(random.float() * 15);
  for (let step = 0; step < 4; step++) {
    const victims = trial.some(fleet.living, trial.between(1, 3));
    const [first] = victims;
    const skewMs = (random.int(2) ? 1 : -1) * (random.int(2) ? 1 : 365) * 86_400_000;
    const faults = {
      [`clock off by ${skewMs} ms`]: () => victims.map(({ node }) => node.setSkewMs(skewMs)),
      'clock right': () => victims.map(({ node }) => node.setSkewMs(0)),
      replace: () => fleet.stop([first]).then(() => fleet.start([first.host])),
      slow: () => new Changes(fleet, random).block([first], { maxS: 1.5 }),
    };
    for (const [name, inflict] of trial.some(Object.entries(faults), 1)) {
      trial.tell(name, victims);
      await inflict();
    }
    await fleet.wait(random.float() * 20);
  }
  for (const { node } of fleet.living) node.setSkewMs(0);
  await fleet.wait(60);
  const from = Math.ceil(fleet.unixMs / 2000) * 2000;
  await fleet.wait(10);
  const wanted = [0, 2000, 4000].flatMap((ms) => [`plain ${from + ms}`, `strict ${from + ms}`]);
  const problems = [
    ...wanted.filter((key) => starts.get(key) !== 1),
    ...[...starts].flatMap(([key, count]) => (key.startsWith('strict') && count > 1 ? key : [])),
  ].map((key) => `${key} started ${starts.get(key) ?? 0} times`);
  return { problems, story: trial.story, runs: starts.size, recoveryS: 0 };
}
