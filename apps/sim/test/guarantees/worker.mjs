// A member that writes to the store regularly, and runs tasks as an instance of a ring. The environment chooses its options.
// ROLE makes it an observer of the ring (o), a store with only the ring's codec (s), or one without it (n).
import { joinCluster } from '@ml/cluster';
import { joinMemberlist } from '@ml/gossip/node';
import { joinKv } from '@ml/kv/node';
import { joinRing, ringCodec } from '@ml/ring';

const { KIND, STOP, SECRET, JOIN, HOSTNAME, PERSISTENT, ROLE, WRITE_MS = 3000 } = process.env;
const options = {
  join: JOIN,
  ...(SECRET && { secret: SECRET }),
  ...(PERSISTENT === 'false' && { persistentConnections: false }),
};

const stop = await (KIND === 'memberlist' ? startMemberlist() : startRing());
process.once('SIGTERM', () => stop().then(() => process.exit()));

async function startMemberlist() {
  const memberlist = await joinMemberlist(options);
  return () =>
    memberlist
      .leave()
      .catch(() => {})
      .then(() => memberlist.close());
}

async function startRing() {
  const codecs = ROLE === 'n' ? [] : [ringCodec];
  const cluster =
    KIND === 'cluster' ? await joinCluster({ label: 'work', codecs, ...options }) : undefined;
  const kv = cluster?.kv ?? (await joinKv({ codecs, ...options }));
  // member-rules.ts reads it.
  kv.hasNoRing = ROLE === 's' || ROLE === 'n';
  const mode = ROLE === 'o' ? 'observer' : 'member';
  const ring = kv.hasNoRing ? undefined : await joinRing({ kv, name: 'workers', mode });
  if (ring?.runPerKey && mode === 'member') runTasks(ring);
  const writes = setInterval(
    () => kv.counter(`writes/${HOSTNAME}/${process.pid}`).add(1),
    Number(WRITE_MS),
  );
  return async () => {
    clearInterval(writes);
    await ring?.close();
    if (STOP === 'leave') await (cluster ?? kv).leave();
    await (cluster ?? kv).close();
  };
}

/** task-rules.ts reads `taskCounts`. */
function runTasks(ring) {
  const counts = new Map(Array.from({ length: 24 }, (_, at) => [`${at}-target`, 0]));
  ring.taskCounts = counts;
  ring.runPerKey(counts.keys(), async (key, { signal }) => {
    counts.set(key, counts.get(key) + 1);
    await new Promise((resolve) => signal.addEventListener('abort', resolve));
    counts.set(key, counts.get(key) - 1);
  });
}
