import { isRecord, MlError, sleep } from '@ml/runtime';
import { formatAddress } from '@ml/transport';
import type { ClusterEvent, ClusterMember } from '../members/members.ts';
import { hasMessages } from '../members/roster.ts';
import type { Process, View } from './core/census.ts';
import type { RunId } from './core/run.ts';
import type { Surroundings } from './surroundings.ts';
import { Upgrade } from './upgrade.ts';

/** Release f3c18ef votes on this topic. Later releases use it to ask each member how it runs jobs. */
const TOPIC = '@ml/once';
const ASK_AGAIN_MS = 1000;
/** How long claims wait at the start for the members' answers. */
const INTRODUCTION_MS = 2000;
/** How long a silent process with another protocol is assumed to be still running jobs. */
const SILENT_MS = 30_000;
const REMEMBER_MS = 600_000;

export type Mode = 'quorum' | 'store';
/** `voting`: release f3c18ef. `none`: it has not called `once()`. */
type Role = Mode | 'voting' | 'none' | 'unknown';

interface Peer extends Process {
  role: Role;
  /** Since when gossip has lost it. */
  downAt: number | undefined;
}

export interface PeersListener {
  readonly onChange: () => void;
  readonly onDown: (id: string, how: 'ended' | 'refused' | 'silent') => void;
  /** A process of release f3c18ef began this run and is gone. */
  readonly onAbandoned: (run: RunId) => void;
}

/** Which members run jobs and how. While some use another protocol, this process yields to them. */
export class Peers {
  readonly #surroundings: Surroundings;
  readonly #mode: Mode;
  readonly #listener: PeersListener;
  readonly #peers = new Map<string, Peer>();
  readonly #upgrade = new Upgrade();
  readonly #startedUnixMs: number;
  #isIntroducing: boolean = true;
  #rivals: readonly Peer[] = [];
  /** When a process with another protocol last ran jobs, as far as this one knows. */
  #rivalSeenUnixMs = 0;

  constructor(surroundings: Surroundings, mode: Mode, listener: PeersListener) {
    this.#surroundings = surroundings;
    this.#mode = mode;
    this.#listener = listener;
    this.#startedUnixMs = surroundings.runtime.clock.unixMs();
  }

  get view(): View {
    const peers = [...this.#peers.values()];
    const living = peers.filter(({ downAt }) => downAt === undefined);
    const isBystander = ({ role }: Peer): boolean => role === 'none' || role === 'store';
    const process = ({ id, address }: Peer): Process => ({ id, address });
    return {
      peers: living.filter((peer) => !isBystander(peer)).map(process),
      bystanders: living.filter(isBystander).map(process),
      predecessors: peers.filter(({ role }) => role === 'voting').map(process),
      isUpgrading: this.isUpgrading,
    };
  }

  get isUpgrading(): boolean {
    return this.#rivals.length > 0;
  }

  start(): void {
    const { messages, members, signal } = this.#surroundings;
    // It stays after a leave: without a handler, this process would seem never to have run jobs.
    messages.handle(TOPIC, (data, from) => this.#answer(data, from));
    this.#after(INTRODUCTION_MS, () => {
      this.#isIntroducing = false;
    });
    // Only the signal rejects it.
    this.#watch(members.events({ signal })).catch(() => {});
    this.#sync();
  }

  /** A member has sent a message of the quorum's protocol. */
  hear(id: string): void {
    const peer = this.#peers.get(id);
    if (peer !== undefined && peer.role !== 'quorum') this.#assign(peer, 'quorum');
  }

  /** Whether this process may claim a run. `theirs`: another protocol runs it. `unknown`: it may have. */
  verdict(run: RunId): 'ours' | 'wait' | 'theirs' | 'unknown' {
    const isQuorums = this.#rivals.some(({ role }) => role === 'quorum');
    if (isQuorums || this.#upgrade.isAnnounced(run)) return 'theirs';
    if (this.#isIntroducing || this.isUpgrading) return 'wait';
    return this.#upgrade.isUnknown(run) ? 'unknown' : 'ours';
  }

  async #watch(events: AsyncIterable<ClusterEvent>): Promise<void> {
    for await (const event of events) {
      if (event.type === 'leave') this.#onLeave(event);
      this.#sync();
    }
  }

  #onLeave({ member, reason, refused }: Extract<ClusterEvent, { type: 'leave' }>): void {
    const { clock } = this.#surroundings.runtime;
    const how = reason !== 'dead' ? 'ended' : refused === true ? 'refused' : 'silent';
    this.#listener.onDown(member.id, how);
    const peer = this.#peers.get(member.id);
    if (peer === undefined) return;
    const isAnnouncing = peer.role === 'voting' && reason === 'left';
    if (this.#isRival(peer) && !isAnnouncing) this.#upgrade.wasBlind(clock.unixMs());
    if (how === 'ended') this.#peers.delete(member.id);
  }

  /** Brings the peers in line with gossip. */
  #sync(): void {
    const { gossipMembers, members, runtime } = this.#surroundings;
    const now = runtime.clock.now();
    const living = new Map(gossipMembers().map((member) => [member.name, member]));
    living.delete(members.self.id);
    for (const peer of this.#peers.values()) {
      if (living.has(peer.id)) continue;
      if (peer.downAt === undefined && this.#isRival(peer)) this.#outwait(peer);
      peer.downAt ??= now;
      if (now - peer.downAt > REMEMBER_MS) this.#peers.delete(peer.id);
    }
    for (const [id, member] of living) {
      const known = this.#peers.get(id);
      if (known !== undefined && known.downAt === undefined) continue;
      const role = known?.role ?? (hasMessages(member) ? 'unknown' : 'none');
      const peer = { id, address: formatAddress(member.address), role, downAt: undefined };
      this.#peers.set(id, peer);
      if (this.#isRival(peer)) this.#upgrade.wasBlind(runtime.clock.unixMs());
      // Only the signal rejects it.
      if (hasMessages(member)) this.#ask(peer).catch(() => {});
    }
    this.#changed();
  }

  /** A rival that has gone silent may run jobs behind a partition for a while. */
  #outwait(peer: Peer): void {
    this.#after(SILENT_MS, () => {
      if (this.#peers.get(peer.id) !== peer) return;
      this.#upgrade.wasBlind(this.#surroundings.runtime.clock.unixMs());
    });
  }

