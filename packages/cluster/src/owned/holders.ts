import { isRecord, MlError, onAbort } from '@ml/runtime';
import type { ClusterMember } from '../members/members.ts';
import { Agreement, type Status, type View } from './agreement.ts';
import type { StoreHost } from './host.ts';

const TICK_MS = 250;
/** After a longer gap between two ticks, others may have declared this member dead. They wait for 1.5 s at least. */
const PAUSE_MS = 1250;
/** While the members are not settled, statuses are repeated this often: a full queue can drop one. */
const REPEAT_MS = 1000;
/** The answer to a probe. Release f3c18ef answers with an empty list. */
const VERSION = 2;

export interface HoldersOptions {
  readonly host: StoreHost;
  /** The store's topic, the same in all members. Its handler must pass what is no request to {@link Holders.onProbe}. */
  readonly topic: string;
  /** The view or its state may have changed. */
  readonly onChange: () => void;
  /** Others have taken writes that this member has missed. */
  readonly onMissedWrites: () => void;
  /** A member of release f3c18ef has come, or the last one has gone. */
  readonly onLegacyChange: (id: string) => void;
  readonly onTick: (now: number) => void;
}

/** Finds the members that have a store, and runs its {@link Agreement} with them. */
export class Holders {
  readonly agreement: Agreement;
  readonly #options: HoldersOptions;
  readonly #statusTopic: string;
  /** Members that have not said whether they have the store, and whether a probe is on its way. */
  readonly #unknown = new Map<string, boolean>();
  #tickedAt: number;
  #repeatedAt: number;
  #unsettledSince: number | undefined;

  constructor(options: HoldersOptions) {
    const { members, runtime } = options.host;
    this.#options = options;
    this.#statusTopic = `@ml/store/status ${options.topic}`;
    this.agreement = new Agreement(members.id);
    this.#tickedAt = runtime.clock.now();
    this.#repeatedAt = this.#tickedAt;
  }

  start(): void {
    const { host, topic } = this.#options;
    const { members, messages, runtime, signal } = host;
    messages.handle(this.#statusTopic, (data, from) => this.#onStatus(data, from));
    const ticks = runtime.timers.every(TICK_MS, () => this.#tick());
    onAbort(signal, () => ticks[Symbol.dispose]());
    members.watch((change, id) => {
      if (change === 'joined') this.#probe(id);
      if (change === 'gone') this.#drop(id);
      this.#review();
    });
    // The others may have found out that this member did not have the store yet.
    messages.broadcast(topic, undefined);
    for (const { id } of members.members) if (id !== members.id) this.#probe(id);
    this.#review();
  }

  get view(): View {
    return this.agreement.view;
  }

  /** The time now. Call it before relying on the agreement: it notices if this process has been paused. */
  now(): number {
    const now = this.#options.host.runtime.clock.now();
    if (now - this.#tickedAt > PAUSE_MS) {
      this.#tickedAt = now;
      this.#unsettledSince = undefined;
      this.agreement.doubt();
      this.update();
    }
    return now;
  }

  /** For how long the members have not been settled. */
  unsettledMs(now: number): number {
    return now - (this.#unsettledSince ?? now);
  }

  /** Whether the requests of a member can be taken. If not, finds out more about it. */
  admits(id: string): boolean {
    if (this.agreement.hasHeard(id)) return true;
    this.#probe(id);
    return false;
  }

  /** Another member asks whether this one has the store, or says that it has. Returns the answer. */
  onProbe(from: ClusterMember): readonly unknown[] {
    this.#probe(from.id);
    return [VERSION];
  }

  /** Concludes from a change of the agreement, and tells the others. */
  update(wantsReply = false): void {
    const { host, onChange } = this.#options;
    const { agreement } = this;
    agreement.conclude(this.#unknown.size === 0);
    if (agreement.isSettled) this.#unsettledSince = undefined;
    else this.#unsettledSince ??= host.runtime.clock.now();
    for (const [id, status] of agreement.outbox()) {
      const member = host.members.get(id);
      if (member) host.messages.send(member, this.#statusTopic, { ...status, wantsReply });
    }
    onChange();
  }

  #review(): void {
    const { members } = this.#options.host;
    this.agreement.review((id) => members.isOwner(id));
    this.update();
  }

  #onStatus(data: unknown, { id }: ClusterMember): void {
    // When gossip brings the sender, it is probed and asked again.
    if (!isRecord(data) || this.#options.host.members.get(id) === undefined) return;
    const { agreement } = this;
    this.now();
    const isNew = !agreement.has(id);
    this.#unknown.delete(id);
    // Its fields are only compared, so a malformed status merely fails to agree.
    if (agreement.hear(id, data as unknown as Status)) this.#options.onMissedWrites();
    if (data['wantsReply'] === true) agreement.repeat(id);
    if (isNew) this.#review();
    else this.update();
  }

  #probe(id: string): void {
    const { host, topic } = this.#options;
    const member = host.members.get(id);
    const isKnown = this.agreement.has(id) || !host.members.takesMessages(id);
    if (member === undefined || isKnown || this.#unknown.get(id) === true) return;
    this.#unknown.set(id, true);
    host.messages.request(member, topic, []).then(
      (answer) =>
        this.#onProbed(id, Array.isArray(answer) && answer.length > 0 ? 'current' : 'legacy'),
      (error: unknown) =>
        this.#onProbed(id, MlError.is(error, 'ML_CLUSTER_REMOTE') ? 'none' : 'unknown'),
    );
  }

  #onProbed(id: string, store: 'current' | 'legacy' | 'none' | 'unknown'): void {
    if (!this.#unknown.has(id)) return;
    if (store === 'unknown') {
      this.#unknown.set(id, false);
      return;
    }
    this.#unknown.delete(id);
    if (store === 'current') this.agreement.meet(id);
    if (store === 'legacy') {
      this.agreement.meetLegacy(id);
      this.#options.onLegacyChange(id);
    }
    this.#review();
  }

  #drop(id: string): void {
    const { agreement } = this;
    const wasLegacy = agreement.legacy.has(id);
    this.#unknown.delete(id);
    agreement.drop(id);
    if (wasLegacy && agreement.legacy.size === 0) this.#options.onLegacyChange(id);
  }

  #tick(): void {
    const now = this.now();
    this.#tickedAt = now;
    this.#options.onTick(now);
    for (const id of this.#unknown.keys()) this.#probe(id);
    if (Math.min(this.unsettledMs(now), now - this.#repeatedAt) < REPEAT_MS) return;
    this.#repeatedAt = now;
    for (const id of this.view.members) this.agreement.repeat(id);
    this.update(true);
  }
}
