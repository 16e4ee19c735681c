import type { Member, Memberlist } from '@ml/gossip';
import type { AnyMergeable } from '../../codecs/mergeable.ts';
import type { Entry } from '../../store/entries.ts';
import type { HistoryMessage } from '../../store/history.ts';
import type { KvStore } from '../../store/store.ts';
import type { KvState } from '../lifecycle.ts';

/** One key, without its value. */
interface KvKeyStatus {
  readonly key: string;
  /** How many times the key was written on this member, from 1. */
  readonly version: number;
  readonly codecId: string;
  readonly deleted: boolean;
  /** When the key was deleted; `undefined` if it is not deleted. */
  readonly updateUnixMs: number | undefined;
  /** When the key last changed on this member, by its own clock. */
  readonly changedUnixMs: number | undefined;
  /** Size of the value in a full state, which is estimated above 256 KiB; 0 if it cannot be encoded. */
  readonly sizeBytes: number;
}

/** What the status page of a store shows. As the `/memberlist` page of dskit. */
export interface KvStatus {
  readonly nowUnixMs: number;
  /** Name of this member, with its suffix. */
  readonly name: string;
  readonly state: KvState;
  /** 0 is healthy. */
  readonly healthScore: number;
  /** Members that are alive or suspect, by name. */
  readonly members: readonly Member[];
  /** Whether this member has seeds but no peers. */
  readonly isolated: boolean;
  /** By key. */
  readonly store: readonly KvKeyStatus[];
  /** Messages queued for gossip. */
  readonly queued: { readonly local: number; readonly gossip: number; readonly bytes: number };
  /** Limit for each of the two lists below; 0: no messages are kept. */
  readonly messageHistoryBufferBytes: number;
  /** Oldest first. */
  readonly sentMessages: readonly HistoryMessage[];
  readonly receivedMessages: readonly HistoryMessage[];
}

/** One key with its whole value, tombstones included. */
export interface KvEntryView extends Entry {
  readonly key: string;
  /** When the key last changed on this member, by its own clock. */
  readonly changedUnixMs: number;
  /** The value as its codec writes it. */
  encode(): Uint8Array;
}

/** One message of the store's history of sent and received messages (see `historyBytes`), and its value. */
export interface KvMessageView {
  readonly message: HistoryMessage;
  /** @throws {CodecNotRegisteredError} @throws {CodecError} */
  decode(): AnyMergeable;
}

export interface StatusSources {
  readonly nowUnixMs: number;
  readonly name: string;
  readonly state: KvState;
  readonly memberlist: Memberlist | undefined;
  readonly isolated: boolean;
  readonly store: KvStore;
  readonly historyBytes: number;
}

export function statusOf(sources: StatusSources): KvStatus {
  const { store, memberlist, historyBytes, ...rest } = sources;
  const { broadcasts, history } = store;
  return {
    ...rest,
    healthScore: memberlist?.healthScore ?? 0,
    members: [...(memberlist?.members() ?? [])].sort((a, b) => compare(a.name, b.name)),
    store: [...store.entries()]
      .map(([key, entry]) => keyStatus(store, key, entry))
      .sort((a, b) => compare(a.key, b.key)),
    queued: {
      local: broadcasts.size('local'),
      gossip: broadcasts.size('gossip'),
      bytes: broadcasts.bytes,
    },
    messageHistoryBufferBytes: historyBytes,
    sentMessages: history.messages('sent'),
    receivedMessages: history.messages('received'),
  };
}

/** Caches the encoded size of each entry. A write creates a new entry, so the cache never needs invalidation. */
const sizes = new WeakMap<Entry, number>();

function keyStatus(store: KvStore, key: string, entry: Entry): KvKeyStatus {
  const { version, codecId, deleted, updateUnixMs } = entry;
  const sizeBytes = sizes.getOrInsertComputed(entry, () => store.measure(key, entry) ?? 0);
  const changedUnixMs = store.changedUnixMs(key);
  return { key, version, codecId, deleted, updateUnixMs, changedUnixMs, sizeBytes };
}

export function entryView(store: KvStore, key: string): KvEntryView | undefined {
  const entry = store.get(key);
  if (entry === undefined) return undefined;
  const encode = (): Uint8Array => store.codecs.get(entry.codecId).encode(entry.value);
  return { key, ...entry, changedUnixMs: store.changedUnixMs(key) ?? 0, encode };
}

export function messageView(store: KvStore, id: number): KvMessageView | undefined {
  const message = store.history.find(id);
  return message && { message, decode: () => store.codecs.decode(message.pair) };
}

function compare(a: string, b: string): number {
  return a < b ? -1 : Number(a > b);
}
