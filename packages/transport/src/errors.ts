import { MlError } from '@ml/runtime';

/** The transport cannot listen on one of its addresses. It listens on none of them then. */
export class BindError extends MlError<'ML_TRANSPORT_BIND'> {
  constructor(message: string, options?: ErrorOptions) {
    super('ML_TRANSPORT_BIND', message, options);
  }
}

/** There is no address that other members could dial. The transport does not listen then. */
export class AdvertiseError extends MlError<'ML_TRANSPORT_ADVERTISE'> {
  constructor(message: string, options?: ErrorOptions) {
    super('ML_TRANSPORT_ADVERTISE', message, options);
  }
}

/** The TLS settings do not fit together, or one of the files cannot be used. Thrown before the transport listens. */
export class TlsConfigError extends MlError<'ML_TRANSPORT_TLS_CONFIG'> {
  constructor(message: string, options?: ErrorOptions) {
    super('ML_TRANSPORT_TLS_CONFIG', message, options);
  }
}

/**
 * A TLS handshake failed. The message says why and what to do, and `cause` is the error of Node.js. To be expected while
 * TLS is being introduced or certificates are replaced.
 */
export class TlsHandshakeError extends MlError<'ML_TRANSPORT_TLS_HANDSHAKE'> {
  constructor(message: string, options?: ErrorOptions) {
    super('ML_TRANSPORT_TLS_HANDSHAKE', message, options);
  }
}

/**
 * Why a member could not be reached:
 *
 * - `refused`: nobody listens there.
 * - `timeout`: no answer in time.
 * - `unreachable`: there is no route, or the host is down.
 * - `tls`: the handshake failed.
 * - `closed`: our transport is closed.
 * - `invalid`: the address is not an IP with a port.
 * - `broken`: the connection broke before it could be used.
 */
export type DialFailure =
  | 'refused'
  | 'timeout'
  | 'unreachable'
  | 'tls'
  | 'closed'
  | 'invalid'
  | 'broken'
  // No longer produced; programs may still name it.
  | 'limit';

/** A stream could not be opened. To be expected while members come and go. */
export class DialError extends MlError<'ML_TRANSPORT_DIAL'> {
  readonly reason: DialFailure;

  constructor(reason: DialFailure, message: string, options?: ErrorOptions) {
    super('ML_TRANSPORT_DIAL', message, options);
    this.reason = reason;
  }
}

/**
 * A stream was used after it was closed, or its connection broke. It is not known which of the bytes written before
 * have arrived. To be expected while members come and go.
 */
export class StreamError extends MlError<'ML_TRANSPORT_STREAM'> {
  constructor(message: string, options?: ErrorOptions) {
    super('ML_TRANSPORT_STREAM', message, options);
  }
}
