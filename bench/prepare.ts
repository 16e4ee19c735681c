// Builds and downloads what the benchmarks start, apart from past releases, so that they can run side by side without a network.
import { goBinary } from '../interop/harness/build.ts';
import { describeVersions } from './cluster/kinds.ts';
import { compileWorkers } from './lib/compile.ts';
import { etcdBinary } from './lib/etcd.ts';
import { buildGo, buildGoPeer } from './lib/go-peer.ts';

compileWorkers();
console.log(buildGoPeer(), await describeVersions());
console.log(buildGo('cluster'), buildGo('mixed'), buildGo('ckit'));
console.log(etcdBinary(), await goBinary('hashicorp'));