  async #ask(peer: Peer): Promise<void> {
    const { members, messages, runtime, signal } = this.#surroundings;
    // Release f3c18ef reads this as a greeting without voters, and announces its runs to the sender from then on.
    const question = { type: 'voters', voters: [], mode: this.#mode };
    while (this.#peers.get(peer.id) === peer && peer.downAt === undefined) {
      const member = members.members.find(({ id }) => id === peer.id);
      if (member === undefined) return;
      try {
        this.#learn(peer, await messages.request(member, TOPIC, question, { signal }));
        return;
      } catch (error) {
        if (MlError.is(error, 'ML_CLUSTER_REMOTE') && error.message.includes('no handler')) {
          if (peer.role === 'unknown') this.#assign(peer, 'none');
          return;
        }
        await sleep(runtime, ASK_AGAIN_MS, { signal });
      }
    }
  }

  #learn(peer: Peer, answer: unknown): void {
    const { mode, rivalSeenUnixMs } = isRecord(answer) ? answer : { mode: 0, rivalSeenUnixMs: 0 };
    const role = roleOf(mode);
    const unixMs = this.#surroundings.runtime.clock.unixMs();
    // What happened around the start of this process may have escaped it.
    const startUnixMs = Math.min(unixMs, this.#startedUnixMs + INTRODUCTION_MS);
    if (role === 'voting') this.#upgrade.wasBlind(unixMs);
    else if (role !== this.#mode) this.#upgrade.wasBlind(startUnixMs);
    else if (Number(rivalSeenUnixMs) > 0) {
      this.#upgrade.wasBlind(Math.min(Number(rivalSeenUnixMs), startUnixMs));
    }
    this.#assign(peer, role);
  }

  #answer(data: unknown, from: ClusterMember): unknown {
    const { runtime, signal } = this.#surroundings;
    const unixMs = runtime.clock.unixMs();
    const peer = this.#peers.get(from.id);
    if (isRecord(data) && !signal.aborted) {
      const role = roleOf(data['mode']);
      if (role === 'voting') this.#upgrade.hear(data, unixMs);
      // It has called `once()` after our question, which it therefore has to get again.
      if (role === 'voting' && peer?.role === 'none') this.#ask(peer).catch(() => {});
      if (peer !== undefined) this.#assign(peer, role);
      else this.#changed();
    }
    return { mode: this.#mode, rivalSeenUnixMs: this.isUpgrading ? unixMs : this.#rivalSeenUnixMs };
  }

  #assign(peer: Peer, role: Role): void {
    peer.role = role;
    this.#changed();
  }

  /** A store yields to a quorum, so that a rolling deploy can switch either way. */
  #isRival({ role }: Peer): boolean {
    return role === 'voting' || (role === 'quorum' && this.#mode === 'store');
  }

  #changed(): void {
    const { clock, log } = this.#surroundings.runtime;
    const peers = [...this.#peers.values()];
    const wasUpgrading = this.isUpgrading;
    this.#rivals = peers.filter(
      (peer) => this.#isRival(peer) && clock.now() - (peer.downAt ?? Infinity) < SILENT_MS,
    );
    if (peers.every(({ role }) => role !== 'unknown')) this.#isIntroducing = false;
    if (this.isUpgrading && !wasUpgrading) {
      log.warn(
        { member: this.#rivals[0]?.id },
        'leaving jobs to members with an older release or without the store, until the last of them has gone',
      );
    }
    if (wasUpgrading && !this.isUpgrading) {
      this.#rivalSeenUnixMs = clock.unixMs();
      for (const run of this.#upgrade.takeUnfinished()) this.#listener.onAbandoned(run);
    }
    this.#listener.onChange();
  }

  #after(ms: number, act: () => void): void {
    const { runtime, signal } = this.#surroundings;
    const run = (): void => {
      act();
      this.#changed();
    };
    sleep(runtime, ms, { signal }).then(run, () => {});
  }
}

function roleOf(mode: unknown): Role {
  return mode === 'quorum' || mode === 'store' ? mode : 'voting';
}
