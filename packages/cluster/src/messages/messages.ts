import type { ClusterMember } from '../members/members.ts';

/** How long to wait for an answer. */
export interface RequestOptions {
  /** In milliseconds; 0: without limit. Default 5000. */
  readonly timeoutMs?: number;
  readonly signal?: AbortSignal;
}

/** Called with each message or request of one topic. Its result is the response to a request. */
export type MessageHandler = (data: unknown, from: ClusterMember) => unknown;

/** What a feature needs to talk to other members. The public `Cluster` documents each part. */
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
}
