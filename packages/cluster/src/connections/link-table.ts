import type { Address } from '@ml/transport';
import { formatAddress } from '@ml/transport/internal';
import type { PeerLink } from './peer-link.ts';

/** The links to other processes, by name and by address. */
export class LinkTable {
  readonly #byName = new Map<string, PeerLink>();
  readonly #byAddress = new Map<string, PeerLink>();

  get(name: string): PeerLink | undefined {
    return this.#byName.get(name);
  }

  values(): Iterable<PeerLink> {
    return this.#byName.values();
  }

  /** Makes a link the newest at its address, also if the table has it already. */
  add(link: PeerLink): void {
    this.#byName.set(link.peer.name, link);
    this.#byAddress.set(formatAddress(link.peer.address), link);
  }

  delete(link: PeerLink): void {
    const key = formatAddress(link.peer.address);
    this.#byName.delete(link.peer.name);
    if (this.#byAddress.get(key) === link) this.#byAddress.delete(key);
  }

  newestAt(address: Address): PeerLink | undefined {
    return this.#byAddress.get(formatAddress(address));
  }

  /** Stale gossip can add a link to an earlier process at the same address. If the newest link fails, one that works is used. */
  bestAt(address: Address): PeerLink | undefined {
    const newest = this.newestAt(address);
    if (newest === undefined || !(newest.outgoing.isBroken || newest.outgoing.isDead))
      return newest;
    const key = formatAddress(address);
    return this.reachable().find(({ peer }) => formatAddress(peer.address) === key) ?? newest;
  }

  /** The members that answer on a direct connection. */
  reachable(): readonly PeerLink[] {
    return [...this.values()].filter(({ isMember, outgoing }) => isMember && outgoing.isDirect);
  }
}
