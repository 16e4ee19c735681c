import type { Program } from './program.ts';

/** What a side is asked: run one benchmark with these parameters for about `ms` milliseconds. */
interface SampleRequest {
  readonly bench: string;
  readonly params: Readonly<Record<string, number | string | boolean>>;
  readonly ms: number;
}

/** One side of a pair: a fresh process that measures on request. */
export type Sampler = Program<SampleRequest, { readonly nsPerOp: number }>;
