import type { GossipConfig } from '@ml/gossip';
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
 * Among many Go members, sends this member's writes straight to the holders that gossip may miss. K-89
 * - Members of release 0.12.0 relay to random members, so a broadcast dies out before it has reached them all.
 * - A holder that lacks a program's own codec drops its values, and no member announces its codecs.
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
    this.#announcer = new Announcer(runtime, this.#peers, channel);
    this.#hasZones = gossip.zoneRouting !== undefined;
  }

  /**
   * Call it with each message of this member's own writes that only some members relay.
   * @param isBuiltIn whether every holder has the message's codec
   */
  send(message: Uint8Array, isBuiltIn: boolean): void {
    const { capable } = this.#peers;
    if (this.#hasZones || (isBuiltIn && !capable.some(relaysBlindly))) return;
    const holders = capable.filter(holdsValues);
    const others = (this.#parts.memberlist?.memberCount ?? 1) - 1;
    if (holders.length > ENOUGH_HOLDERS * others) return;
    this.#announcer.announce(message, isBuiltIn ? holders.filter(relaysBlindly) : holders);
  }

  /** Call it when a member has come or gone. */
  invalidate(): void {
    this.#peers.invalidate();
  }

  [Symbol.dispose](): void {
    this.#announcer[Symbol.dispose]();
  }
}
