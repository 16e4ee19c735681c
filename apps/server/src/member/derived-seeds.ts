import type { Member } from '@ml/gossip';
import { NODE_STATE, type PushPullRecord } from '@ml/gossip/wire';
import type { MemberlistKv } from '@ml/kv';
import { portOf } from '@ml/kv/internal';
import { BoundedMap, timeoutSignal } from '@ml/runtime/internal';
import { type Address, DialError, parseAddress, type Transport } from '@ml/transport';
import { formatAddress } from '@ml/transport/internal';
import { askForState } from './question.ts';
import { isProducts } from './shared-settings.ts';

const LOOKUP_LIMIT_MS = 2000;
const REVIEW_MS = 10_000;
/** Addresses that are asked for one host name, and members that are pinged. */
const MAX_ASKED = 8;
/** Members whose addresses are remembered. */
const MAX_SEEN = 2000;

/** An address of a seed at which the product answers. */
interface Entrance {
  readonly seed: string;
  readonly address: string;
  readonly knowsThisNode: boolean;
}

/**
 * Keeps an observer in one cluster if its seeds are only the hosts of `-product.config`. These may be separate
 * installations, and one push/pull with each merges them for good. Every kind of join dials, so that is where it is stopped.
 */
export class DerivedSeeds {
  readonly #seeds: readonly string[];
  readonly #transport: Transport;
  readonly #kv: () => MemberlistKv;
  /** The seeds that were seen in the cluster. */
  readonly #inside = new Set<string>();
  readonly #outside = new Set<string>();
  /** Where only the outside seeds lead now. After a restart, that can be the former address of a member. */
  #foreign: ReadonlySet<string> = new Set();
  /** The address of each member, by name. Undefined once the cluster was found anew, as it may not be part of that. */
  readonly #seen = new BoundedMap<string, string | undefined>(MAX_SEEN);
  readonly #failures = new BoundedMap<string, DialError>(MAX_SEEN);
  /** The address through which the cluster was joined. Behind NAT or a load balancer, it is no member's. */
  #entrance: string | undefined;
  #search: Promise<Address | undefined> | undefined;
  #nextReviewMs = 0;

  /** @param kv the store that uses {@link guarded}. */
  constructor(seeds: readonly string[], transport: Transport, kv: () => MemberlistKv) {
    this.#seeds = seeds;
    this.#transport = transport;
    this.#kv = kv;
  }

