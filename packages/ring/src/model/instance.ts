import {
  type InstanceState,
  type KnownInstanceState,
  STATE_CODES,
  stateOfCode,
} from './instance-state.ts';
import { Tokens } from './tokens.ts';

const noVersions: ReadonlyMap<bigint, bigint> = new Map();
const noBytes = new Uint8Array(0);

/** The fields of a new instance. Omitted ones are 0, false or empty, and the state defaults to ACTIVE. */
export interface InstanceInit {
  readonly id: string;
  readonly addr?: string;
  readonly zone?: string;
  readonly state?: KnownInstanceState;
  readonly tokens?: Tokens;
  readonly heartbeatUnixS?: number;
  readonly registeredUnixS?: number;
  readonly readOnly?: boolean;
  readonly readOnlyUpdatedUnixS?: number;
  readonly versions?: ReadonlyMap<bigint, bigint>;
}

/** All fields of an instance as they are on the wire. */
export interface InstanceFields {
  readonly id: string;
  readonly addr: string;
  readonly heartbeatUnixS: number;
  readonly stateCode: number;
  readonly tokens: Tokens;
  readonly zone: string;
  readonly registeredUnixS: number;
  readonly encodedId: string;
  readonly readOnlyUpdatedUnixS: number;
  readonly readOnly: boolean;
  readonly versions: ReadonlyMap<bigint, bigint>;
  readonly unknownFields: Uint8Array;
}

/** The fields of an instance that says nothing about itself, to be filled in. */
export function emptyFields(id: string): {
  -readonly [K in keyof InstanceFields]: InstanceFields[K];
} {
  return {
    id,
    addr: '',
    heartbeatUnixS: 0,
    stateCode: 0,
    tokens: Tokens.none,
    zone: '',
    registeredUnixS: 0,
    encodedId: '',
    readOnlyUpdatedUnixS: 0,
    readOnly: false,
    versions: noVersions,
    unknownFields: noBytes,
  };
}

/** One instance of a ring. Immutable. As `ring.InstanceDesc` in dskit. */
export class InstanceDesc implements InstanceFields {
  /** The name of the instance, unique in the ring. */
  readonly id: string;
  /** Where others reach the instance, as `host:port`. */
  readonly addr: string;
  /** The last heartbeat in Unix seconds. The entry with the newer heartbeat wins a merge. */
  readonly heartbeatUnixS: number;
  /** The number of the state on the wire; see {@link state}. */
  readonly stateCode: number;
  readonly tokens: Tokens;
  /** The availability zone; empty when there is none. */
  readonly zone: string;
  /** When the instance joined the ring, in Unix seconds; 0 or less when that is unknown. */
  readonly registeredUnixS: number;
  /** The id as it is repeated inside the entry. Old writers leave it empty, so only {@link id} counts. */
  readonly encodedId: string;
  /** When {@link readOnly} last changed, in Unix seconds; 0 or less when it never did. */
  readonly readOnlyUpdatedUnixS: number;
  /** Whether the instance gets no new data. */
  readonly readOnly: boolean;
  /** Versions of the instance's components, by component number. Only newer dskit writes them. */
  readonly versions: ReadonlyMap<bigint, bigint>;
  /** Fields that this version does not know, as bytes. They are written again unchanged. */
  readonly unknownFields: Uint8Array;

  constructor(fields: InstanceFields) {
    this.id = fields.id;
    this.addr = fields.addr;
    this.heartbeatUnixS = fields.heartbeatUnixS;
    this.stateCode = fields.stateCode;
    this.tokens = fields.tokens;
    this.zone = fields.zone;
    this.registeredUnixS = fields.registeredUnixS;
    this.encodedId = fields.encodedId;
    this.readOnlyUpdatedUnixS = fields.readOnlyUpdatedUnixS;
    this.readOnly = fields.readOnly;
    this.versions = fields.versions;
    this.unknownFields = fields.unknownFields;
  }

