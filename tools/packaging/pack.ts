// npm run pack [-- --portable]
import { join } from 'node:path';
import { parseArgs } from 'node:util';

import { PACKS, pack, tarballOf } from './tarballs.ts';
import { ROOT, readManifest } from './workspace.ts';

const { portable } = parseArgs({
  options: { portable: { type: 'boolean', default: false } },
}).values;
await pack({ portable });
const files = portable
  ? join(PACKS, '*.tgz')
  : tarballOf(readManifest(join(ROOT, 'packages/cluster')));
console.log(`Install in your project with: npm install ${files}`);
