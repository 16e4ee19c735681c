import { WireError } from '@ml/wire';
import { decodeKeyValuePair, type KeyValuePair } from './key-value-pair.ts';

const LENGTH_BYTES = 4;
/** The most pairs that are read from a full state. The limit is needed because 64 MiB can hold millions of empty pairs. */
const MAX_PAIRS = 100_000;

/** Joins encoded pairs to a full state for a push/pull: each has its length in front, big-endian. K-9 */
export function joinPairs(pairs: readonly Uint8Array[]): Uint8Array {
  const total = pairs.reduce((sum, pair) => sum + LENGTH_BYTES + pair.length, 0);
  const state = new Uint8Array(total);
  const view = new DataView(state.buffer);
  let at = 0;
  for (const pair of pairs) {
    view.setUint32(at, pair.length);
    state.set(pair, at + LENGTH_BYTES);
    at += LENGTH_BYTES + pair.length;
  }
  return state;
}

/** The pairs of a full state. */
export interface SplitState {
  /** Views of the state, not copies. If the state is malformed or too long, these are the pairs before the fault. */
  readonly pairs: readonly Uint8Array[];
  /** What is wrong with the state; `undefined` if it is whole. */
  readonly problem: string | undefined;
}

/** A pair with its encoding. */
export interface DecodedPair {
  readonly pair: KeyValuePair;
  readonly bytes: Uint8Array;
}

/** Splits a full state into its encoded pairs. Never throws. */
export function splitPairs(state: Uint8Array): SplitState {
  const view = new DataView(state.buffer, state.byteOffset, state.byteLength);
  const pairs: Uint8Array[] = [];
  let at = 0;
  while (at < state.length) {
    if (pairs.length >= MAX_PAIRS) {
      return { pairs, problem: `there are more than ${MAX_PAIRS} pairs` };
    }
    const left = state.length - at;
    if (left < LENGTH_BYTES) {
      return { pairs, problem: `${left} bytes are left where a length should be` };
    }
    const length = view.getUint32(at);
    at += LENGTH_BYTES;
    if (length > state.length - at) {
      const problem = `a pair claims ${length} bytes; ${state.length - at} are left`;
      return { pairs, problem };
    }
    pairs.push(state.subarray(at, at + length));
    at += length;
  }
  return { pairs, problem: undefined };
}

/**
 * Decodes the pairs of a state, but not their values. Leaves out a pair whose key or codec id is not UTF-8: a Go member
 * can hold such a pair, but our API takes keys as strings, so no program here could access it. K-7
 * @throws {WireError} if the state or one of its pairs is malformed
 */
export function decodePairs({ pairs, problem }: SplitState): readonly DecodedPair[] {
  if (problem !== undefined) throw new WireError('bad_protobuf', problem);
  return pairs.flatMap((bytes) => {
    try {
      return { bytes, pair: decodeKeyValuePair(bytes) };
    } catch (error) {
      if (error instanceof WireError && error.reason === 'bad_utf8') return [];
      throw error;
    }
  });
}

/** The pairs of a state by their keys. A large value has several. K-90 @throws as {@link decodePairs} */
export function pairsByKey(state: Uint8Array): ReadonlyMap<string, readonly DecodedPair[]> {
  return Map.groupBy(decodePairs(splitPairs(state)), ({ pair }) => pair.key);
}
