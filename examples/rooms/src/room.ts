import { setTimeout as sleep } from 'node:timers/promises';
import type { Lock } from '@ml/cluster';
import type { Resident } from './homes.ts';
import type { Stroke, Update } from './protocol.ts';
import type { Storage } from './storage.ts';

/** How long a stroke waits for its save. A crash loses the strokes that wait, and those of a save in flight. */
const SAVE_DELAY_MS = 1000;
const RETRY_DELAY_MS = 1000;
/** Lets a client notice a replica that hangs, and a replica notice a client that has vanished. */
const HEARTBEAT_INTERVAL_MS = 5000;
/** Of a board as JSON. Each save and each new client gets all of it. */
const MAX_BOARD_BYTES = 1_000_000;

/** A WebSocket or an event stream. */
export interface Client {
  send(json: string): void;
  /** Disconnects it. It then reconnects, and sends again what was not acknowledged. */
  end(): void;
}

export interface RoomOptions {
  readonly name: string;
  /** The id of this replica. */
  readonly home: string;
  readonly lock: Lock;
  readonly storage: Storage;
}

/** A whiteboard in memory. It acknowledges a stroke at once, and saves it within a second. */
export class Room implements Resident {
  readonly #options: RoomOptions;
  /** By id, in the order of drawing. */
  readonly #strokes: Map<string, Stroke>;
  readonly #clients = new Set<Client>();
  readonly #closing = new AbortController();
  readonly #heartbeat = setInterval(
    () => this.#broadcast({ type: 'heartbeat' }),
    HEARTBEAT_INTERVAL_MS,
  );
  #bytes: number;
  #savedCount: number;
  #saving: Promise<void> | undefined;
  #hasSaveFailed: boolean = false;

  static async open(options: RoomOptions): Promise<Room> {
    return new Room(options, await options.storage.load(options.name, options.lock));
  }

  private constructor(options: RoomOptions, strokes: readonly Stroke[]) {
    this.#options = options;
    this.#strokes = new Map(strokes.map((stroke) => [stroke.id, stroke]));
    this.#bytes = JSON.stringify(strokes).length;
    this.#savedCount = this.#strokes.size;
  }

  get isIdle(): boolean {
    return this.#clients.size === 0;
  }

  /** The lock's `aborted` reads the clock, so this is false in the very first callback after a hang. */
  get isOpen(): boolean {
    return !this.#closing.signal.aborted && !this.#options.lock.signal.aborted;
  }

  get strokes(): readonly Stroke[] {
    return [...this.#strokes.values()];
  }

  enter(client: Client): void {
    if (this.isOpen) {
      this.#clients.add(client);
      send(client, { type: 'board', home: this.#options.home, strokes: this.strokes });
    } else client.end();
  }

  leave(client: Client): void {
    this.#clients.delete(client);
  }

  draw(client: Client, stroke: Stroke): void {
    // The last save may have begun, or saves fail. Without an acknowledgement, the client keeps its stroke.
    if (!this.isOpen || this.#hasSaveFailed) client.end();
    // The sender of a known stroke has had it back, with its board or in a broadcast.
    else if (!this.#strokes.has(stroke.id)) this.#add(client, stroke);
  }

  async close(): Promise<void> {
    this.#stopServing();
    await this.#saving;
  }

  discard(): void {
    this.#stopServing();
  }

  #add(client: Client, stroke: Stroke): void {
    const bytes = this.#bytes + JSON.stringify(stroke).length + 1;
    if (bytes > MAX_BOARD_BYTES) {
      const reason = 'This board has reached 1 MB. Open another room.';
      send(client, { type: 'refused', id: stroke.id, reason });
      return;
    }
    this.#bytes = bytes;
    this.#strokes.set(stroke.id, stroke);
    this.#saving ??= this.#saveUntilCurrent();
    this.#broadcast({ type: 'stroke', stroke });
  }

  #stopServing(): void {
    this.#closing.abort();
    clearInterval(this.#heartbeat);
    for (const client of this.#clients) client.end();
    this.#clients.clear();
  }

  /** One save at a time. It retries without limit, since giving up would lose acknowledged strokes. */
  async #saveUntilCurrent(): Promise<void> {
    const { name, lock, storage } = this.#options;
    const { signal } = this.#closing;
    while (this.#savedCount < this.#strokes.size) {
      await sleep(SAVE_DELAY_MS, undefined, { signal }).catch((_closing) => {});
      const { strokes } = this;
      try {
        if (!(await storage.save(name, strokes, lock))) {
          const lost = this.#strokes.size - this.#savedCount;
          console.error(
            `room ${name}: a stale save was refused, so up to ${lost} strokes are lost`,
          );
          this.#stopServing();
          break;
        }
        this.#savedCount = strokes.length;
        this.#hasSaveFailed = false;
      } catch (error) {
        if (!this.#hasSaveFailed) console.error(`room ${name}: retrying a failed save: ${error}`);
        this.#hasSaveFailed = true;
        await sleep(RETRY_DELAY_MS);
      }
    }
    this.#saving = undefined;
  }

  #broadcast(update: Update): void {
    const json = JSON.stringify(update);
    for (const client of this.#clients) client.send(json);
  }
}

export function send(client: Client, update: Update): void {
  client.send(JSON.stringify(update));
}
