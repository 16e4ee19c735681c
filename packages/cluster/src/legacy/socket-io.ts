import { type Packed, unpack } from '../adapters/socket-io/json.ts';
import { isMessage, type Message, TYPE } from '../adapters/socket-io/protocol.ts';
import type { ServersBridge, ServersBridgeTarget } from '../adapters/socket-io/servers.ts';
import type { ClusterMember } from '../members/members.ts';

/** Servers of release f3c18ef take plain objects, and announce each of their namespaces with a heartbeat. */
export class SocketIoBridge implements ServersBridge {
  readonly #target: ServersBridgeTarget;
  /** By member. */
  readonly #namespaces = new Map<string, Set<string>>();

  constructor(target: ServersBridgeTarget) {
    const { peers, listener } = target;
    this.#target = target;
    peers.watch(({ type, peer: { id, version } }) => {
      if (type === 'removed') this.#namespaces.delete(id);
      if (type === 'removed' || version !== 1 || this.#namespaces.has(id)) return;
      listener.gone(id);
      this.#namespaces.set(id, new Set());
      for (const nsp of listener.namespaces()) this.#send(id, { type: TYPE.initialHeartbeat, nsp });
    });
  }

  get isActive(): boolean {
    return this.#namespaces.size > 0;
  }

  serves(id: string, nsp: string): boolean {
    return this.#namespaces.get(id)?.has(nsp) === true;
  }

  send(packed: Packed, nsp: string, to?: string): boolean {
    for (const [id, names] of this.#namespaces) {
      if (to === undefined ? names.has(nsp) : id === to) this.#send(id, unpack(packed) as Message);
    }
    return to === undefined || this.#namespaces.has(to);
  }

  receive(message: unknown, from: ClusterMember): void {
    const { peers, listener } = this.#target;
    if (!isMessage(message)) return;
    const { type, nsp } = message;
    if (type === TYPE.adapterClose) {
      if (this.#namespaces.get(from.id)?.delete(nsp)) listener.gone(from.id, nsp);
      return;
    }
    if (peers.get(from.id) !== undefined) peers.admit(from, 1);
    this.#namespaces.get(from.id)?.add(nsp);
    if (type === TYPE.initialHeartbeat && [...listener.namespaces()].includes(nsp)) {
      this.#send(from.id, { type: TYPE.heartbeat, nsp });
    }
    listener.message(message, from.id);
  }

  announce(nsp: string): void {
    for (const id of this.#namespaces.keys()) this.#send(id, { type: TYPE.initialHeartbeat, nsp });
  }

  #send(id: string, message: Message): void {
    const { context, topic } = this.#target;
    context.messages.multicast([id], topic, { ...message, uid: context.members.id });
  }
}
