import { type Runtime, TimeoutError } from '@ml/runtime';
import { onAbort } from '@ml/runtime/internal';
import {
  type Address,
  DialError,
  type Stream,
  type Transport,
  type DialOptions as TransportDialOptions,
} from '@ml/transport';
import { closeStream } from '@ml/transport/internal';
import { MAX_HANG_TIMEOUT_MS } from '../liveness/core/timing.ts';
import type { DialResult, Endpoint } from '../members/endpoint.ts';
import { FRAME, FrameReader, partsOf, valueFrame } from './frames.ts';
import { type Handshake, handshakeFrame } from './handshake.ts';

/** Time to connect, and time for the answer to the handshake. */
export const CONNECT_LIMIT_MS = 2000;

export interface DialOptions {
  readonly handshake: Handshake;
  readonly to: Address;
  readonly transport: Pick<Transport, 'dial'>;
  readonly runtime: Runtime;
  readonly signal: AbortSignal;
  /** Default {@link CONNECT_LIMIT_MS}. */
  readonly timeoutMs?: number;
  /**
   * Starts the timeout for the answer to the handshake. Default: `timeoutMs`. If it is given, the TLS handshake also
   * waits longer, for a busy member.
   */
  readonly answerLimit?: (onExpired: () => void) => Disposable;
  /**
   * Called when the member cannot dial this one, and asks for a second connection on which to send. `isNew`: it has
   * never been able to.
   */
  readonly onReverse?: (isNew: boolean) => void;
}

/** A connection on which the wanted member has answered. */
export interface Dialled {
  readonly stream: Stream;
  readonly welcomes: AsyncIterator<readonly unknown[]>;
  /** The member that relays the connection, if one does. */
  readonly via: string | undefined;
}

/** Another member has the address of the wanted one. */
export class WrongMemberError extends TypeError {
  /** The id of the member that answered. */
  readonly found: string;

  constructor(found: unknown, wanted: string) {
    super(`${JSON.stringify(found)} answered in place of ${wanted}`);
    this.found = String(found);
  }
}

/** Connects to a member, directly or through `relay`. @throws when the member does not answer */
export async function dial(options: DialOptions, relay?: Endpoint): Promise<Dialled> {
  const {
    handshake,
    transport,
    runtime,
    signal,
    answerLimit,
    timeoutMs = CONNECT_LIMIT_MS,
  } = options;
  const address = relay?.address ?? options.to;
  const stream = await transport.dial(address, {
    type: 'messages',
    timeoutMs,
    signal,
    ...(answerLimit && { handshakeTimeoutMs: MAX_HANG_TIMEOUT_MS }),
  });
  const close = (): void => void closeStream(stream, runtime.log);
  using _closing = onAbort(signal, close);
  let isLate = false;
  const onExpired = (): void => {
    isLate = true;
    close();
  };
  using _limit = answerLimit?.(onExpired) ?? runtime.timers.after(timeoutMs, onExpired);
  const welcomes = welcomesOf(stream, options.onReverse);
  const exchange = async (frame: Uint8Array, wanted: string): Promise<void> => {
    await stream.write(frame);
    const answer = await welcomes.next();
    if (answer.done === true) throw new TypeError('the connection was closed without an answer');
    const [name] = answer.value;
    if (name !== wanted) throw new WrongMemberError(name, wanted);
  };
  try {
    if (relay !== undefined) {
      await exchange(valueFrame(FRAME.relay, [handshake.label, handshake.to]), relay.name);
    }
    await exchange(handshakeFrame(handshake), handshake.to);
    return { stream, welcomes, via: relay?.name };
  } catch (error) {
    close();
    // The stream would only report that this side has closed it.
    throw isLate
      ? new TimeoutError('waiting for the member to answer the handshake', timeoutMs)
      : error;
  }
}

/**
 * Applies a long timeout only to the TLS handshake. The TCP connect keeps the short one, because the kernel of a busy
 * member still accepts at once.
 */
export function withConnectLimit(options: TransportDialOptions): TransportDialOptions {
  const { timeoutMs } = options;
  if (timeoutMs < MAX_HANG_TIMEOUT_MS) return options;
  return { ...options, timeoutMs: CONNECT_LIMIT_MS, handshakeTimeoutMs: timeoutMs };
}

async function* welcomesOf(
  stream: Stream,
  onReverse: DialOptions['onReverse'],
): AsyncGenerator<readonly unknown[], void> {
  const reader = new FrameReader();
  for await (const chunk of stream.source) {
    for (const { type, body } of reader.push(chunk)) {
      if (type === FRAME.welcome) yield partsOf(body);
      if (type === FRAME.reverse) onReverse?.(partsOf(body)[0] === true);
    }
  }
}

/**
 * What a failed dial says about the member's process. A refusal proves its end only on loopback, because a firewall
 * that rejects looks like a closed port.
 */
export function dialResultOf(error: unknown, host: string): DialResult | undefined {
  if (error instanceof WrongMemberError) return 'ended';
  if (!(error instanceof DialError && error.reason === 'refused')) return undefined;
  return host === '::1' || host.startsWith('127.') ? 'ended' : 'refused';
}
