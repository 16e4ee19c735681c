import assert from 'node:assert/strict';
import { joinCluster } from '@ml/cluster';
import { greet } from './greet.cjs';
import required from './required.cjs';

assert.equal(required.joinCluster, joinCluster, 'import and require loaded two copies');
// No top-level await: this is also bundled as CommonJS.
void greet(joinCluster).then(console.log);
