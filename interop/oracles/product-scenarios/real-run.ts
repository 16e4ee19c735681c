import { setTimeout as sleep } from 'node:timers/promises';
import type { RunResult, Scenario } from '@ml/sim';
import { CoreDns, ZONE } from '../../harness/coredns.ts';
import { HarnessError } from '../../harness/errors.ts';
import { type FaultSite, FaultSites } from '../../harness/faultnet.ts';
import { GoPeers } from '../../harness/go-peer.ts';
import { type RealView, sampleOf, viewOf } from './real-samples.ts';
import { NODES, type Situation } from './situations.ts';

type Entry = Scenario['text']['timeline'][number];

/** Pyroscope's store-gateways forget after ten timeouts. */
const AUTO_FORGET = '60s';

interface Node {
  site: FaultSite;
  /** Undefined while it starts, stops or is down. */
  running: GoPeers | undefined;
}

/** Carries out a scenario's timeline on dskit processes, each in a network namespace, and samples them each second. */
export class RealRun implements AsyncDisposable {
  readonly #cleanup: AsyncDisposableStack;
  readonly #sites: FaultSites;
  readonly #dns: CoreDns;
  readonly #situation: Situation;
  readonly #nodes: ReadonlyMap<string, Node>;
  /** One side of the partition that is in force. */
  #side: readonly string[] = [];

  private constructor(
    situation: Situation,
    sites: FaultSites,
    dns: CoreDns,
    cleanup: AsyncDisposableStack,
  ) {
    this.#situation = situation;
    this.#sites = sites;
    this.#dns = dns;
    this.#cleanup = cleanup;
    const own = sites.sites.slice(1, 1 + NODES);
    this.#nodes = new Map(own.map((site, at) => [`node-${at}`, { site, running: undefined }]));
  }

  /** The first site has the DNS server, and the last is for a restart at a new address. */
  static async prepare(situation: Situation): Promise<RealRun> {
    const cleanup = new AsyncDisposableStack();
    const resolvConf = { nameservers: ['10.77.0.1'] };
    const sites = cleanup.use(await FaultSites.create(NODES + 2, 1, { resolvConf }));
    const members = sites.sites.slice(1).map(({ address }) => `A ${address}`);
    const { namespace } = sites.site(0);
    const dns = cleanup.use(await CoreDns.start({ namespace, records: { members } }));
    return new RealRun(situation, sites, dns, cleanup);
  }

  async samples({ text: { timeline, duration } }: Scenario): Promise<RunResult['samples']> {
    // A reload of CoreDNS takes a moment, and the nodes must not see it working.
    if (timeline.some(({ at, break_dns }) => at === 0 && break_dns))
      await this.#dns.setAnswer('members', 'servfail');
    const startedMs = performance.now();
    const until = (ms: number): Promise<void> =>
      sleep(Math.max(0, startedMs + ms - performance.now()));
    const samples: RunResult['samples'][number][] = [];
    const watch = async (): Promise<void> => {
      for (let atMs = 0; atMs < duration;) {
        await until(atMs + 1000);
        atMs = Math.round((performance.now() - startedMs) / 1000) * 1000;
        samples.push(sampleOf(atMs, await this.#views()));
      }
    };
    await Promise.all([
      watch(),
      ...[...this.#nodes.keys()].map((name, at) => until(at * 250).then(() => this.#start(name))),
      ...timeline.map(async (entry) => {
        await until(entry.at);
        await this.#carryOut(entry, () => until(entry.at + (entry.for ?? 0)));
      }),
    ]);
    return samples;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#cleanup[Symbol.asyncDispose]();
  }

  async #carryOut(entry: Entry, untilEnd: () => Promise<void>): Promise<void> {
    const { partition, restart, stop, kill = restart?.nodes } = entry;
    for (const name of kill ?? []) await this.#take(name)?.process.kill();
    for (const name of stop ?? []) await this.#take(name)?.process.stop();
    if (partition !== undefined) await this.#partition(partition[0] ?? []);
    await untilEnd();
    if (partition !== undefined) await this.#sites.net.heal();
    this.#side = [];
    if (entry.break_dns !== undefined) await this.#dns.setAnswer('members', 'zone');
    for (const name of restart?.nodes ?? []) {
      if (restart?.address === 'new') this.#node(name).site = this.#sites.site(NODES + 1);
      await this.#start(name);
    }
  }

  async #partition(side: readonly string[]): Promise<void> {
    const addresses = (isInside: boolean): readonly string[] =>
      [...this.#nodes].flatMap(([name, { site }]) =>
        side.includes(name) === isInside ? site.address : [],
      );
    this.#side = side;
    for (const isInside of [true, false])
      await this.#sites.net.block({ from: addresses(isInside), to: addresses(!isInside) });
  }

  async #start(name: string): Promise<void> {
    const node = this.#node(name);
    const { namespace, address } = node.site;
    const peers = await GoPeers.start({
      name,
      namespace,
      bindAddress: address,
      join: [`dns+members.${ZONE}.:7946`],
      flags: {
        'memberlist.bind-port': 7946,
        'memberlist.randomize-node-name': true,
        'ring.instance-addr': address,
        'ring.auto-forget-period': AUTO_FORGET,
        ...this.#situation.flags,
      },
    });
    node.running = this.#cleanup.use(peers);
  }

  #take(name: string): GoPeers | undefined {
    const node = this.#node(name);
    const { running } = node;
    node.running = undefined;
    return running;
  }

  #node(name: string): Node {
    const node = this.#nodes.get(name);
    if (node === undefined)
      throw new HarnessError(`a real run selects nodes by name, not as "${name}"`);
    return node;
  }

  async #views(): Promise<readonly RealView[]> {
    const views = [...this.#nodes].map(async ([name, node]) => {
      const answers = (id: string, addr: string): boolean => {
        const { running, site } = this.#node(id);
        const isReachable = this.#side.includes(id) === this.#side.includes(name);
        return running !== undefined && isReachable && addr.startsWith(`${site.address}:`);
      };
      const { running } = node;
      try {
        return running === undefined ? [] : await viewOf(running.first, answers);
      } catch (error) {
        // The timeline has ended it meanwhile.
        if (node.running !== running) return [];
        throw error;
      }
    });
    return (await Promise.all(views)).flat();
  }
}
