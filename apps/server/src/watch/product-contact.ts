import type { MemberlistKv } from '@ml/kv';
import { isProducts } from '../member/shared-settings.ts';
import type { MemberProbes } from './member-probes.ts';
import type { Member } from './member-snapshots.ts';
import { PROBE_MS } from './ready-probe.ts';

/** Members that one round pings, unless the one of the last round answers. */
const MAX_PINGED = 5;
const ROUNDS_TO_LOSS = 3;

/**
 * Whether any member of the product answers a ping. The members' states do not tell: a node that has lost all others doubts
 * itself, and suspects only about two of them a minute.
 */
export class ProductContact {
  readonly #kv: MemberlistKv;
  readonly #probes: MemberProbes | undefined;
  #answering: Member | undefined;
  #missedRounds = 0;
  #nextRoundMs = 0;

  constructor(kv: MemberlistKv, probes: MemberProbes | undefined) {
    this.#kv = kv;
    this.#probes = probes;
  }

  /** Whether gossip lists live members, and none of them answers. */
  get isLost(): boolean {
    return this.#missedRounds >= ROUNDS_TO_LOSS;
  }

  /** Never rejects. */
  async poll(): Promise<void> {
    const { memberlist, runtime } = this.#kv;
    if (memberlist === undefined || runtime.clock.now() < this.#nextRoundMs) return;
    this.#nextRoundMs = Number.POSITIVE_INFINITY;
    const pinged = this.#answering ? [this.#answering] : this.#likeliest(memberlist.members());
    const pings = pinged.map((member) => memberlist.ping(member).then(() => member));
    this.#answering = await Promise.any(pings).catch((_noneAnswers) => undefined);
    this.#missedRounds = this.#answering || pinged.length === 0 ? 0 : this.#missedRounds + 1;
    this.#nextRoundMs = runtime.clock.now() + (this.#answering ? PROBE_MS : 0);
  }

  #likeliest(members: readonly Member[]): readonly Member[] {
    const hasMissed = ({ name }: Member): number =>
      Number(this.#probes?.of(name)?.ping === 'missed');
    const shuffled = this.#kv.runtime.random.shuffle(members.filter(isProducts));
    return shuffled.toSorted((a, b) => hasMissed(a) - hasMissed(b)).slice(0, MAX_PINGED);
  }
}
