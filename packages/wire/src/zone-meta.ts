import { concatBytes, toBytes } from './bytes.ts';
import { decodeUtf8, encodeUtf8 } from './utf8.ts';

/** The longest zone name that a member may announce. Longer ones are accepted from others. */
export const MAX_ZONE_BYTES = 16;

const VERSION = 1;
/** Version, role and length of the zone name. */
const HEADER_BYTES = 3;
const ROLE = { member: 1, bridge: 2 } as const;

/** Where a member is, for zone-aware routing. */
export interface ZoneRouting {
  /** Availability zone, 1 to 16 bytes of UTF-8. Case-sensitive. */
  readonly zone: string;
  /** A `member` gossips within its zone. A `bridge` also gossips with the bridges of other zones. */
  readonly role: 'member' | 'bridge';
}

/** The bytes with which the metadata of a member in a zone begins. */
export function encodeZoneMeta({ zone, role }: ZoneRouting): Uint8Array {
  const name = encodeUtf8(zone);
  return concatBytes([Uint8Array.of(VERSION, ROLE[role], name.length), name]);
}

/**
 * Splits the metadata of any member into its zone, its role and the `rest`, which belongs to the application. The zone
 * is empty if the member announces none. An unknown role counts as `member`.
 */
export function decodeZoneMeta(given: Uint8Array): ZoneRouting & { readonly rest: Uint8Array } {
  const meta = toBytes(given, 'decodeZoneMeta: the metadata');
  const [version, code, length] = meta;
  if (version !== VERSION || length === undefined) return { zone: '', role: 'member', rest: meta };
  const end = HEADER_BYTES + length;
  return {
    zone: end > meta.length ? '' : decodeUtf8(meta.subarray(HEADER_BYTES, end)),
    role: code === ROLE.bridge ? 'bridge' : 'member',
    rest: meta.subarray(end),
  };
}
