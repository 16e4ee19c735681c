import { joinEntries } from '@ml/dns-discovery/internal';
import type { StorePort } from '@ml/kv/internal';
import { type Logger, type Runtime, sleep } from '@ml/runtime';
import type { ServerConfig } from '../config/server-config.ts';
import type { JoinDoctor } from './join-doctor.ts';

/** Nodes of a cluster are often started together. So long the others may take until they listen. */
const OTHERS_START_MS = 10_000;

/** Logs why a node that has started is alone, and what to do about it. Says nothing if it has joined. Never rejects. */
export async function explainIsolation(
  joining: Pick<StorePort['joining'], 'isolation' | 'schedule'>,
  doctor: Pick<JoinDoctor, 'examine'>,
  {
    config,
    log,
    runtime,
    signal,
  }: {
    readonly config: ServerConfig;
    readonly log: Logger;
    readonly runtime: Pick<Runtime, 'timers'>;
    readonly signal: AbortSignal;
  },
): Promise<void> {
  const failures = joining.isolation;
  if (failures === undefined) return;
  try {
    const entries = joinEntries(config.memberlist.joinMembers);
    let { problem } = await doctor.examine(entries);
    if (problem?.type === 'refused' || problem?.type === 'stale-dns') {
      await sleep(runtime, OTHERS_START_MS, { signal });
      // The first node on a machine is refused by the ports of those that will follow.
      if (joining.isolation === undefined || joining.schedule.state.type === 'alone') return;
      ({ problem } = await doctor.examine(entries));
    }
    // Others may have come in the meantime. The first node of a cluster finds itself only, which is right.
    if (problem === undefined || problem.type === 'itself' || joining.isolation === undefined)
      return;
    log.warn({ cause: problem.cause, fix: problem.fix }, 'this node cannot join its cluster');
  } catch (err) {
    log.debug({ err }, 'could not find out why this node is alone');
  }
}
