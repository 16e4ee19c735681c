import type { ClusterMember } from '../members/members.ts';

/** How long to wait for an answer. */
export interface RequestOptions {
  /** In milliseconds; 0: without limit. Default: not set, which means 5 s, and longer while a member is busy. */
  readonly timeoutMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** As {@link RequestOptions}, for a feature's own requests. */
export interface FeatureRequestOptions extends RequestOptions {
  /** Replaces the default of `timeoutMs`. Like that default, it grows while members are busy. */
  readonly defaultTimeoutMs?: number;
}

/** Called with each message or request of one topic. Its result is the response to a request. */
export type MessageHandler = (data: unknown, from: ClusterMember) => unknown;

/** A listener of a channel. */
export interface Subscription extends Disposable {
  /** The listener gets no further message. Idempotent. */
  unsubscribe(): void;
}

/** How a feature sends one message to several members. */
export interface MulticastOptions {
  /**
   * For a protocol with its own acknowledgements. The transport then expects no prompt acknowledgement of the message.
   */
  readonly isRoutine?: boolean | undefined;
  /** What warnings and `dropped` events name in place of the topic. */
  readonly lossTopic?: string;
  /** This member, if it gets the message too: soon, but not within the call. */
  readonly self?: ClusterMember | undefined;
}

/** What a typed topic wraps. The public `Cluster` documents each part. */
export interface Messages {
  handle(topic: string, handler: MessageHandler): Disposable;
  request(
    to: ClusterMember,
    topic: string,
    data: unknown,
    options?: RequestOptions,
  ): Promise<unknown>;
  send(to: ClusterMember, topic: string, data: unknown): boolean;
  broadcast(topic: string, data: unknown): void;
  subscribe(channel: string, listener: MessageHandler): Promise<Subscription>;
  publish(channel: string, data: unknown): void;
  subscribers(channel: string): readonly ClusterMember[];
}
