import type { Address } from '@ml/transport';
import type { CoreContext } from './context.ts';
import type { Identity } from './identity.ts';
import { pingFrom } from './ping.ts';

type Done = (now: number, isRunning: boolean) => void;

/**
 * While this member is behind, an ack or a refutation may be waiting unread, so silence proves nothing. Before it suspects
 * a member or declares it dead, it then pings it on a stream, whose answer bypasses the kernel's queues. G-78
 */
export class Verifier {
  /** Whether the silence of the member at this address may be our own fault. */
  readonly isNeeded: (address: Address) => boolean;
  readonly #context: () => CoreContext;
  readonly #pending = new Map<number, Done>();

  constructor(context: () => CoreContext, isNeeded: (address: Address) => boolean) {
    this.#context = context;
    this.isNeeded = isNeeded;
  }

  /** Calls `done` once, in a later turn. */
  verify(now: number, { name, address }: Identity, done: Done): void {
    const { config, pings, self, emit } = this.#context();
    const seqNo = pings.nextSeqNo();
    const deadline = now + Math.max(config.probeIntervalMs, config.probeTimeoutMs);
    this.#pending.set(seqNo, done);
    emit({ type: 'streamPing', message: pingFrom(self, seqNo, name), to: address, deadline });
  }

  handleStreamPing(now: number, seqNo: number, answered: boolean): void {
    const done = this.#pending.get(seqNo);
    this.#pending.delete(seqNo);
    done?.(now, answered);
  }
}
