import { seededRandom } from '@ml/runtime';
import type { HeartbeatFigures, HeartbeatWindow } from '../../sweep/heartbeat-watch.ts';
import type { Conditions } from '../conditions.ts';
import type { SettingValues } from '../knobs.ts';
import { EventQueue } from './event-queue.ts';
import { Heartbeats } from './heartbeats.ts';
import { ModelNetwork, type Uniform } from './network.ts';
import { SendQueues, slotOf } from './send-queues.ts';

/** dskit's probe interval. Pings and acks carry broadcasts too. */
const PROBE_INTERVAL_MS = 5000;
const PROBE_BYTES = 80;
/** The size of a packet over TCP. K-34 */
const MAX_PACKET_BYTES = 10 * 2 ** 20;
/** What a push/pull holds about each member. */
const MEMBER_BYTES = 60;

/** ml-server keeps its connections, and so repeats a message only after this many intervals. G-45 */
const LOSSLESS_INTERVALS = 2;

/** An event is `subject << KIND_BITS | kind`. The subject is a member, an instance or a packet. */
const KIND_BITS = 3;
const [HEARTBEAT, ROUND, PROBE, PUSH_PULL, ARRIVAL] = [0, 1, 2, 3, 4];

/** One run of the model. Times are in virtual milliseconds. */
export interface ModelRun {
  readonly conditions: Conditions;
  readonly settings: SettingValues;
  readonly seed: number;
  readonly window: HeartbeatWindow;
  readonly durationMs: number;
}

export interface ModelFigures extends Omit<HeartbeatFigures, 'missing'> {
  /** Packets and messages that were dropped or cut short because a queue or a packet was full. */
  readonly overflows: number;
}

/** A range of the sender's queue on its way. */
interface Packet {
  readonly from: number;
  readonly to: number;
  readonly start: number;
  readonly end: number;
  readonly isPing: boolean;
}

/**
 * Gossips heartbeats through a healthy cluster, as a discrete-event model on flat arrays. It has memberlist's rounds,
 * retransmit limit, probes and push/pulls, but encodes nothing, and leaves out failure detection and CPU time.
 */
export function runModel(run: ModelRun): ModelFigures {
  return new GossipModel(run).run();
}

/** The time between a member's push/pulls, which grows above 32 members. G-9 */
export function scaledPushPullMs({ pushPullMs }: SettingValues, nodes: number): number {
  const doublings = Math.max(0, Math.ceil(Math.log2(nodes / 32)));
  return pushPullMs * (doublings + 1);
}

class GossipModel {
  readonly #run: ModelRun;
  readonly #members: number;
  readonly #intervalMs: number;
  readonly #pushPullMs: number;
  readonly #uniform: Uniform;
  readonly #events = new EventQueue();
  readonly #heartbeats: Heartbeats;
  readonly #queues: SendQueues;
  readonly #network: ModelNetwork;
  readonly #targets: Int32Array;
  readonly #packets: Packet[] = [];
  readonly #freePackets: number[] = [];
  /** By member, as in the gossip core's `Gossiper`. G-45 */
  readonly #roundAt: Float64Array;
  readonly #tickAt: Float64Array;
  readonly #newsAt: Float64Array;
  readonly #repetitionAt: Float64Array;
  readonly #hasNews: Uint8Array;
  readonly #traffic = { bytes: 0, packets: 0, dials: 0 };
  #cutPackets = 0;

  constructor(run: ModelRun) {
    const { conditions, settings, seed, window } = run;
    const { nodes } = conditions;
    const { intervalMs, fanout, retransmitFactor } = settings;
    const random = seededRandom(seed);
    this.#run = run;
    this.#members = nodes;
    this.#intervalMs = intervalMs;
    this.#pushPullMs = scaledPushPullMs(settings, nodes);
    this.#uniform = () => random.float();
    this.#heartbeats = new Heartbeats(conditions, window, this.#uniform);
    // G-16
    const limit = retransmitFactor * Math.ceil(Math.log10(nodes + 1));
    this.#queues = new SendQueues(nodes, limit, this.#heartbeats.bytes);
    this.#network = new ModelNetwork(conditions, this.#uniform);
    this.#targets = new Int32Array(Math.min(fanout, nodes - 1));
    this.#roundAt = new Float64Array(nodes).fill(Number.POSITIVE_INFINITY);
    this.#tickAt = new Float64Array(nodes).map(() => this.#uniform() * intervalMs);
    this.#newsAt = new Float64Array(nodes);
    this.#repetitionAt = this.#tickAt.slice();
    this.#hasNews = new Uint8Array(nodes);
  }

