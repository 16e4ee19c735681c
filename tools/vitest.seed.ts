const { ML_TEST_SEED = '1' } = process.env;
if (!/^-?\d{1,10}$/.test(ML_TEST_SEED))
  throw new RangeError(`ML_TEST_SEED is "${ML_TEST_SEED}"; use an integer of up to 10 digits`);

/** The seed of property tests and random rings. It is fixed, so that a run fails only because of a change. */
export const TEST_SEED: number = Number(ML_TEST_SEED);
