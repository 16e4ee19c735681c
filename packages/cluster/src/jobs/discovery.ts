import { DnsProvider, joinEntries } from '@ml/dns-discovery';
import { parseJoinAddress } from '@ml/gossip';
import { silentLogger, timeoutSignal, untilAborted } from '@ml/runtime';
import { formatAddress, parseAddress } from '@ml/transport';
import { identify, type Occupant } from '../messages/identify.ts';
import type { Process, Survey } from './core/census.ts';
import type { Surroundings } from './surroundings.ts';

const LOOKUP_LIMIT_MS = 5000;

/** Finds out which addresses `join` stands for, and who is at those that gossip cannot vouch for. */
export class Discovery {
  readonly #surroundings: Surroundings;
  readonly #dns: DnsProvider;
  /** The last addresses of each plain host name, which stay while its lookup fails. */
  #hosts = new Map<string, readonly string[]>();
  #listed: readonly string[] = [];

  constructor(surroundings: Surroundings) {
    const { resolver, runtime } = surroundings;
    this.#surroundings = surroundings;
    // Joining looks up the same names, and logs their failures.
    this.#dns = new DnsProvider({ resolver, runtime: { clock: runtime.clock, log: silentLogger } });
  }

  /**
   * One round. Never rejects.
   * @param known processes to look for
   * @param dialsListed whether to dial listed addresses too, which matters only before a group is proven
   */
  async survey(known: readonly Process[], dialsListed: boolean): Promise<Survey> {
    const { gossipMembers, members, runtime, transport, label, signal } = this.#surroundings;
    const listed = await this.#list();
    const answers = new Map<string, Occupant>();
    if (known.length === 0 && !dialsListed) return { listed, answers, sought: [] };
    const living = gossipMembers();
    const occupied = new Set(living.map(({ address }) => formatAddress(address)));
    const sought = known.filter(({ id }) => id !== '' && !living.some(({ name }) => name === id));
    const addresses = new Set([
      ...sought.map(({ address }) => address),
      ...listed.filter((address) => dialsListed && !occupied.has(address)),
    ]);
    const dialling = [...addresses].map(async (address) => {
      const to = parseAddress(address);
      if (to === undefined) return;
      const from = members.peer;
      answers.set(address, await identify({ to, from, label, transport, runtime, signal }));
    });
    await Promise.all(dialling);
    return { listed, answers, sought };
  }

  async #list(): Promise<readonly string[]> {
    const { runtime, join, signal: closed } = this.#surroundings;
    const what = 'looking up the join addresses';
    using limit = timeoutSignal(runtime, { limitMs: LOOKUP_LIMIT_MS, what, signal: closed });
    const { signal } = limit;
    try {
      const resolving = this.#dns.resolve(joinEntries(join), { signal });
      const { addresses } = await untilAborted(resolving, signal, what);
      // An IP address stands for itself.
      const isKnown = (text: string): boolean => this.#hosts.get(text)?.[0] === text;
      if (addresses.length === this.#hosts.size && addresses.every(isKnown)) return this.#listed;
      const hosts = addresses.map(
        async (text) => [text, await this.#lookUp(text, signal)] as const,
      );
      this.#hosts = new Map(await Promise.all(hosts));
      this.#listed = [...new Set([...this.#hosts.values()].flat())];
    } catch (err) {
      runtime.log.debug({ err }, 'keeping the last join addresses for jobs');
    }
    return this.#listed;
  }

  async #lookUp(text: string, signal: AbortSignal): Promise<readonly string[]> {
    const { runtime, defaultPort } = this.#surroundings;
    const known = this.#hosts.get(text);
    try {
      const { host, port } = parseJoinAddress(text, defaultPort);
      const ips = await untilAborted(this.#dns.lookupHost(host, { signal }), signal, text);
      // Parsing gives IPv6 addresses the spelling that members advertise.
      const parsed = ips.flatMap((ip) => parseAddress(formatAddress({ host: ip, port })) ?? []);
      return parsed.map(formatAddress);
    } catch (err) {
      runtime.log.debug({ address: text, err }, 'keeping the last addresses of a host for jobs');
      return known ?? [];
    }
  }
}
