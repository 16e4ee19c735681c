import { sleep } from '@ml/runtime';
import type { FeatureContext } from '../peers/context.ts';
import { type Peer, PeerSet } from '../peers/peer-set.ts';
import { HANDSHAKE_TOPIC, STORE_VERSION } from './protocol.ts';

/** How long the first grants wait for the members' answers. */
const HANDSHAKE_MS = 2000;
/**
 * How long a member without a store may still hold locks after gossip has lost it, unless its end is proved. This is
 * the longest default lease.
 */
const SILENT_MS = 30_000;

/**
 * Keeps a rolling deploy that adds or removes the store from granting a lock twice. A member with a store holds no lock while it
 * knows of a *rival*, a member that takes locks by consensus. A new rival introduces itself 2 s before its group can grant any.
 */
export class Switchover {
  readonly #context: FeatureContext;
  readonly #peers: PeerSet<number>;
  readonly #onChange: () => void;
  #isStarting: boolean = true;
  #rival: string | undefined;

  /** @param onChange called when {@link isStarting} or {@link rival} has changed */
  constructor(context: FeatureContext, onChange: () => void) {
    this.#context = context;
    this.#onChange = onChange;
    const peers: PeerSet<number> = new PeerSet(context, {
      topic: HANDSHAKE_TOPIC,
      hello: () => STORE_VERSION,
      answer: (version, from) => {
        if (peers.get(from.id) !== undefined) peers.admit(from, Number(version));
        return STORE_VERSION;
      },
      versionOf: Number,
    });
    this.#peers = peers;
    peers.start();
    peers.watch(({ type, peer }) => {
      if (type === 'removed' && isRival(peer)) this.#after(SILENT_MS, () => this.#update());
      this.#update();
    });
    this.#isStarting = !peers.isComplete;
    this.#after(HANDSHAKE_MS, () => this.#update(true));
  }

  /** Some members have yet to say how they take locks. */
  get isStarting(): boolean {
    return this.#isStarting;
  }

  /** The id of a rival, if there is any. */
  get rival(): string | undefined {
    return this.#rival;
  }

  #update(hasWaited: boolean = false): void {
    const since = this.#context.runtime.clock.now() - SILENT_MS;
    const lost = [...this.#peers.lost.values()].flatMap(({ peer, at }) => (at > since ? peer : []));
    const rival = [...this.#peers.all, ...lost].find(isRival)?.id;
    const isStarting = this.#isStarting && !hasWaited && !this.#peers.isComplete;
    if (rival === this.#rival && isStarting === this.#isStarting) return;
    this.#rival = rival;
    this.#isStarting = isStarting;
    this.#onChange();
  }

  #after(ms: number, act: () => void): void {
    const { runtime, signal } = this.#context;
    // A timer can fire a fraction of a millisecond early.
    sleep(runtime, ms + 1, { signal }).then(act, (_stopped) => {});
  }
}

function isRival({ version }: Peer<number>): boolean {
  return typeof version === 'number' && version !== STORE_VERSION;
}
