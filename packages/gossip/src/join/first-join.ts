import type { Address } from '@ml/transport';
import { formatAddress } from '@ml/transport/internal';
import type { Member } from '../events.ts';
import type { JoinAnswer, SeedExchanges } from '../joining.ts';

/** A newcomer exchanges full states with this many members before it compares its data with further ones. */
const FULL_STATES = 3;
/** Fewer are enough once they have brought this much. Each further one would delay the start more than a comparison does. */
const ENOUGH_BYTES = 1024 * 1024;

export interface FirstJoinOptions {
  readonly members: () => readonly Member[];
  /** Whether an address is this member's. Default: none is. */
  readonly isOwn?: (address: string) => boolean;
  /** Joins a seed that is known as a member, with as few of the exchanges as its data needs. Default: each seed gets a full state. */
  readonly joinKnownSeed?: ((seed: Member, exchanges: SeedExchanges) => Promise<void>) | undefined;
}

/**
 * Chooses which seeds get a full state during a newcomer's first join. DNS usually lists every member, so a full state for each
 * would make a deploy cost members² × store. K-87
 */
export class FirstJoin {
  readonly #options: FirstJoinOptions;
  #completeAnswers = 0;
  #copiedBytes = 0;
  #fullStatesInFlight = 0;
  #isMergingClusters: boolean = false;

  constructor(options: FirstJoinOptions) {
    this.#options = options;
  }

  /** Call it before the answer is merged. */
  onAnswer({ isComplete, alive, stateBytes }: JoinAnswer): void {
    if (!isComplete) return;
    const known = new Set(this.#options.members().map(({ name }) => name));
    // Two clusters can have some members in common: the newcomers that are joining both.
    const isOtherCluster = 2 * alive.filter((name) => known.has(name)).length <= alive.length;
    // Each member of either cluster lacks the members and the data of the other, so each needs a full state.
    this.#isMergingClusters ||= this.#completeAnswers > 0 && isOtherCluster;
    this.#completeAnswers += 1;
    this.#copiedBytes += stateBytes;
  }

  /** @throws what the exchanges throw */
  async join(to: Address, exchanges: SeedExchanges): Promise<void> {
    const { isOwn, joinKnownSeed } = this.#options;
    const [known, another] = exchanges.members;
    // After a restart, it can be uncertain who runs at the address.
    const seed = another === undefined && known?.state === 'alive' ? known : undefined;
    if (joinKnownSeed && seed && this.#completeAnswers > 0 && !this.#isMergingClusters) {
      if (isOwn?.(formatAddress(to))) return;
      const fullStates = this.#completeAnswers + this.#fullStatesInFlight;
      if (fullStates >= FULL_STATES || this.#copiedBytes >= ENOUGH_BYTES)
        return await joinKnownSeed(seed, exchanges);
    }
    this.#fullStatesInFlight += 1;
    try {
      await exchanges.pushPull();
    } finally {
      this.#fullStatesInFlight -= 1;
    }
  }
}
