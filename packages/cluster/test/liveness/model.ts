import { HealthCore } from '../../src/liveness/core/core.ts';

const LATENCY_MS = 1;
/** The turns of a handshake alternate between the dialler, which has the first and the last, and the listener. */
const HANDSHAKE_TURNS = 5;
/** Gossip suspects a member that has not answered for this long. */
const SUSPECT_MS = 700;

/** One direction between two processes. As in the real send queue, unread messages survive a closed connection. */
class Channel {
  queue = [];
  turns = 0;
  number = 0;
  /** The number of the connection that each end believes to be open. It notices a close when it polls. */
  atSender = 0;
  atReceiver = undefined;

  get isOpen() {
    return this.turns === HANDSHAKE_TURNS;
  }
}

/**
 * Real state machines in a model of their surroundings: event loops, connections, kernels, gossip, and two features. Each
 * member owns one key, which moves when all members of a view lack its owner. A logout reaches the members of its writer's view.
 */
export class Model {
  now = 0;
  processes = [];
  /** How many logouts have completed at each process. */
  logouts = [0, 0, 0, 0];
  problem = undefined;
  /** Each removal of a living process. */
  evictions = [];

  constructor(size, options) {
    this.options = options;
    for (let count = 0; count < size; count += 1) this.add();
    this.run(1000);
  }

  get living() {
    return this.processes.filter(({ mode }) => mode !== 'crashed');
  }

  /** Starts a process, which learns the members from one that runs. */
  add() {
    const seed = this.living.find(({ mode }) => mode !== 'blocked');
    const added = new Process(this, this.processes.length);
    this.processes.push(added);
    if (seed !== undefined) added.learnFrom(seed);
    added.catchUp();
  }

  close(one, other) {
    one.to(other).turns = 0;
    other.to(one).turns = 0;
    one.notify();
    other.notify();
  }

  run(ms, isDone = () => false) {
    const end = this.now + ms;
    while (this.problem === undefined && !isDone()) {
      const next = this.processes.reduce((one, other) => (other.dueAt < one.dueAt ? other : one));
      this.now = Math.max(this.now, Math.min(end, next.dueAt));
      if (this.now >= end) return;
      next.turn(this.now);
    }
  }

  fail(problem) {
    this.problem ??= problem;
  }
}

class Process {
  /** `running`, `slow`, `blocked` or `crashed`. */
  mode = 'running';
  members = new Set();
  /** Up to which logout of each process this one has them all. */
  logouts = [0, 0, 0, 0];
  /** When the latest call that it has served had started. */
  servedAt = -1;
  /** Since when it has served the key of each other process. */
  takenOver = new Map();
  #model;
  #channels = [];
  #linked = new Set();
  #removed = new Set();
  /** The pulls of a catch-up that have no answer yet. */
  #pulls = new Map();
  #calls = [];
  #wakes = [];
  #polledAt = undefined;
  #probes = new Set();
  #hasJoined = false;
  #isReady: boolean = false;
  #tickAt;
  #ranAt;
  #inputAt = Infinity;

  constructor(model, index) {
    const environment = {
      link: (id) => ({
        connection: this.to(model.processes[id]).atSender,
        hasIncoming: model.processes[id].to(this).atReceiver !== undefined,
        isBroken: false,
      }),
      hasJoined: () => this.#hasJoined,
      dependsOn: () => this.#pulls.size > 0,
    };
    this.#model = model;
    this.id = String(index);
    this.#ranAt = model.now;
    this.#tickAt = model.now + 70 * index;
    this.core = new HealthCore(model.now, environment, model.options.busyTimeoutMs);
    model.options.plant?.(this.core);
  }

