import type { Occupant } from '../../messages/identify.ts';
import type { Time } from './context.ts';
import type { Absentee, Seat } from './document.ts';

/** A process and where it listens. */
export interface Process {
  readonly id: string;
  readonly address: string;
}

/** The other members of the cluster, as gossip sees them. */
export interface View {
  /** Living members that run jobs, or have not yet said that they do not. */
  readonly peers: readonly Process[];
  /** Living members that run no jobs. */
  readonly bystanders: readonly Process[];
  /** Processes that ran jobs under an older protocol, and are gone without proof. */
  readonly predecessors: readonly Process[];
  /** Whether such processes may still be running jobs. No group is founded meanwhile. */
  readonly isUpgrading: boolean;
}

/** One round of discovery. */
export interface Survey {
  /** The addresses that `join` resolves to. The same array as in the last round means that they have not changed. */
  readonly listed: readonly string[];
  /** For each address that was dialled. */
  readonly answers: ReadonlyMap<string, Occupant>;
  /** The processes that were known, and not alive in gossip, before the dialling began. */
  readonly sought: readonly Process[];
}

const MAX_DEAD = 4096;
/** An address can be reused, so an operator's word about it expires. */
const FORGET_ADDRESS_MS = 600_000;

/** What this process knows about the others: who is there, who is listed, and who is dead for certain. */
export class Census {
  readonly #time: Readonly<Time>;
  #view: View = { peers: [], bystanders: [], predecessors: [], isUpgrading: false };
  #survey: Survey | undefined;
  readonly #dead = new Set<string>();
  /** Those of the dead for which there is only an operator's word. */
  readonly #vouched = new Set<string>();
  readonly #refusing = new Set<string>();
  /** Processes whose address discovery has listed at some time. */
  readonly #wasListed = new Set<string>();
  readonly #vanished = new Map<string, Process>();
  /** When an operator has forgotten an address. */
  readonly #forgotten = new Map<string, number>();

  constructor(time: Readonly<Time>) {
    this.#time = time;
  }

  get view(): View {
    return this.#view;
  }

  get peers(): readonly Process[] {
    return this.#view.peers.filter(({ id }) => !this.isDead(id));
  }

