import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { Program } from './program.ts';
import type { Sampler } from './sampler.ts';

const source = fileURLToPath(new URL('../go', import.meta.url));
const binaryOf = (name: string): string =>
  fileURLToPath(new URL(`../.build/go/${name}`, import.meta.url));

/** Builds a program of bench/go, if its sources changed, and returns its path. */
export function buildGo(name: 'peer' | 'cluster' | 'mixed' | 'ckit'): string {
  // The flags of the interop tests, so that both share Go's cache.
  const args = ['build', '-trimpath', '-buildvcs=false', '-o', binaryOf(name)];
  execFileSync('go', args, {
    // ckit has a module of its own, as it needs another memberlist than dskit.
    cwd: name === 'peer' ? source : `${source}/${name}`,
    stdio: 'inherit',
  });
  return binaryOf(name);
}

/** Builds the Go peer, if its sources changed, and returns the versions that it was built with. */
export function buildGoPeer(): string {
  buildGo('peer');
  const run = (...args: string[]) => execFileSync('go', args, { cwd: source, encoding: 'utf8' });
  const modules = ['github.com/grafana/dskit', 'github.com/hashicorp/go-msgpack'];
  return [run('env', 'GOVERSION'), run('list', '-m', ...modules)]
    .flatMap((text) => text.trim().split('\n'))
    .join(', ');
}

/** A fresh Go peer with one processor, as ours has one thread. */
export function startGoPeer(): Sampler {
  return new Program([binaryOf('peer')], { GOMAXPROCS: '1' });
}
