import type { Address, PeerConnection, Transport } from '@ml/transport';
import { PERSISTENT_PROTOCOL_MIN } from '../core/identity.ts';
import type { Member, MemberEvent } from '../events.ts';
import type { Joining } from '../joining.ts';

/**
 * Keeps persistent connections to the live members that support them, and reports what those connections reveal about
 * each member. G-77
 */
export class PeerConnections {
  readonly #transport: Transport;
  readonly #name: string;
  readonly #label: string;
  readonly #joining: Joining | undefined;
  readonly #peers = new Map<string, PeerConnection>();

  constructor(
    transport: Transport,
    self: { readonly name: string; readonly label: string },
    joining?: Joining,
  ) {
    this.#transport = transport;
    this.#name = self.name;
    this.#label = self.label;
    this.#joining = joining;
    transport.connections?.start(this.#idOf(self.name), (at) => joining?.onLost?.(at));
  }

  follow(event: MemberEvent): void {
    const { connections } = this.#transport;
    if (!('member' in event)) return;
    const { name, address, state, protocol } = event.member;
    if (name === this.#name) return;
    const isLive = state === 'alive' || state === 'suspect';
    // Tells `joining` of members that may have ended, so that it can redial a seed among them. A suspect with an open
    // connection is left out: it is only slow, and the join would send it a full state and slow it further.
    const isSilent = event.type === 'suspected' && this.heardAt(address, name) === undefined;
    if (isSilent || event.type === 'left' || event.type === 'died')
      this.#joining?.onLost?.(address);
    if (connections === undefined) return;
    if (!isLive || protocol.pMin !== PERSISTENT_PROTOCOL_MIN) {
      this.#peers.get(name)?.[Symbol.dispose]();
      this.#peers.delete(name);
    } else if (!this.#peers.has(name) && event.type !== 'reclaimed') {
      this.#peers.set(name, connections.add(address, this.#idOf(name)));
    }
  }

  /** Whether any of the `peerCount` other live members opens a TCP connection for each packet. */
  doSomeDial(peerCount: number): boolean {
    return this.#transport.network !== 'hashicorp' && peerCount > this.#peers.size;
  }

  /**
   * The members from which a lagging member may pull a full state. Prefers members without a persistent connection,
   * since their packets are the ones that queue up in the kernel.
   */
  toPullFrom(members: readonly Member[]): readonly Member[] {
    const responsive = members.filter(
      ({ name, address, state }) =>
        name !== this.#name &&
        state === 'alive' &&
        !this.isWatchedByTransport(address) &&
        this.liveness(address, name) === undefined,
    );
    const unconnected = responsive.filter(({ name }) => !this.#peers.has(name));
    return unconnected.length > 0 ? unconnected : responsive;
  }

  /**
   * Whether the transport has a connection and a failure detector of its own for this member, as the transport of
   * `@ml/cluster` does.
   */
  isWatchedByTransport(address: Address): boolean {
    return this.#transport.heardAt?.(address) !== undefined;
  }

  heardAt(address: Address, name: string): number | undefined {
    return this.#transport.heardAt?.(address) ?? this.#peers.get(name)?.heardAt;
  }

  liveness(address: Address, name: string): 'slow' | 'undecided' | undefined {
    return this.#peers.get(name)?.isBusy ? 'slow' : this.#transport.liveness?.(address);
  }

  /**
   * A member's id on persistent connections. It includes the label: a member with the same name in another cluster
   * ignores our packets, so its traffic must not count as a sign of life.
   */
  #idOf(name: string): string {
    return `${this.#label}/${name}`;
  }
}
