import type { Resolver } from '@ml/dns-discovery';
import { errorMessage, type Runtime } from '@ml/runtime';
import { timeoutSignal } from '@ml/runtime/internal';
import { parseIp } from '@ml/transport/internal';
import type { ServiceFacts } from '../products/facts.ts';
import type { HttpEndpoint } from '../products/product.ts';
import type { PodSource } from '../products/service-address.ts';
import { ORDINAL } from './departures.ts';
import {
  type AskReady,
  HANGS,
  isFromProduct,
  judged,
  type Reply,
  readyUrl,
} from './ready-probe.ts';

const LOOKUP_LIMIT_MS = 3000;
const MAX_PODS = 200;
/** Kubernetes names the pods of a Deployment by their IPs in DNS. */
const DASHED_IP = /^(\d+(-\d+){3}|[\da-f]{0,4}(-[\da-f]{0,4}){3,7})$/;

/** The I/O that a {@link PodWatch} needs. */
export interface Probes {
  readonly resolver: Resolver;
  readonly askReady: AskReady;
}

interface Listed {
  /** The pod's name if DNS has it, else its IP. */
  readonly id: string;
  readonly ip: string;
}

export interface Pod extends Listed, Reply {
  readonly hasAnswered?: boolean;
  /** Since when this node has seen it ready. Undefined if it is not. */
  readonly readySinceUnixMs: number | undefined;
}

/** The result of the last probe of a Service. */
export interface ServiceState {
  readonly facts: ServiceFacts;
  readonly pods: readonly Pod[];
  /** Why {@link pods} may be outdated or incomplete. */
  readonly problem: string | undefined;
  /** Whether a pod was ever ready. If not, a wrong port or a network policy may hide them. */
  readonly wasReady: boolean;
  /** The highest ordinal seen, plus one. DNS does not list a pod that has no IP. */
  readonly ordinals: number;
}

/** Finds the pods of a component that does not gossip in DNS, and asks their `/ready`. */
export class PodWatch {
  readonly #runtime: Runtime;
  readonly #probes: Probes | undefined;
  #http: HttpEndpoint;
  #state: ServiceState;
  #started = 0;
  #finished = 0;

  constructor(
    facts: ServiceFacts,
    http: HttpEndpoint,
    runtime: Runtime,
    probes: Probes | undefined,
  ) {
    const isNamed = facts.sources.length > 0;
    const unasked = probes ? 'its pods have not been asked yet' : '-product.probe-ready is off';
    const problem = isNamed ? unasked : `${facts.setting} in the configuration names no other host`;
    this.#state = { facts, pods: [], problem, wasReady: false, ordinals: 0 };
    this.#http = http;
    this.#runtime = runtime;
    this.#probes = isNamed ? probes : undefined;
  }

  get state(): ServiceState {
    return this.#state;
  }

  /** Takes over newer facts, if they are about the same pods. Without {@link ServiceState.wasReady}, an outage would turn unknown. */
  adopt(facts: ServiceFacts, http: HttpEndpoint): boolean {
    const podsOf = (one: ServiceFacts): string => JSON.stringify([one.component, one.sources]);
    if (podsOf(facts) !== podsOf(this.#state.facts)) return false;
    this.#state = { ...this.#state, facts };
    this.#http = http;
    return true;
  }

  /** Resolves when {@link state} is from a probe that began no earlier than this call. Never rejects. */
  async probe(): Promise<void> {
    if (this.#probes === undefined) return;
    const { resolver, askReady } = this.#probes;
    const number = ++this.#started;
    const { listed, problem } = await this.#list(resolver);
    const asked = await Promise.all(
      listed.map(async ({ id, ip }) => {
        const url = readyUrl(this.#http, ip);
        const before = this.#state.pods.find((pod) => pod.ip === ip || pod.id === id);
        const first = await askReady(url);
        // Behind a new firewall, the connection that was kept hangs. Only a new one tells that from a pod that hangs.
        const isRepeated = first.answer === HANGS && typeof before?.answer === 'number';
        const reply = judged(
          isRepeated ? await askReady(url) : first,
          before?.hasAnswered === true,
        );
        return {
          id,
          ip,
          ...reply,
          hasAnswered: before?.hasAnswered || isFromProduct(reply.answer),
        };
      }),
    );
    if (number < this.#finished) return;
    this.#finished = number;
    const { facts, wasReady, ordinals } = this.#state;
    const since = new Map(this.#state.pods.map((pod) => [pod.ip, pod.readySinceUnixMs]));
    const unixMs = this.#runtime.clock.unixMs();
    const pods = asked.map((pod) => ({
      readySinceUnixMs: pod.answer === 200 ? (since.get(pod.ip) ?? unixMs) : undefined,
      ...pod,
    }));
    this.#state = {
      facts,
      pods,
      problem,
      wasReady: wasReady || pods.some(({ answer }) => answer === 200),
      // A static list is complete, however its hosts are numbered.
      ordinals: facts.sources.some(({ srv }) => srv === undefined)
        ? facts.sources.length
        : Math.max(ordinals, ...pods.map(({ id }) => Number(ORDINAL.exec(id)?.[2] ?? -1) + 1)),
    };
  }

  async #list(
    resolver: Resolver,
  ): Promise<{ listed: readonly Listed[]; problem: string | undefined }> {
    using limit = timeoutSignal(this.#runtime, { limitMs: LOOKUP_LIMIT_MS, what: 'the lookup' });
    try {
      const found = await Promise.all(
        this.#state.facts.sources.map((source) => lookUp(source, resolver, limit.signal)),
      );
      // Two names of one IP must not count as two pods.
      const unique = [...new Map(found.flat().map((pod) => [pod.ip, pod])).values()];
      unique.sort((a, b) => a.id.localeCompare(b.id));
      return { listed: unique.slice(0, MAX_PODS), problem: undefined };
    } catch (error) {
      return { listed: this.#state.pods, problem: `DNS fails: ${errorMessage(error)}` };
    }
  }
}

async function lookUp(
  { host, srv }: PodSource,
  resolver: Resolver,
  signal: AbortSignal,
): Promise<readonly Listed[]> {
  const podsAt = async (name: string, isOnePod: boolean): Promise<readonly Listed[]> => {
    const all = await resolver.lookupAddresses(name, { signal });
    // A dual-stack pod has an address of each family.
    const ips = all.filter((ip) => ip.includes(':') === all[0]?.includes(':'));
    const [label = ''] = name.split('.');
    const isNamed = isOnePod && ips.length === 1 && !parseIp(name) && !DASHED_IP.test(label);
    return ips.map((ip) => ({ id: isNamed ? label : ip, ip }));
  };
  if (srv === undefined) return await podsAt(host, true);
  const records = await resolver.lookupSrv(srv, { signal });
  if (records.length === 0) return await podsAt(host, false);
  const dot = resolver.hasSearchList === true ? '.' : '';
  const pods = (
    await Promise.all(records.slice(0, MAX_PODS).map(({ target }) => podsAt(target + dot, true)))
  ).flat();
  const hasIpv4 = pods.some(({ ip }) => !ip.includes(':'));
  return pods.filter(({ id, ip }) => id !== ip || ip.includes(':') !== hasIpv4);
}
