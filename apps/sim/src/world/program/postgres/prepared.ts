import { type Effects, effectsOf, NAMES_PREPARED } from './effects.ts';
import { type Message, message, stringsOf, typeOf } from './protocol.ts';
import { nameOf, quoteName } from './sql.ts';

/** Messages as the engine gets them. */
export interface Translation {
  readonly messages: readonly Message[];
  /** Of the statements that they execute. */
  readonly executed: readonly Effects[];
  /** The Parse of an earlier batch that they rely on, if they use the unnamed statement. */
  readonly unnamed: Message | undefined;
  /** Messages that close the statements which they prepare, so that they can be sent again. */
  readonly undo: readonly Message[];
}

/** PostgreSQL compares only the first 63 bytes of a name. */
const NAME_CHARACTERS = 12;

/** The prepared statements of one session. In the engine, their names are unlike those of any other session. */
export class PreparedStatements {
  /** Whether another session has deallocated all statements in the engine. */
  areLost: boolean = false;
  readonly #pid: number;
  readonly #ids = new Map<string, string>();
  /** By name in the engine. The empty name is the unnamed statement. */
  readonly #known = new Map<string, { readonly effects: Effects; readonly definition: Message }>();

  constructor(pid: number) {
    this.#pid = pid;
  }

  /** The Parse and Query messages that have defined the named ones. */
  get definitions(): readonly Message[] {
    return [...this.#known].filter(([id]) => id !== '').map(([, { definition }]) => definition);
  }

  clear(): void {
    this.#known.clear();
  }

  translate(batch: readonly Message[]): Translation {
    const before = this.#known.get('')?.definition;
    const executed: Effects[] = [];
    const undo: Message[] = [];
    let unnamed: Message | undefined;
    const used = (name: string): string => {
      if (name === '' && this.#known.get('')?.definition === before) unnamed = before;
      return this.#idOf(name);
    };
    const messages = batch.map((given) => {
      const type = typeOf(given);
      if (type === 'Q') {
        const effects = effectsOf(stringsOf(given, 1).strings[0] ?? '');
        executed.push(effects);
        this.#known.delete('');
        return effects.namesPreparedStatements ? message('Q', this.#renamed(effects)) : given;
      }
      if (type === 'P') {
        const {
          strings: [name = '', sql = ''],
          rest,
        } = stringsOf(given, 2);
        const [id, effects] = [this.#idOf(name), effectsOf(sql)];
        const definition = message('P', id, this.#renamed(effects), rest);
        this.#known.set(id, { effects, definition });
        undo.push(message('C', Buffer.from('S'), id));
        return definition;
      }
      if (type === 'B') {
        const {
          strings: [portal = '', name = ''],
          rest,
        } = stringsOf(given, 2);
        const id = used(name);
        executed.push(this.#known.get(id)?.effects ?? effectsOf(''));
        return id === name ? given : message('B', portal, id, rest);
      }
      // Describe and Close name a statement after an S, and a portal after a P.
      if ((type !== 'D' && type !== 'C') || given.toString('latin1', 5, 6) !== 'S') return given;
      const id = used(stringsOf(given, 1, 1).strings[0] ?? '');
      if (type === 'C') this.#known.delete(id);
      return message(type, Buffer.from('S'), id);
    });
    return { messages, executed, unnamed, undo };
  }

  /** The SQL with this session's names after PREPARE, EXECUTE and DEALLOCATE. */
  #renamed({ sql, statements, namesPreparedStatements }: Effects): string {
    if (!namesPreparedStatements) return sql;
    const renamed = statements.map(({ text }) => {
      const [found, verb = '', name = ''] = NAMES_PREPARED.exec(text) ?? [];
      if (found === undefined) return text;
      const id = this.#idOf(nameOf(name));
      const own = `${verb}${quoteName(id)}${text.slice(found.length)}`;
      const effects = effectsOf(text.slice(found.length).replace(/^.*?\bas\s+/is, ''));
      if (/^p/i.test(verb)) this.#known.set(id, { effects, definition: message('Q', own) });
      else if (/^d/i.test(verb)) this.#known.delete(id);
      return own;
    });
    return renamed.join('\n;');
  }

  #idOf(name: string): string {
    if (name === '') return name;
    const id =
      this.#ids.get(name) ?? `${name.slice(0, NAME_CHARACTERS)} ${this.#pid}.${this.#ids.size}`;
    this.#ids.set(name, id);
    return id;
  }
}
