/** The first byte of each message says what type it is. */
export const MESSAGE_CODE = {
  ping: 0,
  indirectPing: 1,
  ack: 2,
  suspect: 3,
  alive: 4,
  dead: 5,
  pushPull: 6,
  compound: 7,
  user: 8,
  compress: 9,
  encrypt: 10,
  nack: 11,
  crc: 12,
  error: 13,
  label: 244,
} as const;

/** Asks a member for an ack. */
export interface Ping {
  readonly type: 'ping';
  readonly seqNo: number;
  /** Name of the member that should answer. Empty: any receiver. */
  readonly node: string;
  /** Address for the ack. Undefined: the address that the ping came from. */
  readonly sourceAddr: Uint8Array | undefined;
  readonly sourcePort: number;
  readonly sourceNode: string;
}

/** Asks a member to ping another one. */
export interface IndirectPing {
  readonly type: 'indirectPing';
  readonly seqNo: number;
  /** IP address of the member to ping. */
  readonly target: Uint8Array;
  readonly port: number;
  /** Name of the member to ping. */
  readonly node: string;
  /** Whether to send a nack if that member does not answer. */
  readonly nack: boolean;
  /** As in {@link Ping}. */
  readonly sourceAddr: Uint8Array | undefined;
  readonly sourcePort: number;
  readonly sourceNode: string;
}

/** The response to a ping, with the same `seqNo`. */
export interface Ack {
  readonly type: 'ack';
  readonly seqNo: number;
  /** Data of the application. */
  readonly payload: Uint8Array | undefined;
}

/** The response to an indirect ping whose target did not ack. */
export interface Nack {
  readonly type: 'nack';
  readonly seqNo: number;
}

/** Says that a member may be dead. */
export interface Suspect {
  readonly type: 'suspect';
  readonly incarnation: number;
  readonly node: string;
  /** Name of the member that suspects `node`. */
  readonly from: string;
}

/** Says that a member is dead. If `node` and `from` are the same, the member leaves gracefully. */
export interface Dead {
  readonly type: 'dead';
  readonly incarnation: number;
  readonly node: string;
  readonly from: string;
}

/** Says that a member is alive, and how to reach it. */
export interface Alive {
  readonly type: 'alive';
  readonly incarnation: number;
  readonly node: string;
  readonly addr: Uint8Array;
  readonly port: number;
  /**
   * At most 512 bytes. Undefined and empty mean the same, but are encoded differently: the field is relayed exactly as
   * it was received.
   */
  readonly meta: Uint8Array | undefined;
  /** Lowest, highest and current version of the gossip protocol, then the same of the application's own protocol. */
  readonly versions: Uint8Array;
}

/** An application message. */
export interface User {
  readonly type: 'user';
  readonly payload: Uint8Array;
}

/** The messages that a packet can have, inside compound and compress messages or without them. */
export type PacketMessage = Ping | IndirectPing | Ack | Nack | Suspect | Dead | Alive | User;

/** The states of members, and their numbers in the protocol. */
export const NODE_STATE = { alive: 0, suspect: 1, dead: 2, left: 3 } as const;

/** One member in a push/pull. */
export interface PushPullRecord {
  readonly name: string;
  readonly addr: Uint8Array;
  readonly port: number;
  /** As {@link Alive.meta}. */
  readonly meta: Uint8Array | undefined;
  readonly incarnation: number;
  /** One of {@link NODE_STATE}. Records with other numbers are decoded, but not merged. */
  readonly state: number;
  readonly versions: Uint8Array;
}

/** The full state of a member. Two members exchange theirs. */
export interface PushPull {
  readonly type: 'pushPull';
  /** Whether the exchange is part of a join. */
  readonly join: boolean;
  readonly records: readonly PushPullRecord[];
  /** The full state of the application. */
  readonly userState: Uint8Array;
}

/** The other member could not read the request. `text` is its reason. */
export interface RemoteError {
  readonly type: 'error';
  readonly text: string;
}

/** The messages that a stream can have. */
export type StreamMessage = PushPull | User | Ping | Ack | RemoteError;
