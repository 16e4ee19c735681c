/**
 * The state that an instance declares. `LEFT` marks a tombstone, which lookups never see. `UNKNOWN` stands for a number
 * on the wire that this version has no name for. As `InstanceState` in dskit.
 */
export type InstanceState = 'ACTIVE' | 'LEAVING' | 'PENDING' | 'JOINING' | 'LEFT' | 'UNKNOWN';

/** A state with a name. */
export type KnownInstanceState = Exclude<InstanceState, 'UNKNOWN'>;

/** The number of each state on the wire. R-2 */
export const STATE_CODES: Readonly<Record<KnownInstanceState, number>> = {
  ACTIVE: 0,
  LEAVING: 1,
  PENDING: 2,
  JOINING: 3,
  LEFT: 4,
};

/** The states in the order of their numbers. */
export const STATE_NAMES: readonly KnownInstanceState[] = [
  'ACTIVE',
  'LEAVING',
  'PENDING',
  'JOINING',
  'LEFT',
];

/** The state with this number. */
export function stateOfCode(code: number): InstanceState {
  return STATE_NAMES[code] ?? 'UNKNOWN';
}