  /** Former peers that gossip has lost. */
  get vanished(): readonly Process[] {
    return [...this.#vanished.values()];
  }

  /** False before the first round of discovery. */
  get isSurveyed(): boolean {
    return this.#survey !== undefined;
  }

  get listed(): readonly string[] {
    return this.#survey?.listed ?? [];
  }

  /** Whether discovery leads anywhere but back to this process. */
  listsOthers(self: Process): boolean {
    return this.listed.some((address) => !this.#isAt(self, address));
  }

  see(view: View): void {
    for (const peer of this.#view.peers) this.#vanished.set(peer.id, peer);
    for (const { id } of [...view.peers, ...view.bystanders]) this.#vanished.delete(id);
    const [oldest] = this.#vanished.keys();
    if (this.#vanished.size > MAX_DEAD && oldest !== undefined) this.#vanished.delete(oldest);
    this.#view = view;
    this.#noteListed(view.peers);
  }

  survey(survey: Survey): void {
    const isNew = survey.listed !== this.#survey?.listed;
    this.#survey = survey;
    this.#noteListed(isNew ? [...this.#view.peers, ...survey.sought] : survey.sought);
    for (const { id, address } of survey.sought) {
      const answer = survey.answers.get(address);
      const isReplaced = answer?.type === 'member' && answer.id !== id;
      if (isReplaced || answer?.type === 'vacant') this.bury(id);
      else if (answer?.type === 'refused') this.refuse(id);
      else this.#refusing.delete(id);
    }
  }

  /** Records proof that a process has ended. */
  bury(id: string): void {
    remember(this.#dead, id);
  }

  /** The address of a process refuses connections. It has probably ended, but a firewall does the same. */
  refuse(id: string): void {
    remember(this.#refusing, id);
  }

  /** A message disproves a refusal, and an operator's word. */
  hear(id: string): void {
    this.#refusing.delete(id);
    if (this.#vouched.delete(id)) this.#dead.delete(id);
  }

  /** Takes an operator's word for an id or an address. */
  forget(name: string): void {
    const { now } = this.#time;
    if (!this.isDead(name)) remember(this.#vouched, name);
    this.bury(name);
    for (const [old, at] of this.#forgotten) {
      if (now - at > FORGET_ADDRESS_MS) this.#forgotten.delete(old);
    }
    this.#forgotten.set(name, now);
  }

  isDead(id: string): boolean {
    return this.#dead.has(id);
  }

  isProbablyDead(id: string): boolean {
    return this.#dead.has(id) || this.#refusing.has(id);
  }

  /** Those of `known` that could still run jobs apart from `present`. */
  unaccounted(known: readonly Absentee[], present: readonly Seat[]): Absentee[] {
    const latest = new Map<string, Absentee>();
    for (const seat of known) {
      const isAccounted =
        seat.id === ''
          ? this.#isAccounted(seat.address, present)
          : this.isDead(seat.id) ||
            present.some(({ id, life }) => id === seat.id && life >= seat.life) ||
            this.#view.bystanders.some(({ id }) => id === seat.id);
      const other = latest.get(nameOf(seat));
      if (!isAccounted && seat.life >= (other?.life ?? 0)) latest.set(nameOf(seat), seat);
    }
    return [...latest.values()].map((seat) =>
      this.#wasListed.has(seat.id) ? { ...seat, listed: true } : seat,
    );
  }

  /** As {@link unaccounted}, together with the peers and the listed addresses that are not present. */
  absent(known: readonly Absentee[], present: readonly Seat[]): Absentee[] {
    const stranger = { life: 0, listed: false, writtenOff: false };
    const peers = this.peers.map((peer) => ({ ...stranger, ...peer }));
    const named = this.unaccounted([...peers, ...known], present);
    const addresses = this.listed
      .filter((address) => !named.some((seat) => this.#isAt(seat, address)))
      .map((address) => ({ ...stranger, id: '', address, listed: true }));
    return [...named, ...this.unaccounted(addresses, present)];
  }

  /** The absentees that founders have to outnumber: not those that refuse, nor those that discovery has dropped. */
  missing(absent: readonly Absentee[]): Absentee[] {
    return absent.filter(({ id, address, listed, writtenOff }) => {
      if (this.#view.peers.some((peer) => peer.id === id)) return true;
      if (this.#survey?.answers.get(address)?.type === 'refused') return false;
      return this.listed.includes(address) || !(listed || writtenOff || this.#refusing.has(id));
    });
  }

  #noteListed(processes: readonly Process[]): void {
    for (const { id, address } of processes) {
      if (this.listed.includes(address)) remember(this.#wasListed, id);
    }
  }

  #isAccounted(address: string, present: readonly Seat[]): boolean {
    const forgottenAt = this.#forgotten.get(address) ?? Number.NEGATIVE_INFINITY;
    return (
      this.#time.now - forgottenAt <= FORGET_ADDRESS_MS ||
      this.#survey?.answers.get(address)?.type === 'vacant' ||
      [...present, ...this.#view.bystanders].some((process) => this.#isAt(process, address))
    );
  }

  /** A process can also answer at an address that it does not advertise, such as a virtual IP. */
  #isAt(other: Process, address: string): boolean {
    const answer = this.#survey?.answers.get(address);
    return answer?.type === 'member' ? answer.id === other.id : other.address === address;
  }
}

/** What an operator passes to `forget()`. */
export function nameOf({ id, address }: Process): string {
  return id === '' ? address : id;
}

function remember(ids: Set<string>, id: string): void {
  ids.add(id);
  const [oldest] = ids;
  if (ids.size > MAX_DEAD && oldest !== undefined) ids.delete(oldest);
}
