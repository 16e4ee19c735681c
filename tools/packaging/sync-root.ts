// Refreshes the root package.json after a package's version or dependencies have changed: pnpm sync-root
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { syncedRootManifest } from './root-manifest.ts';
import { ROOT } from './workspace.ts';

writeFileSync(
  join(ROOT, 'package.json'),
  `${JSON.stringify(syncedRootManifest(ROOT), undefined, 2)}\n`,
);
