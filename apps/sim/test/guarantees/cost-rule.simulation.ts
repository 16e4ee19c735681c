import { errorMessage } from '@ml/runtime';
import { expect, test } from 'vitest';
import { builtRelease, FIRST_VECTOR_RELEASE } from '../../../../interop/harness/releases.ts';
import { guaranteeSearch } from './search.ts';

/** One of three instances hangs for 41 s. */
const SEED = 310_001;

test('the search finds that 0.6.0 multiplies its traffic during a fault', async () => {
  const checkout = await builtRelease(FIRST_VECTOR_RELEASE);
  using search = await guaranteeSearch({ firstSeed: SEED, seeds: 1 }, checkout);
  const found = await search.explorer.run(search.explorer.whole(SEED));
  expect(errorMessage(found?.error)).toContain('received too much gossip');
});
