import { Tokens } from '@ml/ring/model';
import type { InstanceView } from '../../contract/schema/instances.ts';
import type { Holder } from './ring-plan.ts';

/** The tokens of a ring with their owners. */
export interface TokenTable {
  readonly version: string;
  readonly tokens: Uint32Array;
  /** The owner of each token, as its position in {@link ids}. */
  readonly owners: Uint16Array;
  readonly ids: readonly string[];
}

/** The answer of `/tokens`: a count, tokens, owners, and the ids of the owners as JSON. */
export function decodeTokens(bytes: ArrayBuffer): Omit<TokenTable, 'version'> {
  const size = new DataView(bytes).getUint32(0, true);
  const owners = 4 + 4 * size;
  const ids: readonly string[] = JSON.parse(
    new TextDecoder().decode(new Uint8Array(bytes, owners + 2 * size)),
  );
  return {
    tokens: new Uint32Array(bytes, 4, size),
    owners: new Uint16Array(bytes, owners, size),
    ids,
  };
}

/** The instances of a ring with their tokens. */
export function holdersOf(
  instances: readonly InstanceView[],
  { tokens, owners, ids }: Omit<TokenTable, 'version'>,
): readonly Holder[] {
  const tokensOf = new Map<string, number[]>(ids.map((id) => [id, []]));
  for (const [i, owner] of owners.entries()) {
    tokensOf.get(ids[owner] ?? '')?.push(tokens[i] ?? 0);
  }
  return instances.map(({ id, zone, ring }) => ({
    id,
    zone,
    state: ring.state,
    tokens: Tokens.normalised(Uint32Array.from(tokensOf.get(id) ?? [])),
  }));
}
