import { seededRandom } from '@ml/runtime';
import type { Survey } from '../../../src/jobs/core/census.ts';
import type { CoreOptions, Effect } from '../../../src/jobs/core/context.ts';
import { type Input, JobsCore } from '../../../src/jobs/core/core.ts';
import type { Member, Roll, Snapshot } from '../../../src/jobs/core/document.ts';
import type { GroupBody, Message, MessageOf } from '../../../src/jobs/core/messages.ts';
import type { Claim, Run } from '../../../src/jobs/core/run.ts';

export const EPOCH = 1_700_000_000_000;
const GROUP = 'g';
const TERMS = { atMostOnce: false, maxAttempts: 3, leaseMs: 30_000 };

export function addressOf(id: string): string {
  return `${id}:7946`;
}

export function seat(id: string, voter = true): Member {
  return { id, life: 1, address: addressOf(id), listed: true, voter };
}

export function claim(more: Partial<Claim> = {}): Claim {
  return { job: 'backup', at: EPOCH, noOverlap: false, ...TERMS, ...more };
}

export function run(more: Partial<Run> = {}): Run {
  const started = {
    state: 'running',
    runner: 'a',
    attempt: 1,
    startedAt: EPOCH,
    endedAt: 0,
  } as const;
  return { job: 'backup', at: EPOCH, ...TERMS, ...started, ...more };
}

/** Version 5 of term 1 of a proven group. */
export function snapshot(
  ids: string,
  roll: Partial<Roll> = {},
  runs: readonly Run[] = [],
): Snapshot {
  const members = [...ids].map((id) => seat(id));
  const proven = {
    stage: 'proven',
    parent: '',
    unproven: [],
    established: true,
    provenFrom: 0,
  } as const;
  return { term: 1, version: 5, roll: { ...proven, members, ...roll }, runs, pruned: [], floor: 0 };
}

/** The core of process `a`. The test plays all other processes, whose ids are single letters. */
export class Script {
  readonly core: JobsCore;
  /** The term and group in which the others speak. */
  term = 1;
  group: string = GROUP;
  /** Those that acknowledge whatever `a` appends. */
  followers = '';
  /** Those among them that say that they can rest. */
  resting = '';
  /** Those that keep saying that they have no leader. */
  seekers = '';
  /** Whether they have never been in a group. */
  isColdStart = false;
  #now = 0;
  #effects: Effect[] = [];

  constructor(peers: string, options: Partial<CoreOptions> = {}) {
    const base = { id: 'a', address: addressOf('a'), voters: undefined, needsProof: false };
    this.core = new JobsCore({ ...base, leaseMs: 30_000, random: seededRandom(1), ...options });
    this.see(peers);
    this.survey(`a${peers}`);
  }

  /** `a` as a follower of `b`, holding a document. */
  static following(document: Snapshot, options: Partial<CoreOptions> = {}): Script {
    const peers = document.roll.members.map(({ id }) => id).filter((id) => id !== 'a');
    const script = new Script(peers.join(''), options);
    script.hear('b', { type: 'beacon', stage: document.roll.stage, parent: '' });
    script.hear('b', { type: 'snapshot', snapshot: document });
    script.take();
    return script;
  }

  /** `a` as the leader of term 2. */
  static leading(
    document: Snapshot,
    followers: string,
    options: Partial<CoreOptions> = {},
  ): Script {
    const script = Script.following(document, options);
    script.followers = followers;
    script.hear('b', { type: 'handover' });
    script.term = 2;
    for (const { id } of document.roll.members.slice(1)) {
      script.hear(id, { type: 'vote', isTrial: false });
    }
    return script;
  }

  get unixMs(): number {
    return EPOCH + this.#now;
  }

  /** The runs that `a` was told to start. */
  get granted(): readonly Run[] {
    return this.#effects.flatMap((effect) => (effect.type === 'granted' ? effect.run : []));
  }

  /** The rolls that `a` has written. */
  get rolls(): readonly Roll[] {
    return this.sent('append').flatMap(({ change }) => change?.roll ?? []);
  }

  /** The records that `a` has written. */
  get written(): readonly Run[] {
    return this.sent('append').flatMap(({ change }) => change?.runs ?? []);
  }

  has(type: Effect['type']): boolean {
    return this.#effects.some((effect) => effect.type === type);
  }

  /** What was sent to one process, or to any. */
  sent<Type extends Message['type']>(type: Type, to?: string): readonly MessageOf<Type>[] {
    const messages = this.#effects.flatMap((effect) =>
      effect.type === 'send' && (to === undefined || effect.to.includes(to)) ? effect.message : [],
    );
    return messages.filter((message): message is MessageOf<Type> => message.type === type);
  }

  /** Forgets what has happened so far. */
  take(): void {
    this.#effects = [];
  }

  see(peers: string): void {
    const living = [...peers].map((id) => ({ id, address: addressOf(id) }));
    const view = { peers: living, bystanders: [], predecessors: [], isUpgrading: false };
    this.step({ type: 'view', view });
  }

  survey(listed: string, answers: Record<string, ReturnType<Survey['answers']['get']>> = {}): void {
    const found = Object.entries(answers).flatMap(([id, answer]) =>
      answer ? [[addressOf(id), answer] as const] : [],
    );
    const sought = Object.keys(answers).map((id) => ({ id, address: addressOf(id) }));
    const survey = { listed: [...listed].map(addressOf), answers: new Map(found), sought };
    this.step({ type: 'survey', survey });
  }

  hear(from: string, body: GroupBody, header: { term?: number; life?: number } = {}): void {
    const message = { ...body, group: this.group, term: this.term, life: 1, ...header };
    this.step({ type: 'message', from, message });
  }

  /** A member asks `a` for runs. */
  request(from: string, ...claims: Claim[]): void {
    this.hear(from, { type: 'request', claims, reports: [] });
  }

  /** The scheduler of `a` asks for a run. */
  call(more: Partial<Claim> = {}): void {
    this.step({ type: 'claim', claim: claim(more) });
    this.wait(50);
  }

  step(input: Input): void {
    this.core.step({ now: this.#now, unixMs: this.unixMs }, input);
    this.#flush();
  }

  wait(ms: number): void {
    for (let passed = 0; passed < ms; passed += 50) {
      this.jump(50);
      for (const from of this.#now % 300 === 0 ? this.seekers : '') {
        const message = { type: 'seek', life: 1, hasDocument: !this.isColdStart } as const;
        this.step({ type: 'message', from, message });
      }
    }
  }

  /** Lets time pass without running `a`. */
  pause(ms: number): void {
    this.#now += ms;
  }

  /** A pause after which a timer fires first. */
  jump(ms: number): void {
    this.pause(ms);
    this.#flush();
  }

  #flush(): void {
    const effects = this.core.flush({ now: this.#now, unixMs: this.unixMs });
    this.#effects.push(...effects);
    for (const effect of effects) {
      if (effect.type !== 'send') continue;
      const { to, message } = effect;
      if (message.type === 'beacon') [this.group, this.term] = [message.group, message.term];
      if (message.type !== 'append' || message.isOneWay) continue;
      for (const from of to.filter((id) => this.followers.includes(id))) {
        this.hear(from, {
          type: 'ack',
          version: message.version,
          canRest: this.resting.includes(from),
        });
      }
    }
  }
}
