import * as fc from 'fast-check';
import { expect } from 'vitest';
import { TEST_SEED } from './vitest.seed.ts';

fc.configureGlobal({ seed: TEST_SEED });

/** Vitest compares bytes one by one, which takes seconds for a large message. Unequal ones are still left to it. */
function sameBytes(a: unknown, b: unknown): true | undefined {
  const areBytes = a instanceof Uint8Array && b instanceof Uint8Array;
  return areBytes && a.constructor === b.constructor && Buffer.compare(a, b) === 0
    ? true
    : undefined;
}

// A worker runs this file again before each of its test files, and would collect a tester each time.
const IS_ADDED = Symbol.for('ml.sameBytes');
if (!(IS_ADDED in globalThis)) {
  Object.defineProperty(globalThis, IS_ADDED, { value: true });
  expect.addEqualityTesters([sameBytes]);
}