  get dueAt() {
    if (this.mode === 'slow') return this.#ranAt + this.#model.options.turnMs;
    if (this.mode !== 'running') return Infinity;
    return Math.min(this.#tickAt, this.#inputAt, ...this.#wakes);
  }

  to(other) {
    this.#channels[other.id] ??= new Channel();
    return this.#channels[other.id];
  }

  notify() {
    this.#inputAt = Math.min(this.#inputAt, this.#model.now + LATENCY_MS);
  }

  /** As a push/pull, which does not tell of suspects. */
  learnFrom(seed) {
    const alive = [...seed.members].filter(({ id }) => seed.core.peer(id).state === 'responsive');
    for (const other of [seed, ...alive])
      if (other !== this && !this.#removed.has(other)) this.#join(other);
  }

  catchUp() {
    this.takenOver.clear();
    for (const other of this.members) {
      const pull = { type: 'pull' };
      this.#pulls.set(other, pull);
      this.#send(other, pull);
    }
  }

  /** As in Node: timers, then input. A call can come before either. */
  turn(now) {
    const isTick = now >= this.#tickAt;
    this.#ranAt = now;
    this.#inputAt = Infinity;
    if (isTick && this.#isReady) this.#call(now);
    if (isTick) this.#tickAt = now + this.core.tick(now);
    if (this.#polledAt !== undefined) this.core.onPolled(now, this.#polledAt);
    this.#polledAt = this.#wakes.some((at) => at <= now) ? now : undefined;
    this.#wakes = this.#wakes.filter((at) => at > now);
    if (this.#polledAt !== undefined) this.notify();
    if (isTick) this.#gossip(now);
    this.#act(now);
    for (const other of this.#model.processes) if (other !== this) this.#poll(other, now);
    this.#hasJoined ||= this.#pulls.size === 0;
    if (!this.#isReady && this.core.holder.hasMetAll) this.#becomeReady();
    this.#act(now);
  }

  #becomeReady() {
    this.#isReady = true;
    const isUnknown = (each) => each !== this && !this.#linked.has(each) && each.#isReady;
    for (const { members } of this.members)
      if ([...members].some((each) => isUnknown(each) && each.mode === 'blocked'))
        this.#model.fail('a newcomer is ready although its peers count a member that it lacks');
  }

  #call(now) {
    this.core.holder.checkOwnLag(now);
    this.core.holder.onCall(now);
    this.#calls.push({ startedAt: now, logouts: [...this.#model.logouts] });
    this.#act(now);
  }

  #serve(now) {
    const model = this.#model;
    const { safeUntil, leasedUntil } = this.core.holder;
    const isAllowed = (call) => call?.startedAt < Math.min(safeUntil, leasedUntil);
    while (this.#pulls.size === 0 && isAllowed(this.#calls[0])) {
      const { startedAt, logouts } = this.#calls.shift();
      this.servedAt = startedAt;
      // A crash can take the only copy of a logout along.
      const isMissed = (count, at) =>
        this.logouts[at] < count && model.processes[at].mode !== 'crashed';
      if (logouts.some(isMissed)) model.fail('a revoked session is served');
      const isTaken = [...this.members].some(({ takenOver }) => takenOver.get(this) < startedAt);
      const isKept = [...this.takenOver].some(([owner, since]) => owner.servedAt > since);
      if (isTaken || isKept) model.fail('two members serve one key');
      if (now < safeUntil) this.#write(now);
    }
  }

  #write(now) {
    const view = [this, ...this.members];
    const answers = (each) => each.mode !== 'blocked' && this.to(each).isOpen;
    if (![...this.members].every(answers)) return;
    const { logouts, living } = this.#model;
    for (const each of view)
      if (each.logouts[this.id] === logouts[this.id]) each.logouts[this.id] += 1;
    logouts[this.id] += 1;
    for (const absent of living) {
      const isAgreed = view.every((each) => each !== absent && !each.members.has(absent));
      if (isAgreed && !this.takenOver.has(absent)) this.takenOver.set(absent, now);
    }
  }

  #gossip(now) {
    for (const other of this.members) {
      const peer = this.core.peer(other.id);
      const isConnected = other.to(this).isOpen;
      if (isConnected && other.mode === 'running') peer.onHeard(now);
      if (isConnected && other.mode !== 'blocked') this.learnFrom(other);
      if (now - peer.heardAt < SUSPECT_MS) continue;
      const verdict = peer.verdict(now);
      if (verdict === undefined) this.#remove(other, now);
      else if (verdict !== 'slow') peer.onLate(now);
    }
  }

  #poll(other, now) {
    if (this.#probes.delete(other))
      this.core.onProbed(now, other.id, other.mode === 'crashed' ? 'refused' : 'accepted');
    if (this.#linked.has(other)) this.#dial(other, now);
    const channel = other.to(this);
    const open = channel.isOpen ? channel.number : undefined;
    if ((channel.atReceiver ?? open) !== open) this.core.onClosed(now, other.id);
    channel.atReceiver = open;
    if (channel.turns % 2 === 1 && !channel.isOpen) {
      channel.turns += 1;
      other.notify();
    }
    if (!channel.isOpen) return;
    if (!this.#linked.has(other)) this.#join(other);
    for (const message of channel.queue.splice(0)) this.#receive(other, message, now);
  }

  #dial(other, now) {
    const channel = this.to(other);
    if (channel.isOpen) return;
    if (channel.number > 0) channel.atSender = undefined;
    if (other.mode === 'crashed') this.#remove(other, now);
    if (other.mode === 'crashed' || channel.turns % 2 === 1) return;
    channel.turns += 1;
    other.notify();
    if (!channel.isOpen) return;
    channel.number += 1;
    channel.atSender = channel.number;
    this.core.peer(other.id).onHeard(now);
  }

  #receive(from, message, now) {
    const { type, request, open, answer, pull, logouts } = message;
    this.core.peer(from.id).onHeard(now);
    if (type === 'ask')
      this.#send(from, {
        type: 'answer',
        open,
        answer: this.core.onRequest(now, from.id, request),
      });
    else if (type === 'answer') this.core.holder.onAnswer(from.id, open, answer);
    // The writes that follow the answer reach its receiver too.
    else if (type === 'pull') this.#send(from, { pull: message, logouts: this.logouts });
    else if (this.#pulls.get(from) === pull) {
      this.#pulls.delete(from);
      for (const [at, count] of logouts.entries())
        this.logouts[at] = Math.max(this.logouts[at], count);
    }
    this.#act(now);
  }

