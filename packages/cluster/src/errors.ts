import { MlError } from '@ml/runtime';

/** An option of the cluster has a wrong name or a wrong value. Nothing was started. A mistake in the program. */
export class ClusterOptionsError extends MlError<'ML_CLUSTER_OPTIONS'> {
  constructor(message: string, options?: ErrorOptions) {
    super('ML_CLUSTER_OPTIONS', message, options);
  }
}

/** The topic already has a handler. A mistake in the program: dispose the first one before. */
export class HandlerExistsError extends MlError<'ML_CLUSTER_HANDLER_EXISTS'> {
  constructor(topic: string) {
    super('ML_CLUSTER_HANDLER_EXISTS', `the topic ${JSON.stringify(topic)} already has a handler`);
  }
}

/**
 * The member that should answer is not there, or it left or died before it answered. It is not known whether it has
 * done the work. To be expected while members come and go.
 */
export class MemberGoneError extends MlError<'ML_CLUSTER_MEMBER_GONE'> {
  constructor(id: string, topic: string) {
    super(
      'ML_CLUSTER_MEMBER_GONE',
      `no answer to a request for ${JSON.stringify(topic)}: the member ${id} is gone, or this one has left the cluster`,
    );
  }
}

/** The other member has no handler for the topic, or its handler failed; then the message is that of its error. */
export class RemoteError extends MlError<'ML_CLUSTER_REMOTE'> {
  constructor(message: string, options?: ErrorOptions) {
    super('ML_CLUSTER_REMOTE', message, options);
  }
}

/** 16 MiB already wait for the member, because it reads slowly or not at all. The request was not sent. Try again later. */
export class QueueFullError extends MlError<'ML_CLUSTER_QUEUE_FULL'> {
  constructor(id: string) {
    super('ML_CLUSTER_QUEUE_FULL', `${id} reads too slowly: too much waits for it already`);
  }
}

/** The data of a message cannot be sent: it holds a function or a `Map`, is too large, or does not fit its topic's schema. */
export class MessageDataError extends MlError<'ML_CLUSTER_MESSAGE_DATA'> {
  constructor(message: string, options?: ErrorOptions) {
    super('ML_CLUSTER_MESSAGE_DATA', message, options);
  }
}

/** A value does not fit its map's schema, or cannot be stored as JSON. Nothing was written. */
export class MapValueError extends MlError<'ML_CLUSTER_MAP_VALUE'> {
  constructor(message: string) {
    super('ML_CLUSTER_MAP_VALUE', message);
  }
}

/** A write would exceed a limit of the option `maps`; the message names it. Nothing was written, and nothing stored is lost. */
export class MapLimitError extends MlError<'ML_CLUSTER_MAP_LIMIT'> {
  constructor(message: string) {
    super('ML_CLUSTER_MAP_LIMIT', message);
  }
}
