import { isRecord, onAbort } from '@ml/runtime';
import type { ClusterMember } from '../members/members.ts';
import { type PeerChange, PeerSet } from '../peers/peer-set.ts';
import type { StoreContext } from './host.ts';
import { Rebalance, type Status, type View } from './rebalance.ts';

/** While the members are not settled, statuses are repeated this often: a full queue can drop one. */
const REPEAT_MS = 1000;
/** The answer to a probe, in a list. Version 1 answers with an empty one. */
const VERSION = 2;

export interface ShardPeersOptions {
  readonly host: StoreContext;
  /** The store's topic, the same in all members. Its handler must pass what is no request to {@link ShardPeers.onProbe}. */
  readonly topic: string;
  /** The view or its state may have changed. */
  readonly onChange: () => void;
  /** Others have taken writes that this member has missed. */
  readonly onMissedWrites: () => void;
  readonly onTick: (now: number) => void;
}

/** Runs the {@link Rebalance} of one store with the members that have it. */
export class ShardPeers {
  readonly rebalance: Rebalance;
  readonly set: PeerSet<number>;
  readonly #options: ShardPeersOptions;
  readonly #statusTopic: string;
  #unsettledSince: number | undefined;

  constructor(options: ShardPeersOptions) {
    const { host, topic } = options;
    this.#options = options;
    this.#statusTopic = `@ml/store/status ${topic}`;
    this.rebalance = new Rebalance(host.members.id);
    this.set = new PeerSet<number>(host, {
      feature: 'sharded',
      topic,
      hello: () => [],
      versionOf: (answer) => (Array.isArray(answer) && answer.length > 0 ? VERSION : 1),
    });
  }

  start(): void {
    const { members, messages, runtime, signal } = this.#options.host;
    messages.handle(this.#statusTopic, (data, from) => this.#onStatus(data, from));
    const ticks = runtime.timers.every(REPEAT_MS, () => this.#tick());
    onAbort(signal, () => ticks[Symbol.dispose]());
    this.set.watch((change) => this.#onChange(change));
    members.watch((change) => {
      if (change.type === 'parting' && change.id === members.id) this.#review();
    });
    members.pauses.watch(() => {
      this.#unsettledSince = undefined;
      this.rebalance.doubt();
      this.update();
    });
    this.set.start();
    this.#review();
  }

  get view(): View {
    return this.rebalance.view;
  }

  /** The time now. Call it before relying on the rebalance state: it notices if this process has been paused. */
  now(): number {
    return this.#options.host.members.pauses.now();
  }

  /** For how long the members have not been settled. */
  unsettledMs(now: number): number {
    return now - (this.#unsettledSince ?? now);
  }

  /** Whether the requests of a member can be taken. If not, finds out more about it. */
  admits(id: string): boolean {
    if (this.rebalance.hasHeard(id)) return true;
    this.#probe(id);
    return false;
  }

  /** Another member asks whether this one has the store, or says that it has. Returns the answer. */
  onProbe(from: ClusterMember): readonly unknown[] {
    this.#probe(from.id);
    return [VERSION];
  }

  /** Recomputes the rebalance state and sends it to peers. */
  update(wantsReply = false): void {
    const { host, onChange } = this.#options;
    const { rebalance } = this;
    rebalance.recompute(this.set.isComplete);
    if (rebalance.isSettled) this.#unsettledSince = undefined;
    else this.#unsettledSince ??= host.runtime.clock.now();
    for (const [id, status] of rebalance.changedStatuses()) {
      const member = host.members.get(id);
      if (member) host.messages.send(member, this.#statusTopic, { ...status, wantsReply });
    }
    onChange();
  }

  #review(): void {
    const { members } = this.#options.host;
    this.rebalance.review((id) => members.isOwner(id));
    this.update();
  }

  #onStatus(data: unknown, from: ClusterMember): void {
    const { id } = from;
    // When gossip brings the sender, it is probed and asked again.
    if (!isRecord(data) || this.set.get(id) === undefined) return;
    const { rebalance } = this;
    this.now();
    // Its fields are only compared, so a malformed status merely fails to agree.
    if (rebalance.hear(id, data as unknown as Status)) this.#options.onMissedWrites();
    if (data['wantsReply'] === true) rebalance.repeat(id);
    this.set.admit(from, VERSION);
    this.update();
  }

  #onChange({ type, peer }: PeerChange<number>): void {
    if (type === 'removed') this.rebalance.drop(peer.id);
    else if (peer.version === VERSION) this.rebalance.meet(peer.id);
    this.#review();
  }

  #probe(id: string): void {
    if (!this.rebalance.has(id)) this.set.probe(id);
  }

  #tick(): void {
    const now = this.now();
    this.#options.onTick(now);
    if (this.unsettledMs(now) < REPEAT_MS) return;
    for (const id of this.view.members) this.rebalance.repeat(id);
    this.update(true);
  }
}
