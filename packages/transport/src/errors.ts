import { MlError } from '@ml/runtime';

/** The transport cannot listen on one of its addresses. The transport then listens on none of its addresses. */
export class BindError extends MlError<'ML_TRANSPORT_BIND'> {
  constructor(message: string, options?: ErrorOptions) {
    super('ML_TRANSPORT_BIND', message, options);
  }
}

/**
 * The setting that solves an {@link OpenMemberError} in each of three situations, phrased with the caller's options or
 * flags.
 */
export interface OpenRemedies {
  readonly laptop: string;
  readonly production: string;
  readonly grafana: string;
}

/** The member does not start, because other machines can reach it and it has no secret, TLS or keys. The secret `plaintext` allows that. */
export class OpenMemberError extends MlError<'ML_TRANSPORT_OPEN'> {
  constructor({ laptop, production, grafana }: OpenRemedies, options?: ErrorOptions) {
    const lines = [
      'anybody who reaches the gossip port could read and write, so this member does not start.',
      `  On a laptop: ${laptop}`,
      `  In production: ${production}`,
      `  Beside Grafana's products, or on a network that you trust: ${grafana}`,
    ];
    super('ML_TRANSPORT_OPEN', lines.join('\n'), options);
  }
}

/** There is no address that other members could dial. The transport does not listen then. */
export class AdvertiseError extends MlError<'ML_TRANSPORT_ADVERTISE'> {
  constructor(message: string, options?: ErrorOptions) {
    super('ML_TRANSPORT_ADVERTISE', message, options);
  }
}

/** The TLS settings conflict, or one of the files cannot be used. Thrown before the transport listens. */
export class TlsConfigError extends MlError<'ML_TRANSPORT_TLS_CONFIG'> {
  constructor(message: string, options?: ErrorOptions) {
    super('ML_TRANSPORT_TLS_CONFIG', message, options);
  }
}

/**
 * A TLS handshake failed. The message says why and what to do, and `cause` is the error of Node.js. Expected while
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
 * - `refused`: the connection was refused.
 * - `timeout`: no response in time. If only the TLS handshake was late, `cause` is a `TimeoutError`.
 * - `unreachable`: there is no route, the host is down, or its name does not resolve.
 * - `tls`: the handshake failed.
 * - `closed`: our transport is closed.
 * - `invalid`: the address is malformed, or the packet is too large.
 * - `broken`: the connection broke before it could be used.
 */
export type DialFailure =
  'refused' | 'timeout' | 'unreachable' | 'tls' | 'closed' | 'invalid' | 'broken';

/**
 * A stream could not be opened, or a packet not sent. Expected while members join and leave.
 *
 * The `cause` is a `TimeoutError` only if the other side has accepted the connection, and a handshake has timed out.
 * Gossip then knows that a process runs there, and a starting member waits for it instead of assuming that it is the
 * cluster's first member.
 */
export class DialError extends MlError<'ML_TRANSPORT_DIAL'> {
  readonly reason: DialFailure;

  constructor(reason: DialFailure, message: string, options?: ErrorOptions) {
    super('ML_TRANSPORT_DIAL', message, options);
    this.reason = reason;
  }
}

/**
 * A stream was used after it was closed, or its connection broke. Any of the bytes written earlier may or may not have
 * arrived. Expected while members join and leave.
 */
export class StreamError extends MlError<'ML_TRANSPORT_STREAM'> {
  constructor(message: string, options?: ErrorOptions) {
    super('ML_TRANSPORT_STREAM', message, options);
  }
}
