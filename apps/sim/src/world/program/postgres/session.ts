import type { Subscription } from './effects.ts';
import { PreparedStatements, type Translation } from './prepared.ts';
import type { Message } from './protocol.ts';

/** Settings by name. */
export type Settings = ReadonlyMap<string, string>;

/** The connection in front of a session. */
export interface Client {
  /** The replica that has opened it. */
  readonly name: string;
  /** Whether a fault keeps it from going on at its usual speed. */
  isImpaired(): boolean;
  /** Sends messages after all earlier ones, and `afterMs` at the earliest. */
  send(messages: readonly Message[], afterMs?: number): void;
  /** Sends a last error, and closes the connection. */
  terminate(code: string, text: string): void;
}

/** The messages up to one after which a client waits for an answer. */
export interface Batch extends Translation {
  /** False if it ends with Flush, so that no ReadyForQuery follows. */
  readonly isSynced: boolean;
  /** When it began to wait for the engine. */
  waitingSinceMs: number;
  /** What an advisory lock that is still taken has to raise: a timeout, or a cancellation. */
  interruption?: string;
  /** Called after its answer has been passed to the client. */
  onAnswered(outcome: { readonly hasRun: boolean; readonly waitedMs: number }): void;
}

/** What a connection would have in a backend of its own. */
export class Session {
  readonly pid: number;
  readonly client: Client;
  /** The parameters of its startup packet, to which `RESET` goes back. */
  readonly startup: Settings;
  readonly prepared: PreparedStatements;
  readonly queue: Batch[] = [];
  readonly channels: Set<string> = new Set();
  settings: Settings;
  /** As in the latest ReadyForQuery. */
  status: string = 'I';
  /** Whether it sleeps or waits for an advisory lock. */
  isParked: boolean = false;
  /** Whether the simulator has rolled back its transaction, and the client does not know yet. */
  wasRolledBack: boolean = false;
  /** After an error in the extended protocol, messages are ignored until Sync. */
  skipsUntilSync: boolean = false;
  /** Its temporary tables and holdable cursors, and those that were dropped when another session ran. */
  temporary: readonly string[] = [];
  readonly droppedTemporary: Set<string> = new Set();

  constructor(pid: number, client: Client, startup: Settings) {
    this.pid = pid;
    this.client = client;
    this.startup = startup;
    this.settings = startup;
    this.prepared = new PreparedStatements(pid);
  }

  /** The role that has logged in. */
  get user(): string | undefined {
    return this.startup.get('session_authorization');
  }

  subscribe({ listens, channel }: Subscription): void {
    if (channel === undefined) this.channels.clear();
    else if (listens) this.channels.add(channel);
    else this.channels.delete(channel);
  }
}
