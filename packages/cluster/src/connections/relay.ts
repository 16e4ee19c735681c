import type { Runtime } from '@ml/runtime';
import type { Address, Stream, Transport } from '@ml/transport';
import { closeStream } from '@ml/transport/internal';
import { MAX_HANG_TIMEOUT_MS } from '../liveness/core/timing.ts';
import { withConnectLimit } from './dial.ts';
import { welcomeFrame } from './receiver.ts';

interface RelayOptions {
  readonly to: Address;
  /** The id of this member. */
  readonly self: string;
  readonly transport: Transport;
  readonly runtime: Runtime;
}

/**
 * Connects `from` to a member that its sender cannot reach, and copies bytes both ways until one side closes. Handshake,
 * numbering and acknowledgements stay between the two ends, so a relay that dies loses nothing.
 * @throws when the member cannot be reached
 */
export async function relay(from: Stream, options: RelayOptions): Promise<void> {
  const { to, self, transport, runtime } = options;
  const onward = await transport.dial(
    to,
    withConnectLimit({ type: 'messages', timeoutMs: MAX_HANG_TIMEOUT_MS }),
  );
  const close = (): void => {
    void closeStream(from, runtime.log);
    void closeStream(onward, runtime.log);
  };
  const welcomed = from.write(welcomeFrame(self));
  await Promise.allSettled([
    welcomed.then(() => copy(from, onward)).finally(close),
    copy(onward, from).finally(close),
  ]);
}

async function copy(from: Stream, to: Stream): Promise<void> {
  for await (const chunk of from.source) await to.write(chunk);
}
