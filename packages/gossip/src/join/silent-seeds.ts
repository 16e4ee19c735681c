import { BoundedMap } from '@ml/runtime';
import { type Address, formatAddress } from '@ml/transport';
import { isSilence, type JoinFailure } from './joiner.ts';
import type { Seeds } from './seeds.ts';

const MAX_ADDRESSES = 10_000;

/** The seeds that neither answer nor refuse connections, out of all that the join entries list. */
export interface Silence {
  readonly silent: readonly string[];
  readonly listed: number;
}

/**
 * Finds the seeds behind which a cluster may be hidden by a network fault. Each IP of a host name is a seed of its own: the name of
 * a Kubernetes Service lists this member too, whose answer says nothing about the others. A name that DNS has not answered is silent.
 */
export class SilentSeeds {
  readonly #seeds: Seeds;
  /** Whether the last exchange with each `ip:port` ended in silence. */
  readonly #outcomes = new BoundedMap<string, boolean>(MAX_ADDRESSES);

  constructor(seeds: Seeds) {
    this.#seeds = seeds;
  }

  /** Records how an exchange with this address ends. */
  track(to: Address, exchange: Promise<void>): void {
    const address = formatAddress(to);
    exchange.then(
      () => this.#outcomes.set(address, false),
      (error: unknown) => this.#outcomes.set(address, isSilence(error)),
    );
  }

  /** @param failures decide for the seeds whose first exchange has not ended */
  count(failures: readonly JoinFailure[], own: Address | undefined): Silence {
    const overdue = new Set(failures.filter((one) => one.isSilent).map((one) => one.address));
    const { unresolved, addresses } = this.#seeds.listing(own?.host.includes(':') === true);
    const silent = [...addresses]
      .filter(([address, seed]) => this.#outcomes.get(address) ?? overdue.has(seed))
      .map(([address]) => address);
    return { silent: [...silent, ...unresolved], listed: addresses.size + unresolved.length };
  }
}
