import { existsSync, readdirSync, readFileSync } from 'node:fs';

/** Names the measured version below the title of a page of `bench/results`. `caveat` is a sentence to follow it. */
export function withMeasuredVersion(page: string, caveat = ''): string {
  // All packages share one version.
  const { version }: { version: string } = JSON.parse(
    readFileSync(new URL('../package.json', anchor()), 'utf8'),
  );
  const build = hasPendingChangesets() ? `a build after ${version}` : version;
  const [title, ...body] = page.split('\n');
  return [title, '', `Measured with ${build}. ${caveat}`.trimEnd(), ...body].join('\n');
}

/** False in an installed package, which has no such folder. */
function hasPendingChangesets(): boolean {
  const folder = new URL('../../../.changeset', anchor());
  return existsSync(folder) && readdirSync(folder).some((name) => name.endsWith('.md'));
}

/** A file one folder below a package. Not this one: a benchmark runs a compiled copy of it from elsewhere. */
function anchor(): string {
  return import.meta.resolve('@ml/runtime');
}
