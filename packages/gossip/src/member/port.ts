import type { Memberlist } from '../api.ts';
import type { Member } from '../events.ts';

export interface PullOptions {
  /** For the dial, and for the exchange. Default: `streamTimeoutMs`. */
  readonly timeoutMs?: number;
  /** For the other member's `Delegate.answerReconcile`, whose answer then replaces the full state. */
  readonly request?: Uint8Array;
  /** Whether the member lists are exchanged along with the `request` and its answer. Default: they are not. */
  readonly withMembers?: boolean;
}

/** What our other packages need of a member beyond the public interface. */
export interface GossipPort {
  /** Number of membership messages queued for gossip. */
  readonly queuedBroadcasts: number;
  /**
   * Gossips four times as often from now on. Call it before `leave()` if other messages have to be sent first. It
   * cannot be undone. G-55
   */
  hasten(): void;
  /**
   * Declares a member dead immediately, for a caller that knows its process has ended. If the member is in fact alive,
   * it refutes the claim. Does nothing if the name is unknown or the member is already gone.
   */
  declareDead(name: string): void;
  /**
   * Fetches a member's full state with a push/pull that pushes nothing, and merges it. Resolves to the application's
   * part of that state, as the other member's `Delegate.localState` returned it.
   * @throws {DialError | TimeoutError | ExchangeError | RemoteRefusalError | MergeRefusedError}
   */
  pullState(from: Member, options?: PullOptions): Promise<Uint8Array>;
  /**
   * Reports CPU time that the delegate spent on an IP's messages after its methods returned. It is charged to that IP's
   * budget, see `limits.cpuPercentPerAddress`.
   */
  countWork(ip: string, ms: number): void;
}

/** A registered symbol, because a program may load this package twice: as CommonJS too, or inside the simulator. */
const PORT = Symbol.for('@ml/gossip port');

export function attachPort(memberlist: Memberlist, port: GossipPort): void {
  Object.defineProperty(memberlist, PORT, { value: port });
}

/** The port of a member that this package has started. */
export function gossipPortOf(memberlist: Pick<Memberlist, 'self'>): GossipPort;
export function gossipPortOf(
  memberlist: Pick<Memberlist, 'self'> | undefined,
): GossipPort | undefined;
export function gossipPortOf(memberlist: object | undefined): GossipPort | undefined {
  return memberlist && Reflect.get(memberlist, PORT);
}
