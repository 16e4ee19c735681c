import { expect, test } from 'vitest';
import { TRACE_KINDS, Trace } from '../../src/world/servers/trace.ts';

/** They end up in a full buffer, in none, and in the unfinished one. */
const PAYLOADS = [1000, 2 ** 21, 1000].map((length) => new Uint8Array(length));

function hashOf(
  payloads: readonly Uint8Array[],
  between = (_: Trace): unknown => undefined,
): string {
  const trace = new Trace(() => 0);
  for (const payload of payloads) {
    trace.bytes(TRACE_KINDS.packetSent, 0, { host: '10.0.0.1', port: 7946 }, payload);
    between(trace);
  }
  return trace.sha256();
}

test('one flipped bit in any payload changes the hash', () => {
  const flipped = PAYLOADS.flatMap((payload, i) =>
    [0, 501, -1].map((at) => hashOf(PAYLOADS.with(i, payload.with(at, 1)))),
  );
  expect(new Set([hashOf(PAYLOADS), ...flipped]).size).toBe(10);
});

test('reading the hash during a run does not change it', () => {
  expect(hashOf(PAYLOADS, (trace) => trace.sha256())).toBe(hashOf(PAYLOADS));
});
