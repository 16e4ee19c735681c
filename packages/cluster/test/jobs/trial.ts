import { type Random, seededRandom, sleep } from '@ml/runtime';
import { Fleet, type Process } from './fleet.ts';

/** A fire has to start within this time while a majority is connected. */
const START_LIMIT_MS = 5000;
/** How long a majority must have been connected before a fire, so that all members know each other. */
const SETTLED_MS = 5000;

const LONGEST_FAULT_MS = 20_000;

interface Run {
  readonly by: Process;
  readonly startedAt: number;
  endedAt?: number;
}

interface Fire {
  readonly job: string;
  readonly unixMs: number;
  /** In virtual time. */
  readonly dueAt: number;
  /** Those that could vote on it. */
  readonly present: readonly Process[];
  /** Those whose scheduler has asked for it. */
  readonly asked: Set<Process>;
  readonly runs: Run[];
}

/** What a trial has seen. */
export interface Outcome {
  readonly fires: number;
  readonly checkedFires: number;
  readonly secondRuns: number;
  readonly problems: readonly string[];
}

/** Runs jobs on a few processes, lets random things happen to them, and checks what must hold at every moment. */
export async function tryFleet(seed: number, durationMs = 30_000): Promise<Outcome> {
  return await new Trial(seed).run(durationMs);
}

class Trial {
  readonly #fleet: Fleet;
  readonly #random: Random;
  readonly #atMostOnce: boolean;
  readonly #noOverlap: boolean;
  readonly #size: number;
  readonly #quorum: number;
  readonly #viaCron: boolean;
  /** Up to this much time is between two things that happen. */
  readonly #gapMs: number;
  /** Faults last up to this long. */
  readonly #faultMs: number;
  readonly #fires = new Map<string, Fire>();
  readonly #log: string[] = [];
  readonly #problems: string[] = [];
  /** When a process was last cut off from another one, frozen or at its end. */
  readonly #troubledAt = new Map<Process, number>();
  /** Since when two processes reach each other. */
  readonly #reachSince = new Map<string, number>();
  /** Processes that have been in a majority, and are not known to have ended. */
  readonly #voters = new Set<Process>();
  /** When everybody knows that a process has ended. */
  readonly #forgottenAt = new Map<Process, number>();
  readonly #cuts: Disposable[] = [];
  #checkedFires = 0;
  #secondRuns = 0;

