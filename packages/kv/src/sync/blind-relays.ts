import type { GossipConfig, Member } from '@ml/gossip';
import type { Runtime } from '@ml/runtime';
import { Announcer } from './announcer.ts';
import type { SyncChannel } from './channel.ts';
import type { SyncParts } from './parts.ts';
import { SyncPeers } from './peers.ts';
import { holdsValues, relaysBlindly } from './protocol.ts';

/** Gossip to random members still reaches all that hold values if they are more than this share of the cluster. */
const ENOUGH_HOLDERS = 2 / 3;

interface BlindRelaysOptions {
  readonly runtime: Runtime;
  readonly gossip: GossipConfig;
}

/**
 * During an upgrade, sends this member's writes straight to the members of release 0.12.0. Those relay to random
 * members, so among many Go members a broadcast dies out before it has reached them all. K-89
 */
export class BlindRelays implements Disposable {
  readonly #parts: SyncParts;
  readonly #peers: SyncPeers;
  readonly #announcer: Announcer;
  /** Only bridges may talk to other zones. G-60 */
  readonly #hasZones: boolean;

  constructor({ runtime, gossip }: BlindRelaysOptions, parts: SyncParts, channel: SyncChannel) {
    this.#parts = parts;
    this.#peers = new SyncPeers(runtime, parts);
    this.#announcer = new Announcer(runtime, this, channel);
    this.#hasZones = gossip.zoneRouting !== undefined;
  }

  /** The members that get the writes. */
  get capable(): readonly Member[] {
    const { capable } = this.#peers;
    if (this.#hasZones || !capable.some(relaysBlindly)) return [];
    const holders = capable.filter(holdsValues);
    const others = (this.#parts.memberlist?.memberCount ?? 1) - 1;
    return holders.length > ENOUGH_HOLDERS * others ? [] : holders.filter(relaysBlindly);
  }

  /** Call it with each message of this member's own writes that only some members relay. */
  send(message: Uint8Array): void {
    if (this.capable.length > 0) this.#announcer.announce(message);
  }

  /** Call it when a member has come or gone. */
  invalidate(): void {
    this.#peers.invalidate();
  }

  [Symbol.dispose](): void {
    this.#announcer[Symbol.dispose]();
  }
}
