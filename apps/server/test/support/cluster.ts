import type { PartialConfig } from '@ml/config';
import { resolveConfig } from '@ml/config/internal';
import { StaticResolver } from '@ml/dns-discovery/testing';
import type { MemberlistKv } from '@ml/kv';
import { type MemoryMetrics, memoryMetrics } from '@ml/metrics';
import { RingDesc } from '@ml/ring/model';
import { type RecordingLogger, recordingLogger } from '@ml/runtime';
import { type VirtualNode, VirtualRuntime } from '@ml/runtime/virtual';
import type { Transport } from '@ml/transport';
import { SimNetwork } from '@ml/transport/sim';
import type { RingKnowledge } from '../../src/config/ring-knowledge.ts';
import { type ServerConfig, serverSection } from '../../src/config/server-config.ts';
import { ServerMember, type ServerMemberOptions } from '../../src/member/member.ts';
import { monitorVerdicts } from '../../src/verdicts/monitor.ts';
import { ClusterWatch } from '../../src/watch/cluster-watch.ts';
import type { Probes } from '../../src/watch/pod-watch.ts';

/** For how long members that start together wait for a running cluster. */
export const COLD_START_MS = 15_000;

export class SimMember {
  readonly member: ServerMember;
  readonly watch: ClusterWatch;
  readonly config: ServerConfig;
  readonly metrics: MemoryMetrics;
  readonly ip: string;
  readonly runtime: VirtualNode;

  constructor(
    member: ServerMember,
    config: ServerConfig,
    metrics: MemoryMetrics,
    ip: string,
    runtime: VirtualNode,
    knowledge?: RingKnowledge,
    probes?: Probes,
  ) {
    this.member = member;
    this.watch = new ClusterWatch(member, knowledge, probes);
    monitorVerdicts(this.watch, member.metrics);
    this.config = config;
    this.metrics = metrics;
    this.ip = ip;
    this.runtime = runtime;
  }

  get kv(): MemberlistKv {
    return this.member.kv;
  }

  /** The ring that it follows; an empty one before the start. */
  get desc(): RingDesc {
    return this.member.ring?.ring.desc ?? RingDesc.empty;
  }

  async start(signal?: AbortSignal): Promise<void> {
    const address = { host: this.ip, port: this.config.server.httpListenPort };
    await this.member.start({ address, ...(signal && { signal }) });
  }

  /** Its readiness in a few words. */
  async readiness(): Promise<string> {
    const readiness = await this.member.readiness();
    return readiness.type === 'ready' ? 'ready' : `${readiness.stage}: ${readiness.reason}`;
  }
}

/** Members in virtual time that find each other through `dnssrv+members.test`. */
export class SimCluster implements AsyncDisposable {
  readonly log: RecordingLogger = recordingLogger();
  readonly runtime: VirtualRuntime = new VirtualRuntime({ seed: 42, log: this.log });
  readonly network: SimNetwork = new SimNetwork({ runtime: this.runtime, mode: 'tcp' });
  readonly zone: StaticResolver = new StaticResolver({ random: this.runtime.random.fork('dns') });
  readonly members: SimMember[] = [];

  /** A member that is not started. The DNS zone lists it, unless `listed` is false. */
  add(
    name: string,
    options: {
      config?: PartialConfig<ServerConfig>;
      knowledge?: RingKnowledge;
      probes?: Probes;
      listed?: boolean;
      hasDerivedSeeds?: boolean;
      clockSkewMs?: number;
      /** The IP that it tells others; its own unless given. */
      advertised?: string;
      valuesFile?: ServerMemberOptions['valuesFile'];
      gossip?: ServerMemberOptions['gossip'];
    } = {},
  ): SimMember {
    const ip = `10.0.0.${this.members.length + 1}`;
    const { config: given = {}, listed = true, clockSkewMs = 0, advertised } = options;
    const transport = this.network.transport({ host: ip, port: 7946 });
    const config = resolveConfig(serverSection, {
      ...given,
      memberlist: {
        nodeName: name,
        randomizeNodeName: false,
        joinMembers: ['dnssrv+members.test'],
        ...given.memberlist,
      },
      ring: {
        instanceId: name,
        ...(given.ring?.lifecycler === 'classic' && { minReadyDurationMs: 1000 }),
        ...given.ring,
      },
    });
    const metrics = memoryMetrics();
    const runtime = this.runtime.node(name, { clockSkewMs });
    const member = new ServerMember({
      config,
      hostname: 'localhost',
      runtime,
      transport: advertised === undefined ? transport : advertising(advertised, transport),
      resolver: this.zone,
      metrics,
      version: '1.2.3',
      gossip: options.gossip,
      hasDerivedSeeds: options.hasDerivedSeeds,
      valuesFile: options.valuesFile,
    });
    const made = new SimMember(
      member,
      config,
      metrics,
      ip,
      runtime,
      options.knowledge,
      options.probes,
    );
    this.members.push(made);
    if (listed) this.list(...this.members.map((each) => each.ip));
    return made;
  }

  list(...ips: readonly string[]): void {
    for (const ip of ips) this.zone.setAddresses(`${ip}.pods.test`, [ip]);
    this.zone.setSrv(
      'members.test',
      ips.map((ip) => ({ target: `${ip}.pods.test`, port: 7946 })),
    );
  }

  /** Starts all members at once, and lets `ms` pass after their wait for a running cluster. */
  async start(ms = 10_000): Promise<readonly SimMember[]> {
    const starting = Promise.all(this.members.map((member) => member.start()));
    await this.runtime.runFor(COLD_START_MS + ms);
    await starting;
    return this.members;
  }

  /** Waits for `work`, letting virtual time pass meanwhile. */
  async during<T>(work: Promise<T>, ms = 60_000): Promise<T> {
    let over = false;
    const watched = work.finally(() => {
      over = true;
    });
    watched.catch(() => {});
    await this.runtime.runUntil(() => over, { limitMs: ms });
    return await watched;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const closing = this.members.map(async ({ member }) => await member[Symbol.asyncDispose]());
    await this.during(Promise.all(closing));
  }
}

/** A transport that tells others a wrong address. */
function advertising(host: string, inner: Transport): Transport {
  return {
    advertised: { host, port: 7946 },
    advertisedIp: Uint8Array.from(host.split('.'), Number),
    maxPacketBytes: inner.maxPacketBytes,
    listen: (handler) => inner.listen(handler),
    sendPacket: (to, bytes) => inner.sendPacket(to, bytes),
    dial: (to, options) => inner.dial(to, options),
    [Symbol.asyncDispose]: () => inner[Symbol.asyncDispose](),
  };
}
