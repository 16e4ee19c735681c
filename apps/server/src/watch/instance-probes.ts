import type { Clock } from '@ml/runtime';
import { withoutSuffix } from '../member/member-name.ts';
import { isProducts } from '../member/shared-settings.ts';
import type { HttpEndpoint } from '../products/product.ts';
import { type PortOf, ringAddress } from './http-ports.ts';
import type { Member } from './member-snapshots.ts';
import { type AskReady, isFromProduct, judged, type Probe, readyUrl } from './ready-probe.ts';
import type { RingWatch } from './ring-watch.ts';

const MAX_ADDRESSES = 2000;

/**
 * Asks `/ready` at the ring addresses of instances that share a machine and lack the names of their members. Gossip cannot
 * tell which of them has stopped.
 */
export class InstanceProbes {
  http: HttpEndpoint;
  readonly #clock: Clock;
  readonly #askReady: AskReady;
  /** By the address in the ring. */
  #probes: ReadonlyMap<string, Probe> = new Map();
  #isAsking: boolean = false;
  #changes = 0;

  constructor(http: HttpEndpoint, clock: Clock, askReady: AskReady) {
    this.http = http;
    this.#clock = clock;
    this.#askReady = askReady;
  }

  /** How often an answer has changed. */
  get changes(): number {
    return this.#changes;
  }

  /** Whether any instance answers, so that no firewall rejects this node. */
  get reachesSome(): boolean {
    return [...this.#probes.values()].some(({ answer }) => typeof answer === 'number');
  }

  /** Undefined for an address that is not asked. */
  at(addr: string): Probe | undefined {
    return this.#probes.get(addr);
  }

  /** Never rejects. @param members all that are known, the dead included. */
  async probe(
    rings: readonly RingWatch[],
    members: readonly Member[],
    ports: () => PortOf,
  ): Promise<void> {
    if (this.#isAsking) return;
    const ofProduct = members.filter(isProducts);
    const names = new Set(ofProduct.flatMap(({ name }) => [name, withoutSuffix(name)]));
    const byHost = Map.groupBy(ofProduct, ({ address }) => address.host);
    const unnamed = rings
      .filter(({ rules }) => rules.hasHttpAddress)
      .flatMap(({ stored }) => stored.instances.filter(({ id }) => !names.has(id)));
    const urls = new Map<string, string>();
    let portOf: PortOf | undefined;
    for (const { id, addr } of unnamed) {
      const { host = '', port } = ringAddress(addr) ?? {};
      const there = byHost.get(host) ?? [];
      const runs = there.some(({ state }) => state === 'alive' || state === 'suspect');
      if (!runs || (there.length < 2 && !this.#probes.has(addr))) continue;
      portOf ??= ports();
      if (portOf(id, host) === port && urls.size < MAX_ADDRESSES)
        urls.set(addr, readyUrl(this.http, host, port));
    }
    this.#isAsking = true;
    this.#probes = new Map(await Promise.all([...urls].map(([addr, url]) => this.#ask(addr, url))));
    this.#isAsking = false;
  }

  async #ask(addr: string, url: string): Promise<readonly [string, Probe]> {
    const before = this.#probes.get(addr);
    const { answer, body } = judged(await this.#askReady(url), before?.wasReached === true);
    if (before?.answer === answer) return [addr, { ...before, body }];
    this.#changes++;
    const wasReached = before?.wasReached === true || isFromProduct(answer);
    return [addr, { answer, body, sinceUnixMs: this.#clock.unixMs(), wasReached }];
  }
}
