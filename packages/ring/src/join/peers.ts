import type { Member } from '@ml/gossip';
import { decodeUtf8, decodeZoneMeta } from '@ml/wire';

/** What a gossip member reveals about who wrote a ring's entries. */
export interface Peer {
  /** Whether the member runs ml-server or `joinCluster`. Grafana products publish no such metadata. K-60 */
  readonly isOurs: boolean;
  /** The instance ids that the member may have in the ring. */
  readonly ids: readonly string[];
}

const JOIN_CLUSTER = 0xc1;
const ML_SERVER = 0x5b;
/**
 * The metadata of ml-server is a JSON array. It starts with this many settings, which are followed by the ring's key
 * and the instance id.
 */
const SETTINGS = 8;
const RANDOM_SUFFIX = /-[0-9a-f]{8}$/;

/** What a member's name and metadata say about its place in the ring at `key`. */
export function peerOf({ name, meta }: Pick<Member, 'name' | 'meta'>, key: string): Peer {
  const { rest } = decodeZoneMeta(meta);
  const values = rest[0] === ML_SERVER ? arrayIn(rest) : undefined;
  const [itsKey, id] = values?.slice(SETTINGS) ?? [];
  if (typeof id === 'string') return { isOurs: true, ids: itsKey === key ? [id] : [] };
  return {
    isOurs: values !== undefined || rest[0] === JOIN_CLUSTER,
    ids: [name, name.replace(RANDOM_SUFFIX, '')],
  };
}

function arrayIn(json: Uint8Array): readonly unknown[] | undefined {
  try {
    return JSON.parse(decodeUtf8(json));
  } catch (_damaged) {
    return undefined;
  }
}
