import type { MemberlistKv } from '@ml/kv';
import { portOf } from '@ml/kv/internal';
import { formatAddress } from '@ml/transport/internal';
import { isProducts } from '../member/shared-settings.ts';
import type { MemberProbes } from './member-probes.ts';
import type { Member } from './member-snapshots.ts';
import { ANSWER_LIMIT_MS } from './ready-probe.ts';

/** Addresses that one round joins. One answer is enough, and each costs a full state. */
const MAX_JOINS = 5;

/**
 * Joins the seeds again and again while no member of the product answers. A cluster that has restarted as a whole does not
 * know its observer, and the regular rejoin is up to a minute away.
 */
export class ProductSearch {
  readonly #kv: MemberlistKv;
  readonly #probes: MemberProbes | undefined;
  readonly #joining = new Set<string>();
  #nextRoundMs = 0;
  #isExpected: boolean;
  #wasLost: boolean = false;

  /** @param isExpected whether to search even before a member has been met. */
  constructor(kv: MemberlistKv, probes: MemberProbes | undefined, isExpected: boolean = false) {
    this.#isExpected = isExpected;
    this.#kv = kv;
    this.#probes = probes;
  }

  /** @param members all that are known, the dead included. */
  poll(members: readonly Member[]): void {
    const now = this.#kv.runtime.clock.now();
    if (now < this.#nextRoundMs || this.#kv.state.type !== 'running') return;
    const isAnswered = members.some((one) => isProducts(one) && this.#answers(one));
    this.#isExpected ||= isAnswered;
    const isLost = this.#isExpected && !isAnswered;
    // One more round follows, because a new process at the old address answers the probes of its predecessor.
    if (isLost || this.#wasLost) {
      this.#nextRoundMs = now + ANSWER_LIMIT_MS;
      void this.#joinSeeds(members.filter((one) => one.state === 'alive' && !isProducts(one)));
    }
    this.#wasLost = isLost;
  }

  #answers({ name, state }: Member): boolean {
    const ping = this.#probes?.of(name)?.ping;
    return state === 'alive' && ping !== 'missed' && ping !== 'pending';
  }

  /** Never rejects. @param servers this node and other observers, which cannot bring the product back. */
  async #joinSeeds(servers: readonly Member[]): Promise<void> {
    const { runtime } = this.#kv;
    const { seeds } = portOf(this.#kv).joining;
    const { addresses } = await seeds.lookUp({ timeoutMs: ANSWER_LIMIT_MS });
    const skipped = new Set([
      ...this.#joining,
      ...servers.map((one) => formatAddress(one.address)),
    ]);
    const candidates = runtime.random.shuffle(addresses.filter((one) => !skipped.has(one)));
    await Promise.all(candidates.slice(0, MAX_JOINS).map((address) => this.#join(address)));
  }

  async #join(address: string): Promise<void> {
    this.#joining.add(address);
    try {
      await this.#kv.memberlist?.join([address]);
    } catch (err) {
      this.#kv.runtime.log.debug({ address, err }, 'the product is not back at this address');
    }
    this.#joining.delete(address);
  }
}
