import { WireError, type WireReason } from '@ml/wire';
import { DEFAULT_WIRE_LIMITS, type WireLimits } from './limits.ts';
import type { PacketMessage, PushPullRecord } from './message.ts';

/** Lowest, highest and current version of the gossip protocol, then the same of the application's own protocol. */
const VERSION_BYTES = 6;

/**
 * Returns why the message must be ignored, undefined if it is valid. A member needs a name, an IP address, six version
 * bytes with 1 ≤ pMin ≤ pMax, and metadata within the limit. Members without these must not be stored, because we would
 * relay them: some Go members crash on them, others then refuse every push/pull.
 */
export function checkMessage(
  message: PacketMessage,
  limits: WireLimits = DEFAULT_WIRE_LIMITS,
): WireError | undefined {
  switch (message.type) {
    case 'alive':
      return wireError(memberFault(message.node, message, limits), 'alive');
    case 'suspect':
    case 'dead':
      return wireError(message.node === '' ? 'bad_name' : undefined, message.type);
    case 'indirectPing':
      return wireError(
        isAddress(message.target) && isSource(message.sourceAddr) ? undefined : 'bad_addr',
        'indirect ping',
      );
    case 'ping':
      return wireError(isSource(message.sourceAddr) ? undefined : 'bad_addr', 'ping');
    default:
      return undefined;
  }
}

/**
 * Returns why a message or a push/pull record with this member must be ignored. Returns a reason instead of an error
 * object, because a push/pull can have many bad records, and each error has a stack trace.
 */
export function memberFault(
  name: string,
  member: Pick<PushPullRecord, 'addr' | 'meta' | 'versions'>,
  limits: WireLimits,
): WireReason | undefined {
  if (name === '') return 'bad_name';
  if (!isAddress(member.addr)) return 'bad_addr';
  if (!isVersions(member.versions)) return 'bad_vsn';
  if (member.meta !== undefined && member.meta.length > limits.maxMetaBytes) return 'bad_meta';
  return undefined;
}

const EXPLANATIONS: Partial<Record<WireReason, string>> = {
  bad_name: 'the name of the member is empty, too long or not UTF-8',
  bad_addr: 'an address is neither 4 nor 16 bytes long',
  bad_vsn: 'there must be six version bytes with 1 <= pMin <= pMax',
  bad_meta: 'the metadata is longer than allowed',
};

/** The error for a reason that {@link memberFault} returned. `what` is the kind of message. */
export function wireError(reason: WireReason | undefined, what: string): WireError | undefined {
  if (reason === undefined) return undefined;
  return new WireError(reason, `${what}: ${EXPLANATIONS[reason] ?? reason}`);
}

function isAddress(addr: Uint8Array): boolean {
  return addr.length === 4 || addr.length === 16;
}

function isSource(addr: Uint8Array | undefined): boolean {
  return addr === undefined || isAddress(addr);
}

function isVersions(versions: Uint8Array): boolean {
  if (versions.length !== VERSION_BYTES) return false;
  // Reads by index, because array destructuring is slow, and this runs for every message about a member.
  const pMin = versions[0] ?? 0;
  const pMax = versions[1] ?? 0;
  return pMin >= 1 && pMin <= pMax;
}
