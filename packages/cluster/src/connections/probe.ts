import type { Logger } from '@ml/runtime';
import { errorCode, onAbort } from '@ml/runtime/internal';
import { type Address, DialError, type Transport } from '@ml/transport';
import { closeStream } from '@ml/transport/internal';
import type { ProbeResult } from '../liveness/core/messages.ts';

export interface ProbeOptions {
  readonly transport: Pick<Transport, 'dial'>;
  readonly to: Address;
  readonly log: Logger;
  /** Closes the connection. */
  readonly signal: AbortSignal;
  readonly onResult: (result: ProbeResult) => void;
}

/** Opens a bare TCP connection, which the peer's kernel completes without its event loop. Never rejects. */
export async function probe({ transport, to, log, signal, onResult }: ProbeOptions): Promise<void> {
  let result: ProbeResult = 'hungUp';
  try {
    const options = { type: 'messages', isProbe: true, timeoutMs: 0, signal } as const;
    const stream = await transport.dial(to, options);
    onAbort(signal, () => void closeStream(stream, log));
    onResult('accepted');
    // Wait for a close. A proxy accepts every connection, and closes it if it cannot reach its backend. A kernel keeps
    // it open.
    await stream.source[Symbol.asyncIterator]().next();
  } catch (error) {
    if (error instanceof DialError && errorCode(error.cause) !== 'ECONNRESET') result = 'refused';
  }
  onResult(result);
}
