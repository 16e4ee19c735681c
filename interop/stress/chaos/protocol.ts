/** How a member of ours starts. */
export interface MemberSettings {
  readonly name: string;
  /** IP for gossip, on the faulty network. */
  readonly bindAddress: string;
  /** IP for commands, which no fault reaches. */
  readonly controlAddress: string;
  readonly join: readonly string[];
  readonly tokensFile: string;
}

/** Writes one item: an entry of the test value, whose heartbeat is the version. */
export interface Item {
  readonly id: string;
  readonly version: number;
}

/** What a member sees, and what it has cost so far. */
export interface MemberView {
  /** Names of the members that it holds for alive. */
  readonly alive: readonly string[];
  /** State and tokens of each instance of the ring, see {@link instanceText}. */
  readonly ring: Readonly<Record<string, string>>;
  /** Version of each item. */
  readonly items: Readonly<Record<string, number>>;
  /** Names of the members that it held for dead, one entry each time. */
  readonly deaths: readonly string[];
  readonly memoryBytes: number;
}

/** An instance as {@link MemberView.ring} has it. */
export function instanceText(state: string, tokens: Iterable<number>): string {
  return `${state} ${[...tokens].join()}`;
}
