import { MlError } from '@ml/runtime';

/** An option or argument is unknown or invalid. Nothing was started. A programming error. */
export class ClusterOptionsError extends MlError<'ML_CLUSTER_OPTIONS'> {
  constructor(message: string, options?: ErrorOptions) {
    super('ML_CLUSTER_OPTIONS', message, options);
  }
}

/** The topic already has a handler. A programming error: dispose the first handler before you register another. */
export class HandlerExistsError extends MlError<'ML_CLUSTER_HANDLER_EXISTS'> {
  constructor(topic: string) {
    super('ML_CLUSTER_HANDLER_EXISTS', `the topic ${JSON.stringify(topic)} already has a handler`);
  }
}

/**
 * The receiver is unknown, or it left or died before it answered. It may or may not have handled the request. Expected
 * while members join and leave.
 */
export class MemberGoneError extends MlError<'ML_CLUSTER_MEMBER_GONE'> {
  constructor(id: string, topic: string) {
    super(
      'ML_CLUSTER_MEMBER_GONE',
      `no answer to a request for ${JSON.stringify(topic)}: the member ${id} is gone, or this one has left the cluster`,
    );
  }
}

/** The receiver has no handler for the topic, or its handler threw; the message is then that of the handler's error. */
export class RemoteError extends MlError<'ML_CLUSTER_REMOTE'> {
  /** `no-handler`: nothing has run, so another member may be asked. `failed`: the request may have taken effect. */
  readonly reason: 'no-handler' | 'failed';

  constructor(
    message: string,
    options?: ErrorOptions & { readonly reason?: RemoteError['reason'] },
  ) {
    super('ML_CLUSTER_REMOTE', message, options);
    this.reason = options?.reason ?? 'failed';
  }
}

/**
 * The member's send queue is full (option `memory`), because it reads slowly or not at all. The request was not sent. Retry later.
 */
export class QueueFullError extends MlError<'ML_CLUSTER_QUEUE_FULL'> {
  constructor(id: string) {
    super('ML_CLUSTER_QUEUE_FULL', `${id} reads too slowly: its send queue is full`);
  }
}

/** Too many calls are already waiting because a member is busy. Nothing was done. Retry later. */
export class OverloadedError extends MlError<'ML_CLUSTER_OVERLOADED'> {
  constructor(id: string, waiting: number) {
    super(
      'ML_CLUSTER_OVERLOADED',
      `the member ${id} is busy, and ${waiting} calls wait already; retry later, or admit fewer requests at a time`,
    );
  }
}

/** A message's data cannot be sent: it contains a function or a cycle, is too large, or fails its topic's schema. */
export class MessageDataError extends MlError<'ML_CLUSTER_MESSAGE_DATA'> {
  constructor(message: string, options?: ErrorOptions) {
    super('ML_CLUSTER_MESSAGE_DATA', message, options);
  }
}

/** A value fails its map's schema, or cannot be serialised as JSON. Nothing was written. */
export class MapValueError extends MlError<'ML_CLUSTER_MAP_VALUE'> {
  constructor(message: string) {
    super('ML_CLUSTER_MAP_VALUE', message);
  }
}

/**
 * A write would exceed a limit of a map, or the memory budget; the message names it. Nothing stored is lost. Nothing was
 * written, unless the write has `waitForReplicas` and the member that lacks memory is another one.
 */
export class MapLimitError extends MlError<'ML_CLUSTER_MAP_LIMIT'> {
  constructor(message: string) {
    super('ML_CLUSTER_MAP_LIMIT', message);
  }
}

/** Shortens a key or a name for an error message. */
export function quoted(text: string): string {
  const maxLength = 100;
  return JSON.stringify(text.length > maxLength ? `${text.slice(0, maxLength)}…` : text);
}
