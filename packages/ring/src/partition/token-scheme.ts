import { ProtobufReader } from '@ml/wire';
import { MAX_SPREAD_NUMBER } from '../lifecycle/spread-tokens.ts';

const FIELD = 7;
const VARINT_TAG = FIELD << 3;

/** The partition carries its tokens. */
export const STORED_TOKENS = 0;
/** The partition has the tokens of `partitionTokens()`, and does not carry them. */
export const DERIVED_TOKENS = 1;

/**
 * A partition's *token scheme* says whether its entry carries its tokens, or they are derived from its id. This reads
 * it from field 7 among the partition's unknown fields: either as the number of an enum value, or as a name, which is
 * how draft versions of dskit wrote it. R-76
 */
export function tokenSchemeOf(unknownFields: Uint8Array): number | string {
  const reader = new ProtobufReader(unknownFields);
  let scheme: number | string = STORED_TOKENS;
  while (reader.next()) {
    const isScheme = reader.field === FIELD;
    const bytes = reader.raw();
    if (!isScheme) continue;
    const field = new ProtobufReader(bytes);
    field.next();
    scheme = bytes[0] === VARINT_TAG ? field.int32() : field.text();
  }
  return scheme === '' ? STORED_TOKENS : scheme;
}

/** Whether `partitionTokens()` accepts the id. */
export function canDeriveTokens(partitionId: number): boolean {
  return Number.isInteger(partitionId) && partitionId >= 0 && partitionId <= MAX_SPREAD_NUMBER;
}
