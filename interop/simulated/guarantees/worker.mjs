// A member that writes to the store regularly, and runs tasks as an instance of a ring. The environment chooses its options.
// ROLE makes it an observer of the ring (o), a store with only the ring's codec (s), or one without it (n).
import { joinCluster } from '@ml/cluster';
import { joinMemberlist } from '@ml/gossip/node';
import { joinKv } from '@ml/kv/node';
import { joinRing, ringCodec } from '@ml/ring';

const { KIND, STOP, SECRET, JOIN, HOSTNAME, PERSISTENT, ROLE, WRITE_MS = 3000 } = process.env;
const { KEYS, BALANCE, MAX_TASKS, DRAIN_MS, INDEX, FIRST_PORT, CUT_OFF } = process.env;
const TARGETS = Array.from({ length: 24 }, (_, at) => `${at}-target`);
const options = {
  join: JOIN,
  ...(FIRST_PORT && { port: Number(FIRST_PORT) + Number(INDEX), name: `node-${INDEX}` }),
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
  const received = { bytes: 0 };
  const metrics = countingGossip(received);
  const cluster =
    KIND === 'cluster'
      ? await joinCluster({ label: 'work', codecs, metrics, ...options })
      : undefined;
  const kv = cluster?.kv ?? (await joinKv({ codecs, metrics, ...options }));
  // cost-rule.ts and member-rules.ts read these.
  kv.received = received;
  kv.hasNoRing = ROLE === 's' || ROLE === 'n';
  if (FIRST_PORT || CUT_OFF) readFirst(kv).catch((_notJoined) => {});
  const mode = ROLE === 'o' ? 'observer' : 'member';
  const weight = BALANCE === 'weighted' && { config: { numTokens: 64 * (1 + (INDEX % 3)) } };
  const ring = kv.hasNoRing ? undefined : await joinRing({ kv, name: 'workers', mode, ...weight });
  // The rules ask for the owner of a { position }, which 0.11.0 takes as a bare number.
  if (ring && !ring.isMine) {
    const owner = ring.owner.bind(ring);
    ring.owner = (key) => owner(key.position ?? key);
  }
  const values = KEYS === 'values' ? kv.values({ prefix: 'targets/' }) : undefined;
  if (values) await Promise.all(TARGETS.map((key) => values.setDefault(key, 0)));
  if (ring?.runPerKey && mode === 'member') runTasks(ring, values);
  const writes = setInterval(async () => {
    await kv.counter(`writes/${HOSTNAME}/${process.pid}`).add(1);
    if (values && !values.waitingFor) await changeTarget(values);
  }, Number(WRITE_MS));
  return async () => {
    clearInterval(writes);
    await ring?.close();
    if (STOP === 'leave') await (cluster ?? kv).leave();
    await (cluster ?? kv).close();
  };
}

/** A registerer that keeps only the bytes of the store's broadcasts and sync packets. */
function countingGossip(received) {
  const ignored = {
    inc() {},
    set() {},
    observe() {},
    remove() {},
    reset() {},
    labels: () => ignored,
  };
  const counted = { ...ignored, inc: (bytes) => (received.bytes += bytes), labels: () => counted };
  return {
    counter: ({ name }) => (name.endsWith('received_broadcasts_bytes_total') ? counted : ignored),
    gauge: () => ignored,
    histogram: () => ignored,
  };
}

/** sole-seed.ts and cut-off.ts judge the result. */
async function readFirst(kv) {
  kv.wasEmpty = (await kv.values().get('started')) === undefined;
  await kv.values().set('started', true);
}

/** option-rules.ts compares `running` with `stored`. */
function runTasks(ring, values) {
  ring.running = new Map();
  const task = async (key, { signal, value }) => {
    ring.running.set(key, value);
    await new Promise((resolve) => signal.addEventListener('abort', resolve));
    ring.running.delete(key);
    if (DRAIN_MS > 0) await new Promise((resolve) => setTimeout(resolve, Math.random() * DRAIN_MS));
  };
  ring.runPerKey(values ?? TARGETS, task, {
    ...(BALANCE && { balance: true }),
    ...(MAX_TASKS && { maxTasks: Number(MAX_TASKS) }),
  });
  if (values) copyValues(ring, values).catch((_closedWhileJoining) => {});
}

async function copyValues(ring, values) {
  ring.stored = new Map();
  for await (const { type, key, value } of values.watch()) {
    if (type === 'put') ring.stored.set(key, value);
    else ring.stored.delete(key);
  }
}

function changeTarget(values) {
  const key = TARGETS[Math.floor(Math.random() * TARGETS.length)];
  return Math.random() < 0.25 ? values.delete(key) : values.set(key, Date.now());
}
