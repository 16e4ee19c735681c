import { env } from 'node:process';

import { IS_BUILT, serverMain } from './build.ts';

/** Builds once for all test files. Otherwise each file would spend seconds checking that the build is current. */
export async function setup(): Promise<void> {
  await serverMain();
  env[IS_BUILT] = 'true';
}
