// One member of a cell, written as a user would. It reports in lines of JSON, and never calls process.exit().
import { joinCluster } from '@ml/cluster';
import { joinMemberlist } from '@ml/gossip/node';
import type { MemberlistKv } from '@ml/kv';
import { joinKv } from '@ml/kv/node';
import { joinRing } from '@ml/ring';
import { errorMessage, type Logger, NotReadyInTimeError } from '@ml/runtime';

interface Started {
  readonly handle: { shutdown(): Promise<void> };
  /** Rejects with the reason while the member is not ready. Returns how many members it sees. */
  check(): Promise<number>;
}

const NOW = { timeoutMs: 1 };
const report = (line: object): void => console.log(JSON.stringify(line));
const warn = (_fields: object, msg: string): void => report({ level: 'warn', msg });
const log: Logger = { debug: () => {}, info: () => {}, warn, error: warn, child: () => log };
const { column, isRestart, ...given } = JSON.parse(process.argv[2] ?? '');
const options = { log, ...given };

/** The second member writes a value, and a member that has restarted reads it at once. */
async function shareValue(kv: MemberlistKv): Promise<void> {
  if (given.name === 'm1') await kv.values().set('m1', true);
  if (isRestart) report({ hasValue: (await kv.values().get('m1')) === true });
}

/** A member that cannot join reports the reason in its status. */
function unlessWaiting(error: unknown): void {
  if (!(error instanceof NotReadyInTimeError)) throw error;
}

async function ringOf(kv: MemberlistKv): Promise<Started['check']> {
  const ring = await joinRing({ kv, name: 'workers' });
  const keys = Array.from({ length: 100 }, (_, at) => `key-${at}`);
  ring.runPerKey(keys, (_key, { signal }) => {
    const timer = setInterval(() => {}, 60_000);
    signal.addEventListener('abort', () => clearInterval(timer));
  });
  return async () => {
    await ring.ready(NOW);
    return new Set(keys.map((key) => ring.owner(key).id)).size;
  };
}

async function start(): Promise<Started> {
  if (column === 'joinMemberlist') {
    const member = await joinMemberlist(options);
    const check = async (): Promise<number> => {
      await member.ready(NOW);
      if (!member.isReachable) throw new RangeError('unreachable');
      // It has no values but its members.
      if (isRestart) report({ hasValue: member.memberCount > 1 });
      return member.memberCount;
    };
    return { handle: member, check };
  }
  if (column === 'joinCluster') {
    const cluster = await joinCluster(options);
    shareValue(cluster.kv).catch(unlessWaiting);
    const checkRing = await ringOf(cluster.kv);
    return { handle: cluster, check: () => cluster.ready(NOW).then(checkRing) };
  }
  const kv = await joinKv(options);
  shareValue(kv).catch(unlessWaiting);
  if (column === 'joinRing') return { handle: kv, check: await ringOf(kv) };
  let written: Promise<void> | undefined;
  const check = async (): Promise<number> => {
    const { joinState: state, waitingFor } = kv;
    if (state.type === 'unknown' && state.cause === 'unreachable')
      throw new RangeError(state.reason);
    if (waitingFor !== undefined) throw new RangeError(waitingFor);
    written ??= kv.values().set(given.name, true);
    await written;
    return (await kv.values().list()).length;
  };
  return { handle: kv, check };
}

report({ isStarting: true });
const { handle, check } = await start();
let hasAnswered = false;

async function poll(): Promise<void> {
  const hadAnswered = hasAnswered;
  try {
    report({ status: { members: await check() } });
    hasAnswered = true;
  } catch (error) {
    // A failing check rejects only at its timeout, possibly after a later check has first found the member ready.
    // Reporting that outdated failure would make the member seem to have become unready.
    if (hadAnswered === hasAnswered)
      report({ status: { members: 0, reason: errorMessage(error) } });
  }
}

const timer = setInterval(poll, 250);
process.once('SIGTERM', async () => {
  clearInterval(timer);
  await handle.shutdown();
  process.channel?.unref();
});
await poll();
