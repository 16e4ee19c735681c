import { MlError } from '@ml/runtime';
import { DialError } from '@ml/transport';

/** The configuration is invalid; `faults` lists every problem. Nothing was started. */
export class GossipConfigError extends MlError<'ML_GOSSIP_CONFIG'> {
  readonly faults: readonly string[];

  constructor(faults: readonly string[], options?: ErrorOptions) {
    super('ML_GOSSIP_CONFIG', `the gossip configuration is wrong: ${faults.join('; ')}`, options);
    this.faults = faults;
  }
}

/** No address answered a join. `failures` has the error of each address. The list of members has not changed. */
export class JoinError extends MlError<'ML_GOSSIP_JOIN'> {
  readonly failures: readonly Error[];

  constructor(failures: readonly Error[]) {
    const reasons = failures.map((failure) => failure.message).join('; ');
    super('ML_GOSSIP_JOIN', `no address could be joined: ${reasons}`, {
      cause: failures.length === 1 ? failures[0] : new AggregateError(failures),
    });
    this.failures = failures;
  }
}

/** The string is not a join address (`[name/]host[:port]`), or its host has no IP address. */
export class JoinAddressError extends MlError<'ML_GOSSIP_JOIN_ADDRESS'> {
  constructor(address: string, reason: string, options?: ErrorOptions) {
    super('ML_GOSSIP_JOIN_ADDRESS', `cannot join ${JSON.stringify(address)}: ${reason}`, options);
  }
}

/** The stream to another member broke, or its answer was invalid. */
export class ExchangeError extends MlError<'ML_GOSSIP_EXCHANGE'> {
  constructor(message: string, options?: ErrorOptions) {
    super('ML_GOSSIP_EXCHANGE', message, options);
  }
}

/** Another member refused an exchange. The message comes from that member. */
export class RemoteRefusalError extends MlError<'ML_GOSSIP_REMOTE_REFUSAL'> {
  constructor(peer: string, text: string, options?: ErrorOptions) {
    super('ML_GOSSIP_REMOTE_REFUSAL', `${peer} refused: ${text}`, options);
  }
}

/**
 * This member did not merge the state of another one: the protocol versions are incompatible, or the merge delegate
 * refused.
 */
export class MergeRefusedError extends MlError<'ML_GOSSIP_MERGE_REFUSED'> {
  constructor(message: string, options?: ErrorOptions) {
    super('ML_GOSSIP_MERGE_REFUSED', message, options);
  }
}

/** A ping was not answered in time. The member may still be alive. */
export class NoResponseError extends MlError<'ML_GOSSIP_NO_RESPONSE'> {
  constructor(name: string, timeoutMs: number, options?: ErrorOptions) {
    super('ML_GOSSIP_NO_RESPONSE', `${name} did not answer a ping within ${timeoutMs} ms`, options);
  }
}

/** The memberlist is closed. */
export class MemberlistClosedError extends MlError<'ML_GOSSIP_CLOSED'> {
  /** @param what the operation that failed, such as "a ping". */
  constructor(what: string, options?: ErrorOptions) {
    super('ML_GOSSIP_CLOSED', `${what} failed: the memberlist is closed`, options);
  }
}

/** The metadata of this member is too long. It was not gossiped. */
export class MetaTooLongError extends MlError<'ML_GOSSIP_META_TOO_LONG'> {
  constructor(bytes: number, maxBytes: number, options?: ErrorOptions) {
    super(
      'ML_GOSSIP_META_TOO_LONG',
      `the metadata of this member has ${bytes} bytes: use at most ${maxBytes}`,
      options,
    );
  }
}

/** Whether the other side accepted the connection, and then hung up or spoke another protocol. */
export function isCut(error: unknown): boolean {
  return error instanceof ExchangeError || (error instanceof DialError && error.reason === 'tls');
}
