import type { ConformanceCase } from './conformance/case.ts';
import { closingCases } from './conformance/closing.ts';
import { packetCases } from './conformance/packets.ts';
import { streamCases } from './conformance/streams.ts';

export {
  type ConformanceCase,
  ConformanceError,
  type ConformanceTools,
} from './conformance/case.ts';

/** What every `Transport` must do. The tests run each case on the real transport and on the simulated one. */
export const transportConformance: readonly ConformanceCase[] = [
  ...packetCases,
  ...streamCases,
  ...closingCases,
];