  run(): ModelFigures {
    const { durationMs, window } = this.#run;
    const heartbeats = this.#heartbeats;
    for (let instance = 0; instance < heartbeats.count; instance++) {
      this.#at(heartbeats.writtenAt(instance, 1), HEARTBEAT, instance);
    }
    for (let member = 0; member < this.#members; member++) {
      this.#at(this.#uniform() * PROBE_INTERVAL_MS, PROBE, member);
      if (this.#pushPullMs > 0) this.#at(this.#uniform() * this.#pushPullMs, PUSH_PULL, member);
    }
    this.#runUntil(window.fromMs);
    const before = { ...this.#traffic };
    this.#runUntil(window.untilMs);
    const memberSeconds = (this.#members * (window.untilMs - window.fromMs)) / 1000;
    const rate = (what: keyof typeof before): number =>
      (this.#traffic[what] - before[what]) / memberSeconds;
    const [bytesS, packetsS, dialsS] = [rate('bytes'), rate('packets'), rate('dials')];
    this.#runUntil(durationMs);
    return {
      heartbeats: heartbeats.finish(durationMs),
      propagation: heartbeats.propagation.summary(),
      late: heartbeats.late,
      oldestMs: heartbeats.oldestMs,
      rates: {
        sentBytesS: bytesS,
        receivedBytesS: bytesS,
        sentPacketsS: packetsS,
        receivedPacketsS: packetsS,
        dialsS,
      },
      overflows: this.#cutPackets + this.#queues.dropped + this.#network.dropped,
    };
  }

  #at(time: number, kind: number, subject: number): void {
    this.#events.push(time, (subject << KIND_BITS) | kind);
  }

  #runUntil(endMs: number): void {
    for (let now = this.#events.nextTime; now < endMs; now = this.#events.nextTime) {
      const event = this.#events.pop();
      const kind = event & ((1 << KIND_BITS) - 1);
      const subject = event >> KIND_BITS;
      if (kind === ARRIVAL) this.#receive(subject, now);
      else if (kind === ROUND) this.#round(subject, now);
      else if (kind === HEARTBEAT) this.#beat(subject, now);
      else if (kind === PROBE) this.#probe(subject, now);
      else this.#pushPull(subject, now);
    }
  }

  #beat(instance: number, now: number): void {
    const heartbeats = this.#heartbeats;
    const member = heartbeats.memberOf(instance);
    const heartbeat = (heartbeats.known[member * heartbeats.count + instance] ?? 0) + 1;
    this.#learn(member, instance, heartbeat, now);
    this.#arm(member, now, true);
    this.#at(heartbeats.writtenAt(instance, heartbeat + 1), HEARTBEAT, instance);
  }

  #learn(member: number, instance: number, heartbeat: number, now: number): void {
    this.#heartbeats.learn(member, instance, heartbeat, now);
    this.#queues.push(member, instance, heartbeat);
  }

