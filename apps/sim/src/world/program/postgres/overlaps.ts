import { abridged } from '../../../format.ts';
import type { Journal } from '../journal.ts';
import type { Effects } from './effects.ts';
import type { Session } from './session.ts';

/** Why a statement has waited. */
export const SERIALIZED = 'transactions run one at a time';

/** Statements that touch no data and no lock. */
const INERT =
  /^((begin|start|commit|end|rollback|abort|savepoint|release|set|reset|show)\b|select\s+\d+\s*$)/i;
const LITERAL = /'[^']*'|(?<![\w$])\d+/g;
const QUOTED_STATEMENTS = 4;
const MAX_PAIRS = 10;

/** Reports the transactions that PostgreSQL would have run at the same time. */
export class Overlaps {
  readonly #journal: Journal;
  /** The transactions for which each session has waited. */
  readonly #waitedFor = new WeakMap<Session, Set<string>>();
  readonly #pairs = new Set<string>();
  /** Of the current transaction. */
  readonly #statements = new Set<string>();
  #hasRun: boolean = false;
  #hasStayedOpen: boolean = false;

  constructor(journal: Journal) {
    this.#journal = journal;
  }

  /** Call it before the session's status follows the batch. */
  onExecuted({ status }: Session, executed: readonly Effects[]): void {
    this.#hasStayedOpen ||= status !== 'I';
    for (const { text } of executed.flatMap(({ statements }) => statements)) {
      this.#hasRun = true;
      if (this.#statements.size <= QUOTED_STATEMENTS && !INERT.test(text))
        this.#statements.add(text);
    }
  }

  /** A transaction is reported when it ends, because one that waits has only sent `BEGIN`. */
  onEnded(session: Session, waiting: Iterable<Session>): void {
    if (this.#statements.size > 0) {
      for (const other of this.#waitedFor.get(session) ?? []) this.#report(session, other);
      for (const waiter of this.#hasStayedOpen || session.status !== 'I' ? waiting : []) {
        this.#waitedFor.set(
          waiter,
          (this.#waitedFor.get(waiter) ?? new Set<string>()).add(this.#quote()),
        );
      }
    }
    if (this.#hasRun) this.#waitedFor.delete(session);
    this.#statements.clear();
    this.#hasRun = false;
    this.#hasStayedOpen = false;
  }

  /** Without its literals, so that each kind is reported once. */
  #quote(): string {
    const texts = [...this.#statements].map((text, at) =>
      at < QUOTED_STATEMENTS ? abridged(text.replace(LITERAL, '?'), 120) : '…',
    );
    return `"${texts.join('; ')}"`;
  }

  #report({ client }: Session, other: string): void {
    const [first, second] = [this.#quote(), other].sort((a, b) => (a < b ? -1 : 1));
    const pair = first === second ? `two transactions with ${first}` : `${first} and ${second}`;
    if (this.#pairs.size < MAX_PAIRS) this.#pairs.add(pair);
    const subject = this.#pairs.has(pair) ? pair : 'further transactions';
    this.#journal.cannotTell(
      client.name,
      `${subject} overlap. Here ${SERIALIZED}, so a race or a contended lock can end differently on PostgreSQL`,
    );
  }
}
