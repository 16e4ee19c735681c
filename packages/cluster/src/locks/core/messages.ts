/** `try`: only if it is free. `declare`: the sender holds it from an earlier group. */
export const INTENTS = ['acquire', 'try', 'declare', 'release'] as const;
export type Intent = readonly [type: (typeof INTENTS)[number], name: string, id: number];

/** From a member to the leader. Each also asks to renew the sender's lease. */
export interface Request {
  /** Grows with each request. */
  readonly sequence: number;
  readonly leaseMs: number;
  readonly intents: readonly Intent[];
  /** The recovering group in which the sender has declared all that it holds. */
  readonly declaredIn?: string;
}

export const REFUSALS = ['taken', 'full'] as const;
export type Refusal = readonly [reason: (typeof REFUSALS)[number], id: number];

export interface Reply {
  readonly refusals: readonly Refusal[];
}