  static of({ state = 'ACTIVE', ...init }: InstanceInit): InstanceDesc {
    const stateCode = STATE_CODES[state];
    return new InstanceDesc({ ...emptyFields(init.id), ...init, encodedId: init.id, stateCode });
  }

  get state(): InstanceState {
    return stateOfCode(this.stateCode);
  }

  /** Whether the instance has left the ring. Its entry stays for a while as a tombstone. */
  get isLeft(): boolean {
    return this.stateCode === STATE_CODES.LEFT;
  }

  /** A copy with other values for some fields. */
  with({ state, ...change }: Partial<Omit<InstanceInit, 'id'>>): InstanceDesc {
    const stateCode = state === undefined ? this.stateCode : STATE_CODES[state];
    return new InstanceDesc({ ...this, ...change, stateCode, encodedId: this.id });
  }

  /** A copy with other tokens, and all else exactly as received. */
  withTokens(tokens: Tokens): InstanceDesc {
    return tokens === this.tokens ? this : new InstanceDesc({ ...this, tokens });
  }

  /** The tombstone of this instance: the same entry in state LEFT, without tokens. */
  tombstone(unixS: number): InstanceDesc {
    const stateCode = STATE_CODES.LEFT;
    return new InstanceDesc({ ...this, stateCode, tokens: Tokens.none, heartbeatUnixS: unixS });
  }
}

/**
 * Whether the last heartbeat is recent enough. A heartbeat in the future counts as recent. With a timeout of 0 every
 * heartbeat does.
 */
export function isHeartbeatFresh(
  instance: InstanceDesc,
  nowUnixMs: number,
  heartbeatTimeoutMs: number,
): boolean {
  return (
    heartbeatTimeoutMs === 0 || nowUnixMs - instance.heartbeatUnixS * 1000 <= heartbeatTimeoutMs
  );
}

/**
 * Whether a merge replaces our entry by one with this heartbeat and state: when the heartbeat is newer, or when it is
 * the same and the instance has left. An entry that we do not have counts as one with heartbeat 0. R-10
 * @param horizonUnixS see `HorizonOption`. R-96
 */
export function isReplaced(
  own: InstanceDesc | undefined,
  incoming: Pick<InstanceFields, 'heartbeatUnixS' | 'stateCode'>,
  horizonUnixS: number = Number.POSITIVE_INFINITY,
): boolean {
  const ownUnixS = own?.heartbeatUnixS ?? 0;
  if (incoming.heartbeatUnixS > horizonUnixS) return false;
  if (ownUnixS > horizonUnixS) return true;
  if (incoming.heartbeatUnixS !== ownUnixS) return incoming.heartbeatUnixS > ownUnixS;
  return incoming.stateCode === STATE_CODES.LEFT && own?.isLeft !== true;
}

/** Whether two entries differ in their states and heartbeats at most. R-29 */
export function hasSameTopology(a: InstanceDesc, b: InstanceDesc): boolean {
  return (
    a.id === b.id &&
    a.addr === b.addr &&
    a.zone === b.zone &&
    a.registeredUnixS === b.registeredUnixS &&
    a.readOnly === b.readOnly &&
    a.readOnlyUpdatedUnixS === b.readOnlyUpdatedUnixS &&
    a.versions.size === b.versions.size &&
    (a.versions === b.versions ||
      [...a.versions].every(([component, version]) => b.versions.get(component) === version)) &&
    a.tokens.equals(b.tokens)
  );
}

/** Whether two entries differ in their heartbeats at most. */
export function hasSameContent(a: InstanceDesc, b: InstanceDesc): boolean {
  return a.stateCode === b.stateCode && hasSameTopology(a, b);
}

/** Whether `one` registered first. Ids and then addresses break a tie, so that all members agree. */
export function isOlder(one: InstanceDesc, other: InstanceDesc): boolean {
  if (one.registeredUnixS !== other.registeredUnixS)
    return one.registeredUnixS < other.registeredUnixS;
  return one.id === other.id ? one.addr < other.addr : one.id < other.id;
}
