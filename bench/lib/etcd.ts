import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { CACHE_DIR } from '../../interop/harness/paths.ts';

/** The path of etcd. The first call installs it from conda-forge, with micromamba. */
export function etcdBinary(): string {
  const prefix = join(CACHE_DIR, 'etcd');
  const path = join(prefix, 'bin/etcd');
  const install = ['create', '--yes', '--quiet', '--prefix', prefix, '--channel', 'conda-forge'];
  if (!existsSync(path)) execFileSync('micromamba', [...install, 'etcd'], { stdio: 'inherit' });
  return path;
}
