import { formatAddress, parseAddress } from '@ml/transport';
import { identify, type Occupant } from '../messages/identify.ts';
import type { Process, Survey } from './core/census.ts';
import type { Surroundings } from './surroundings.ts';

const LOOKUP_LIMIT_MS = 5000;

/** Finds out which addresses `join` stands for, and who is at those that gossip cannot vouch for. */
export class Discovery {
  readonly #surroundings: Surroundings;

  constructor(surroundings: Surroundings) {
    this.#surroundings = surroundings;
  }

  /**
   * One round. Never rejects.
   * @param known processes to look for
   * @param dialsListed whether to dial listed addresses too, which matters only before a group is proven
   */
  async survey(known: readonly Process[], dialsListed: boolean): Promise<Survey> {
    const { gossipMembers, members, seeds, runtime, transport, label, signal } = this.#surroundings;
    const { addresses: listed } = await seeds.lookUp({ timeoutMs: LOOKUP_LIMIT_MS, signal });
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
}
