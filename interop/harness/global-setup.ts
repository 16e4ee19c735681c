import { env } from 'node:process';

import { IS_BUILT, serverMain } from './build.ts';

/** Builds once for all test files. Each would spend seconds to find that nothing has changed. */
export async function setup(): Promise<void> {
  await serverMain();
  env[IS_BUILT] = 'true';
}