  /** Schedules the next round. dskit's come at fixed ticks; ml-server sends news at once, but once an interval at most. */
  #arm(member: number, now: number, hasNews: boolean): void {
    let at = this.#tickAt[member] ?? 0;
    if (this.#run.conditions.grafana) {
      if (at <= now) at += (Math.floor((now - at) / this.#intervalMs) + 1) * this.#intervalMs;
    } else {
      if (hasNews) this.#hasNews[member] = 1;
      at = Math.max(now, (hasNews ? this.#newsAt[member] : this.#repetitionAt[member]) ?? 0);
    }
    if (at >= (this.#roundAt[member] ?? 0)) return;
    this.#roundAt[member] = at;
    this.#at(at, ROUND, member);
  }

  #round(member: number, now: number): void {
    // An earlier round has replaced this one.
    if (this.#roundAt[member] !== now) return;
    this.#roundAt[member] = Number.POSITIVE_INFINITY;
    const hasNews = this.#hasNews[member] === 1;
    this.#hasNews[member] = 0;
    if (this.#queues.isEmpty(member)) return;
    const targets = this.#targets;
    for (let i = 0; i < targets.length && !this.#queues.isEmpty(member); i++) {
      // ml-server sends news to its neighbour in a shared order first. G-59
      let to = hasNews && i === 0 ? (member + 1) % this.#members : this.#other(member);
      while (i > 0 && targets.lastIndexOf(to, i - 1) >= 0) to = this.#other(member);
      targets[i] = to;
      this.#send(member, to, now, false);
    }
    const tickAt = now + this.#intervalMs;
    this.#tickAt[member] = tickAt;
    if (hasNews) this.#newsAt[member] = tickAt;
    const dueAt = Math.min(Math.max(now, this.#repetitionAt[member] ?? 0), tickAt);
    const intervals = this.#run.conditions.grafana ? 1 : LOSSLESS_INTERVALS;
    this.#repetitionAt[member] = dueAt + intervals * this.#intervalMs;
    if (!this.#queues.isEmpty(member)) this.#arm(member, now, false);
  }

  #probe(member: number, now: number): void {
    this.#send(member, this.#other(member), now, true);
    this.#traffic.bytes += 2 * PROBE_BYTES;
    this.#at(now + PROBE_INTERVAL_MS, PROBE, member);
  }

  #send(from: number, to: number, now: number, isPing: boolean): void {
    const queues = this.#queues;
    const end = queues.tail[from] ?? 0;
    // While news waits for a round, the pings and acks of ml-server carry no heartbeats. G-59
    const isBare = this.#hasNews[from] === 1;
    let start = isBare ? end : (queues.head[from] ?? 0);
    // A newer heartbeat replaces a queued one of its instance, so a packet holds each instance once at most.
    let bytes = isBare ? 0 : Math.min(queues.bytes[from] ?? 0, this.#heartbeats.totalBytes);
    if (bytes > MAX_PACKET_BYTES) {
      // Those sent least often go first.
      start = end - Math.floor(((end - start) * MAX_PACKET_BYTES) / bytes);
      bytes = MAX_PACKET_BYTES;
      this.#cutPackets++;
    }
    if (!isBare) queues.sent(from);
    this.#traffic.bytes += bytes;
    this.#traffic.packets++;
    const arrival = this.#network.arrivalOf(from, to, now);
    if (arrival === Number.POSITIVE_INFINITY) return;
    const id = this.#freePackets.pop() ?? this.#packets.length;
    this.#packets[id] = { from, to, start, end, isPing };
    this.#at(arrival, ARRIVAL, id);
  }

  #receive(id: number, now: number): void {
    const packet = this.#packets[id];
    if (packet === undefined) return;
    this.#freePackets.push(id);
    const { from, to, start, end } = packet;
    // The ack leaves before the ping's broadcasts are merged.
    if (packet.isPing) this.#send(to, from, now, false);
    const { known, count } = this.#heartbeats;
    const { messages } = this.#queues;
    let hasNews = false;
    for (let position = start; position < end; position++) {
      const message = messages[slotOf(from, position)] ?? 0;
      const instance = message & 0xffff;
      if ((known[to * count + instance] ?? 0) >= message >>> 16) continue;
      this.#learn(to, instance, message >>> 16, now);
      hasNews = true;
    }
    if (hasNews) this.#arm(to, now, true);
  }

  #pushPull(member: number, now: number): void {
    const other = this.#other(member);
    this.#copyState(member, other, now);
    this.#copyState(other, member, now);
    this.#traffic.dials++;
    this.#at(now + this.#pushPullMs, PUSH_PULL, member);
  }

  #copyState(from: number, to: number, now: number): void {
    const { known, count, totalBytes } = this.#heartbeats;
    this.#traffic.bytes += totalBytes + this.#members * MEMBER_BYTES;
    for (let instance = 0; instance < count; instance++) {
      const heartbeat = known[from * count + instance] ?? 0;
      if ((known[to * count + instance] ?? 0) >= heartbeat) continue;
      this.#learn(to, instance, heartbeat, now);
      this.#arm(to, now, true);
    }
  }

  #other(member: number): number {
    return (member + 1 + Math.floor(this.#uniform() * (this.#members - 1))) % this.#members;
  }
}
