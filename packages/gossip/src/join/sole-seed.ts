import { type Random, sleep } from '@ml/runtime';
import { DialError, formatAddress } from '@ml/transport';
import { JoinError } from '../errors.ts';
import type { Member } from '../events.ts';
import { hostOf, isLoopbackHost } from './address.ts';
import type { JoinerOptions } from './joiner.ts';
import type { Contact } from './joining.ts';

export const REDIAL_MS = 1000;
/** For a seed on another machine that stays away. It is below the 15 s that such a seed waits for others. */
const BACKOFF = { afterMs: 60_000, redialMs: 10_000 };
/** Each sends the seed a full state, and the first to arrive is enough. */
const DIALLERS = 3;
/** Full states for a process that hangs, has left or belongs to another cluster. */
const MAX_WASTED = 3;

interface SoleSeedOptions extends Pick<JoinerOptions, 'join' | 'runtime'> {
  readonly signal: AbortSignal;
  readonly members: () => readonly Member[];
  readonly isOwn?: (address: string) => boolean;
}

/** The address of each seed, by the address that a member there would advertise. */
type SeedsByMember = ReadonlyMap<string, string>;

/** A sole seed that restarts knows nobody, so the members that have lost it dial it until it is back. */
export class SoleSeed {
  readonly #options: SoleSeedOptions;
  readonly #seeds: () => Promise<SeedsByMember>;
  readonly #random: Random;
  /** By address. A loop of {@link #redial} ends when its token is gone. */
  readonly #lost = new Map<string, symbol>();

  constructor(options: SoleSeedOptions, seeds: () => Promise<SeedsByMember>) {
    this.#options = options;
    this.#seeds = seeds;
    this.#random = options.runtime.random.fork('sole seed');
  }

  onContact(address: string, contact: Contact): void {
    // A process that has crashed is declared dead long after its successor has joined.
    if (contact === 'silent' && this.#remaining().some((one) => addressOf(one) === address)) return;
    if (contact === 'found') this.#lost.delete(address);
    else if (!this.#lost.has(address)) this.#redial(address).catch((_stopped) => {});
  }

  async #redial(address: string): Promise<void> {
    const { runtime, signal, members } = this.#options;
    const token = Symbol(address);
    this.#lost.set(address, token);
    const lostAt = runtime.clock.now();
    let waitMs = this.#random.int(REDIAL_MS);
    for (let wasted = 0; wasted < MAX_WASTED; ) {
      await sleep(runtime, waitMs, { signal });
      const seeds = await this.#seeds();
      const isLate = runtime.clock.now() - lostAt >= BACKOFF.afterMs;
      const seed = this.#seedToDial(seeds, address);
      if (seed === undefined || this.#lost.get(address) !== token || (isLate && seed !== address))
        break;
      waitMs =
        isLate && !isLoopbackHost(hostOf(seeds.get(seed) ?? seed)) ? BACKOFF.redialMs : REDIAL_MS;
      const outcome = this.#rank() < DIALLERS ? await this.#join(seed) : 'skipped';
      // A process that has left still answers during its handover.
      const isMember = members().some((member) => addressOf(member) === address);
      if (isMember && (outcome === 'answered' || (outcome === 'skipped' && isLate))) break;
      wasted += Number(outcome === 'answered' || outcome === 'failed');
    }
    if (this.#lost.get(address) === token) this.#lost.delete(address);
  }

  async #join(address: string): Promise<'answered' | 'absent' | 'failed'> {
    const { join, signal } = this.#options;
    try {
      await join([address], { signal });
      return 'answered';
    } catch (error) {
      const [cause] = error instanceof JoinError ? error.failures : [];
      return cause instanceof DialError && cause.reason !== 'tls' ? 'absent' : 'failed';
    }
  }

  /** Undefined if the lost member was no seed, or another seed remains. */
  #seedToDial(seeds: SeedsByMember, lost: string): string | undefined {
    const others = this.#remaining()
      .map(addressOf)
      .filter((one) => seeds.has(one));
    // A member adds its own default port to its seeds, which a seed on its machine does not list.
    const mayBeAdded = (one: string) => hostOf(one) === hostOf(lost) && this.#options.isOwn?.(one);
    if (seeds.has(lost)) return others.every(mayBeAdded) ? lost : undefined;
    // A seed that is no member's address may be forwarded to this one.
    const [only = ''] = seeds.keys();
    return seeds.size === 1 && others.length === 0 && !this.#lost.has(only) ? only : undefined;
  }

  #remaining(): readonly Member[] {
    return this.#options
      .members()
      .filter((one) => one.state === 'alive' && !this.#lost.has(addressOf(one)));
  }

  /** Among the members of our version, as others may not dial. By port, since members also join the default ports below their own. */
  #rank(): number {
    const all = this.#remaining();
    const self = all.find((member) => this.#options.isOwn?.(addressOf(member)));
    return all.filter(
      ({ name, address, protocol }) =>
        protocol.dMax === self?.protocol.dMax &&
        (address.port === self.address.port ? name < self.name : address.port < self.address.port),
    ).length;
  }
}

function addressOf({ address }: Member): string {
  return formatAddress(address);
}