  /** The seeds whose processes are no members of the cluster. */
  get outside(): readonly string[] {
    return [...this.#outside];
  }

  /** The transport, but it talks to one cluster only. */
  guarded(): Transport {
    const guards: Pick<Transport, 'dial' | 'sendPacket'> = {
      dial: async (to, options) => await this.#transport.dial(await this.#route(to), options),
      sendPacket: (to, bytes, options) => {
        if (!this.#foreign.has(formatAddress(to))) this.#transport.sendPacket(to, bytes, options);
      },
    };
    return new Proxy(this.#transport, {
      get: (transport, key) => {
        const value: unknown = Reflect.get(Object.hasOwn(guards, key) ? guards : transport, key);
        return typeof value === 'function' ? value.bind(transport) : value;
      },
    });
  }

  /** Notes who is in the cluster, and warns of the seeds that are not. */
  poll(): void {
    const members = this.#members();
    const added = members.filter(({ name }) => !this.#seen.has(name));
    for (const { name, address } of added) this.#seen.set(name, formatAddress(address));
    const now = this.#kv().runtime.clock.now();
    if (members.length === 0 || (added.length === 0 && now < this.#nextReviewMs)) return;
    this.#nextReviewMs = now + REVIEW_MS;
    for (const seed of this.#seeds) if (!this.#inside.has(seed)) void this.#review(seed);
  }

  /** @throws {DialError} for an address that may lead into another cluster */
  async #route(to: Address): Promise<Address> {
    const address = formatAddress(to);
    if (this.#isExplicit()) return to;
    await this.#locateOutsiders();
    if (this.#isKnown(address) && !this.#foreign.has(address)) return to;
    this.#search ??= this.#findCluster().finally(() => {
      this.#search = undefined;
    });
    const found = await this.#search;
    if (found !== undefined && address === this.#entrance) return found;
    throw (
      this.#failures.get(address) ??
      new DialError('refused', `no member of the observed cluster answers at ${address}`)
    );
  }

  /** A member that answers, or else the seed through which to join. */
  async #findCluster(): Promise<Address | undefined> {
    const pings = this.#members()
      .slice(0, MAX_ASKED)
      .map(async (member) => {
        await this.#kv().memberlist?.ping(member);
        return member.address;
      });
    const member = await Promise.any(pings).catch((_noneAnswers) => undefined);
    if (member !== undefined) return member;
    const isFirst = this.#entrance === undefined && this.#seen.size === 0;
    const seeds = this.#seeds.filter((seed) => isFirst || this.#inside.has(seed));
    const all = (await Promise.all(seeds.map((seed) => this.#entrancesAt(seed)))).flat();
    // A cluster that knew this observer before its restart still gossips to it, and would merge with any other.
    const chosen = all.find(({ knowsThisNode }) => knowsThisNode) ?? all[0];
    if (chosen === undefined) return undefined;
    for (const [name] of [...this.#seen]) this.#seen.set(name, undefined);
    this.#inside.add(chosen.seed);
    this.#entrance = chosen.address;
    return parseAddress(chosen.address);
  }

  /** One name can list several installations, so its other addresses count only once it lists no known one. */
  async #entrancesAt(seed: string): Promise<readonly Entrance[]> {
    const all = await this.#addressesOf(seed);
    if (all.some((one) => this.#isKnown(one))) return [];
    const former = all.filter((one) => one === this.#entrance);
    const addresses = former.length > 0 ? former : all.slice(0, MAX_ASKED);
    const { advertised, advertisedIp } = this.#transport;
    const isThisNode = ({ addr, port }: PushPullRecord): boolean =>
      port === advertised.port && addr.join() === advertisedIp.join();
    const asking = addresses.map(async (address) => {
      const records = await this.#recordsAt(address);
      return records.some(runsProduct)
        ? [{ seed, address, knowsThisNode: records.some(isThisNode) }]
        : [];
    });
    return (await Promise.all(asking)).flat();
  }

  async #review(seed: string): Promise<void> {
    const addresses = await this.#addressesOf(seed);
    if (await this.#leadsInside(addresses, this.#outside.has(seed))) {
      this.#inside.add(seed);
      this.#outside.delete(seed);
      this.#entrance ??= addresses[0];
    } else if (!this.#outside.has(seed)) {
      this.#outside.add(seed);
      this.#kv().runtime.log.warn(
        { address: seed, fix: 'remove that URL, and give each installation its own observer' },
        'a process in -product.config is no member of the observed cluster, so it is not joined',
      );
    }
    if (!this.#isExplicit()) await this.#locateOutsiders();
  }

  /**
   * A member may listen at more addresses than it advertises. An answer has the whole store, so an outsider is asked again
   * only at a member's address: it has either joined, or inherited that IP.
   */
  async #leadsInside(addresses: readonly string[], wasOutside: boolean): Promise<boolean> {
    const known = addresses.filter((one) => this.#isKnown(one));
    if (known.length > 0 && !wasOutside) return true;
    const asked = (wasOutside ? known : addresses).slice(0, MAX_ASKED);
    const records = await Promise.all(asked.map((one) => this.#recordsAt(one)));
    return records.flat().some((one) => runsProduct(one) && this.#seen.has(one.name));
  }

  async #locateOutsiders(): Promise<void> {
    const lookUp = async (seeds: ReadonlySet<string>): Promise<readonly string[]> =>
      (await Promise.all([...seeds].map((seed) => this.#addressesOf(seed)))).flat();
    const outside = await lookUp(this.#outside);
    const inside = outside.length > 0 ? await lookUp(this.#inside) : [];
    this.#foreign = new Set(outside.filter((one) => !inside.includes(one)));
  }

  /** -memberlist.rejoin-seed-nodes replaces the seeds with the operator's own. */
  #isExplicit(): boolean {
    return portOf(this.#kv()).joining.seeds.entries.some((one) => !this.#seeds.includes(one));
  }

  #members(): readonly Member[] {
    return (this.#kv().memberlist?.members() ?? []).filter(isProducts);
  }

  #isKnown(address: string): boolean {
    const members = this.#kv().memberlist?.members() ?? [];
    return (
      members.some((one) => formatAddress(one.address) === address) ||
      [...this.#seen.values()].includes(address)
    );
  }

  /** Never rejects: the join itself reports a failed lookup. */
  async #addressesOf(seed: string): Promise<readonly string[]> {
    const { runtime } = this.#kv();
    const { seeds } = portOf(this.#kv()).joining;
    using limit = timeoutSignal(runtime, { limitMs: LOOKUP_LIMIT_MS, what: 'the lookup' });
    const found = await seeds.addressesOf(seed, limit).catch((_reported) => []);
    // DNS shuffles its answers, and a restarted observer should return to the same cluster.
    return found.toSorted((a, b) => a.localeCompare(b));
  }

  /** The members that the process at an address knows. Asking does not join it. */
  async #recordsAt(address: string): Promise<readonly PushPullRecord[]> {
    const { runtime } = this.#kv();
    const { label } = portOf(this.#kv());
    const to = parseAddress(address);
    const answer = to && (await askForState(to, { transport: this.#transport, runtime, label }));
    if (answer?.type === 'noConnection') this.#failures.set(address, answer.error);
    else this.#failures.delete(address);
    return answer?.type === 'state' ? answer.state.records : [];
  }
}

function runsProduct({ state, meta }: PushPullRecord): boolean {
  return state === NODE_STATE.alive && (!meta || isProducts({ meta }));
}