  #send(to, message) {
    this.to(to).queue.push(message);
    to.notify();
  }

  #join(other) {
    if (this.members.has(other)) return;
    this.members.add(other);
    this.#linked.add(other);
    this.takenOver.delete(other);
    this.core.onJoin(this.#model.now, other.id);
    if (!this.#isReady) this.catchUp();
    this.notify();
  }

  #remove(other, now) {
    if (!this.members.delete(other)) return;
    this.#removed.add(other);
    this.#pulls.delete(other);
    // As a read lease, whose first view has to be confirmed by all its peers.
    if (!this.#isReady) this.catchUp();
    this.core.onLeave(now, other.id);
    this.to(other).queue = this.to(other).queue.filter(({ type }) => type !== 'ask');
    this.#model.close(this, other);
    if (other.mode !== 'crashed') this.#model.evictions.push({ by: this, of: other, at: now });
  }

  #act(now) {
    const { actions } = this.core;
    while (actions.length > 0) this.#apply(actions.shift(), now);
    this.#serve(now);
  }

  #apply(action, now) {
    const { type, id, at, absence } = action;
    const other = this.#model.processes[id];
    if (type === 'ask') this.#send(other, action);
    else if (type === 'wake') this.#wakes.push(at);
    else if (type === 'probe') this.#probes.add(other);
    else if (type === 'closeProbes') this.#probes.delete(other);
    else if (type === 'evict') this.#remove(other, now);
    else if (type === 'rejoin') this.#join(other);
    else if (absence === 'excluded') this.catchUp();
    else if (type === 'rediscover') {
      for (const seed of this.#model.living) if (seed !== this) this.learnFrom(seed);
      this.core.holder.onRediscovered();
    }
  }
}
