// npm run pack [-- --portable]
import { join } from 'node:path';
import { parseArgs } from 'node:util';

import { PACKS, pack } from './tarballs.ts';

const { portable } = parseArgs({
  options: { portable: { type: 'boolean', default: false } },
}).values;
await pack({ portable });
console.log(`Install in your project with: npm install ${join(PACKS, '*.tgz')}`);
