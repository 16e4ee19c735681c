import type { FeatureContext } from '../../peers/context.ts';
import { type Peer, PeerSet } from '../../peers/peer-set.ts';

const VERSION = 1;
const STATE_TOPIC = '@ml/persist/1';
const FLUSH_TOPIC = '@ml/persist/1/flush';
const LIMITS = { timeoutMs: 2000 } as const;

/** What a member with persistence tells the others. */
export interface SaverState {
  /** Names its database, once that has been reached. */
  readonly id: string | undefined;
  readonly isRestored: boolean;
}

interface SaversOptions {
  readonly context: FeatureContext;
  readonly state: () => SaverState;
  /** Resolves when the database has all that this member was to save. */
  readonly flush: () => Promise<unknown> | undefined;
}

/** The other members, as far as they save to the same database. */
export class Savers {
  readonly #options: SaversOptions;
  readonly #peers: PeerSet<number>;

  constructor(options: SaversOptions) {
    const { context, state, flush } = options;
    this.#options = options;
    this.#peers = new PeerSet(context, {
      feature: 'persist',
      topic: STATE_TOPIC,
      hello: () => [],
      versionOf: () => VERSION,
    });
    context.messages.handle(STATE_TOPIC, (_data, from) => {
      this.#peers.admit(from, VERSION);
      return state();
    });
    context.messages.handle(FLUSH_TOPIC, async () => {
      await flush();
      return state();
    });
  }

  start(): void {
    this.#peers.start();
  }

  /** The members that hold all that is in the database. While this one cannot reach its own, any database counts. */
  async restored(): Promise<readonly string[]> {
    const peers = this.#peers.all;
    const states = await Promise.all(peers.map((peer) => this.#ask(peer, STATE_TOPIC)));
    const { id } = this.#options.state();
    const isSource = (state: SaverState | undefined): boolean =>
      state?.isRestored === true && (id === undefined || (state.id ?? id) === id);
    return peers.filter((_peer, at) => isSource(states[at])).map((peer) => peer.id);
  }

  /** Whether another member is known to run without persistence. */
  get hasOutsider(): boolean {
    const { members } = this.#options.context;
    return members.members.some(
      ({ id }) => id !== members.id && (this.#peers.get(id)?.version ?? 'none') === 'none',
    );
  }

  /** Whether every other member confirms that its writes so far are in this member's database. Never rejects. */
  async haveSaved(): Promise<boolean> {
    if (this.hasOutsider) return false;
    const states = await Promise.all(this.#peers.all.map((peer) => this.#ask(peer, FLUSH_TOPIC)));
    const { id } = this.#options.state();
    return id !== undefined && states.every((state) => state?.id === id);
  }

  async #ask(peer: Peer<number>, topic: string): Promise<SaverState | undefined> {
    if (peer.version === 'none') return undefined;
    // Its fields are only compared.
    return Object(await this.#peers.request(peer, topic, [], LIMITS).catch(() => undefined));
  }
}
