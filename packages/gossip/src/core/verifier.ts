import type { CoreContext, Verifier } from './context.ts';
import { pingFrom } from './ping.ts';

/** Creates the {@link Verifier} of a context. `context` is a function because the context is still being created. */
export function createVerifier(
  context: () => CoreContext,
  isNeeded: Verifier['isNeeded'],
): Verifier {
  const pending = new Map<number, (now: number, isRunning: boolean) => void>();
  return {
    isNeeded,
    verify(now, { name, address }, done) {
      const { config, pings, self, emit } = context();
      const seqNo = pings.nextSeqNo();
      const deadline = now + Math.max(config.probeIntervalMs, config.probeTimeoutMs);
      pending.set(seqNo, done);
      emit({ type: 'streamPing', message: pingFrom(self, seqNo, name), to: address, deadline });
    },
    handleStreamPing(now, seqNo, answered) {
      const done = pending.get(seqNo);
      pending.delete(seqNo);
      done?.(now, answered);
    },
  };
}
