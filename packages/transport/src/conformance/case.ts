import type { Address, Transport } from '../transport.ts';

/** A transport failed a case. */
export class ConformanceError extends TypeError {}

/** What a case needs from the test that runs it. */
export interface ConformanceTools {
  /** Waits for a promise. In virtual time, advances time. */
  settle<T>(promise: PromiseLike<T>): Promise<T>;
  /** Waits a little, to check that something does not happen. */
  rest(): Promise<void>;
  /** An address of a running host where nobody listens. */
  readonly refused: Address;
  /** An address that never answers. Without one, as on loopback, the error of a dial that times out is not checked. */
  readonly silent?: Address | undefined;
  /** More bytes than all buffers between two members hold, so that a write has to wait for the reader. Default 64 MiB. */
  readonly bytesToFillBuffers?: number;
  /** Two more transports. */
  pair(): Promise<readonly [Transport, Transport]>;
}

/** One claim about all transports. `a` and `b` are new and do not receive yet. The test closes them. */
export interface ConformanceCase {
  readonly name: string;
  run(a: Transport, b: Transport, tools: ConformanceTools): Promise<void>;
}