  constructor(seed: number) {
    const random = seededRandom(seed);
    this.#random = random;
    this.#atMostOnce = random.int(2) === 0;
    this.#noOverlap = random.int(4) === 0;
    this.#viaCron = random.int(2) === 0;
    this.#gapMs = 1000 + random.int(20_000);
    this.#faultMs = 2000 + random.int(LONGEST_FAULT_MS - 2000);
    this.#size = 3 + random.int(4);
    const voters = random.int(2) === 0 ? 3 : this.#size;
    this.#quorum = Math.floor(voters / 2) + 1;
    this.#fleet = new Fleet({
      seed,
      voters,
      atMostOnce: this.#atMostOnce,
      noOverlap: this.#noOverlap,
      loss: random.int(2) === 0 ? 0 : 0.05,
      ...(this.#viaCron && {
        rerun: (process: Process, job: string, fire: Date) =>
          this.#work(process, job, fire.getTime()),
      }),
    });
    this.#note(
      `size ${this.#size}, voters ${voters}, atMostOnce ${this.#atMostOnce}, noOverlap ${this.#noOverlap}, cron ${this.#viaCron}`,
    );
  }

  async run(durationMs: number): Promise<Outcome> {
    const { runtime } = this.#fleet;
    for (let i = 0; i < this.#size; i++) void this.#start();
    runtime.timers.every(250, () => this.#observe());
    await runtime.runFor(15_000);
    const endsAt = runtime.now + durationMs;
    while (runtime.now < endsAt) {
      this.#somethingHappens();
      await runtime.runFor(500 + this.#random.int(this.#gapMs));
    }
    this.#note('all heals');
    for (const cut of this.#cuts.splice(0)) cut[Symbol.dispose]();
    for (const process of this.#fleet.living) process.thaw();
    await runtime.runFor(20_000);
    this.#checkFinished();
    const restarts = this.#fleet.processes.reduce(
      (sum, { once }) => sum + (once?.restarts ?? 0),
      0,
    );
    if (restarts < this.#secondRuns) {
      this.#problem(`${this.#secondRuns} second runs, but ${restarts} are counted`);
    }
    return {
      fires: this.#fires.size,
      checkedFires: this.#checkedFires,
      secondRuns: this.#secondRuns,
      problems: this.#problems.length === 0 ? [] : [...this.#log, ...this.#problems],
    };
  }

  async #start(): Promise<void> {
    const [process] = await this.#fleet.start(1, this.#random.int(1001));
    if (process === undefined) return;
    this.#note(`${process.name} runs`);
    this.#schedule(process);
  }

  /** Asks for two jobs in each second of the clock of the process. */
  #schedule(process: Process): void {
    const { clock, timers } = process.node;
    const due = Math.floor(clock.unixMs() / 1000) * 1000 + 1000;
    timers.after(due - clock.unixMs(), () => {
      this.#schedule(process);
      if (clock.unixMs() - due > 1000) return;
      for (const job of ['a', 'b']) void this.#ask(process, job, due);
    });
  }

  async #ask(process: Process, job: string, due: number): Promise<void> {
    const { once } = process;
    if (once === undefined) return;
    this.#fire(job, due).asked.add(process);
    try {
      if (!this.#viaCron) {
        await once.run(job, new Date(due), () => this.#work(process, job, due));
        return;
      }
      const key = `${job}:${new Date(due).toISOString()}`;
      if (!(await once.shouldRun(key, 30_000))) return;
      await this.#work(process, job, due);
      once.onComplete(key);
    } catch {
      // No majority. Whether there was one is checked from outside.
    }
  }

  #fire(job: string, unixMs: number): Fire {
    const key = `${job} ${unixMs}`;
    const { runtime } = this.#fleet;
    let fire = this.#fires.get(key);
    if (fire === undefined) {
      fire = {
        job,
        unixMs,
        dueAt: runtime.now,
        present: this.#countable,
        asked: new Set(),
        runs: [],
      };
      this.#fires.set(key, fire);
      const created = fire;
      runtime.timers.after(START_LIMIT_MS, () => this.#checkStarted(created));
    }
    return fire;
  }

  async #work(process: Process, job: string, due: number): Promise<void> {
    const { runtime } = this.#fleet;
    const fire = this.#fire(job, due);
    this.#checkStart(process, fire);
    const run: Run = { by: process, startedAt: runtime.now };
    fire.runs.push(run);
    await sleep(process.node, 20 + this.#random.int(job === 'a' ? 100 : 2500));
    run.endedAt = runtime.now;
  }

  /** Called when a run starts. */
  #checkStart(process: Process, fire: Fire): void {
    const what = `${fire.job} of ${this.#time(fire.dueAt)} starts on ${process.name}`;
    const [earlier] = fire.runs;
    if (earlier !== undefined) {
      this.#secondRuns++;
      this.#note(`${what} after ${earlier.by.name}`);
      if (this.#atMostOnce) this.#problem(`${what} although it ran on ${earlier.by.name}`);
    }
    for (const run of fire.runs) {
      if (!this.#wasTroubled(run))
        this.#problem(`${what}, but ${run.by.name} was there all the time`);
    }
    if (!this.#noOverlap) return;
    for (const other of this.#fires.values()) {
      if (other.job !== fire.job || other === fire) continue;
      for (const run of other.runs) {
        if (run.endedAt === undefined && !this.#wasTroubled(run)) {
          this.#problem(
            `${what} while ${run.by.name} still runs that of ${this.#time(other.dueAt)}`,
          );
        }
      }
    }
  }

  #wasSomebodyTroubled(since: number): boolean {
    return [...this.#troubledAt.values()].some((at) => at >= since);
  }

  #wasTroubled({ by, startedAt }: Run): boolean {
    return (this.#troubledAt.get(by) ?? 0) >= startedAt - 3000;
  }

  /** At the end, when all has been well for a while: an interrupted run must have been started again. */
  #checkFinished(): void {
    if (this.#atMostOnce || this.#noOverlap) return;
    const group = this.#groupSince(this.#fleet.runtime.now - 15_000);
    const voters = group.filter((process) => this.#voters.has(process)).length;
    if (voters <= this.#countable.length / 2 || voters < this.#quorum) return;
    for (const { job, dueAt, asked, runs } of this.#fires.values()) {
      const isOld = dueAt < this.#fleet.runtime.now - 10_000;
      const isFinished = runs.length === 0 || runs.some(({ endedAt }) => endedAt !== undefined);
      if (isFinished || !isOld || !group.some((process) => asked.has(process))) continue;
      this.#problem(`${job} of ${this.#time(dueAt)} was interrupted and never finished`);
    }
  }

  #checkStarted(fire: Fire): void {
    // A process that ended with the votes for a job in its hands may have begun it.
    if (this.#atMostOnce && this.#wasSomebodyTroubled(fire.dueAt - 2000)) return;
    if (this.#noOverlap || !this.#hadMajority(fire) || fire.runs.length > 0) return;
    this.#problem(`${fire.job} of ${this.#time(fire.dueAt)} was missed`);
  }

  /** Whether enough voters could talk to each other from some time before a fire until now. */
  #hadMajority({ dueAt, present }: Fire): boolean {
    const group = this.#groupSince(dueAt - SETTLED_MS);
    const voters = [...this.#voters].filter((voter) => group.includes(voter)).length;
    const isMajority = voters > present.length / 2 && voters >= this.#quorum;
    if (isMajority) this.#checkedFires++;
    return isMajority;
  }

  /** The processes that may count as voters: all but those that are known to have ended. */
  get #countable(): readonly Process[] {
    const { processes, runtime } = this.#fleet;
    return processes.filter((process) => {
      const forgottenAt = this.#forgottenAt.get(process);
      return forgottenAt === undefined || forgottenAt > runtime.now;
    });
  }

  /** The most processes that have reached each other since a moment. */
  #groupSince(since: number): readonly Process[] {
    const { living } = this.#fleet;
    const groups = living.map((one) =>
      living.filter(
        (other) =>
          (this.#reachSince.get(`${one.name} ${other.name}`) ?? Number.POSITIVE_INFINITY) <= since,
      ),
    );
    return groups.reduce((most, group) => (group.length > most.length ? group : most), []);
  }

  /** Notes who reaches whom, and who should be a voter by now. */
  #observe(): void {
    const { living, runtime } = this.#fleet;
    for (const one of living) {
      for (const other of living) {
        const pair = `${one.name} ${other.name}`;
        if (!one.reaches(other)) {
          this.#reachSince.delete(pair);
          this.#troubledAt.set(one, runtime.now);
          this.#troubledAt.set(other, runtime.now);
        } else if (!this.#reachSince.has(pair)) this.#reachSince.set(pair, runtime.now);
      }
    }
    const group = this.#groupSince(runtime.now - SETTLED_MS);
    const present = [...this.#voters].filter((voter) => group.includes(voter)).length;
    if (present > this.#countable.length / 2 || this.#voters.size === 0) {
      for (const process of group) this.#voters.add(process);
    }
  }

  #somethingHappens(): void {
    const { living } = this.#fleet;
    const [one] = this.#random.shuffle(living);
    if (one === undefined) {
      void this.#start();
      return;
    }
    const act = this.#random.int(12);
    if (act <= 1) this.#freeze(one);
    else if (act <= 3) this.#cut();
    else if (act === 4 || act >= 10) this.#end(one, 'kill');
    else if (act === 5) this.#end(one, this.#random.int(3) === 0 ? 'vanish' : 'leave');
    else if (act === 6 && living.length < 7) void this.#start();
    else if (act === 7) {
      // A rolling update: a new process comes, and an old one leaves.
      void this.#start();
      this.#fleet.runtime.timers.after(3000, () => this.#end(one, 'leave'));
    } else if (living.length < this.#size) void this.#start();
    this.#observe();
  }

  #freeze(one: Process): void {
    const ms = 500 + this.#random.int(this.#faultMs);
    this.#note(`${one.name} freezes for ${ms} ms`);
    one.freeze();
    this.#fleet.runtime.timers.after(ms, () => one.thaw());
  }

  /** Cuts the processes into halves. */
  #cut(): void {
    const { living, runtime } = this.#fleet;
    const mixed = this.#random.shuffle(living);
    const half = mixed.slice(0, Math.ceil(mixed.length / 2));
    const rest = mixed.slice(half.length);
    const ms = 500 + this.#random.int(this.#faultMs);
    this.#note(`${namesOf(half)} | ${namesOf(rest)} for ${ms} ms`);
    const cut = this.#fleet.cut(half, rest);
    this.#cuts.push(cut);
    runtime.timers.after(ms, () => {
      if (!this.#cuts.includes(cut)) return;
      this.#cuts.splice(this.#cuts.indexOf(cut), 1);
      cut[Symbol.dispose]();
      this.#note('a cut heals');
    });
  }

  #end(one: Process, how: 'kill' | 'vanish' | 'leave'): void {
    if (!this.#fleet.living.includes(one)) return;
    const { living, runtime } = this.#fleet;
    const others = living.filter((other) => other !== one);
    const witnesses = others.filter((other) => other.reaches(one));
    this.#note(`${one.name}: ${how}`);
    void one[how]();
    const knownMs = witnesses.length === others.length ? SETTLED_MS : LONGEST_FAULT_MS + SETTLED_MS;
    if (how !== 'vanish') this.#forgottenAt.set(one, runtime.now + knownMs);
    this.#troubledAt.set(one, runtime.now);
  }

  #note(text: string): void {
    this.#log.push(`${this.#time(this.#fleet.runtime.now)} ${text}`);
  }

  #problem(text: string): void {
    this.#problems.push(`PROBLEM at ${this.#time(this.#fleet.runtime.now)}: ${text}`);
  }

  #time(ms: number): string {
    return `${(ms / 1000).toFixed(2)}s`;
  }
}

function namesOf(processes: readonly Process[]): string {
  return processes.map(({ name }) => name).join(' ');
}
