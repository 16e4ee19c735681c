import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** In an API report: an export, or a member of an exported class or interface. */
const DECLARED =
  /^(?:export (?:abstract )?(?:class|const|function|interface|type) (\w+)|export \{ (\w+)| {4}(?:(?:abstract|get|set|static|readonly) )*(\w+)\??[:(<])/gm;

/** The API reports of a checkout, as one text. */
export function apiReportsOf(checkout: string): string {
  const packages = join(checkout, 'packages');
  return readdirSync(packages)
    .filter((name) => !name.startsWith('.'))
    .map((name) => join(packages, name, 'api'))
    .flatMap((folder) =>
      readdirSync(folder).map((file) => readFileSync(join(folder, file), 'utf8')),
    )
    .join('\n');
}

/** The names that the `current` reports add to the `released` ones, and that no code in the manual's Markdown has. */
export function undocumentedNames(
  released: string,
  current: string,
  manual: string,
): readonly string[] {
  const known = new Set(namesIn(released));
  const documented = new Set(
    manual.match(/```.*?```|`[^`]+`/gs)?.flatMap((code) => code.split(/\W+/)),
  );
  return [...new Set(namesIn(current))].filter(
    (name) => !known.has(name) && !documented.has(name.split('.').at(-1) ?? ''),
  );
}

/** A member is `Class.member`. */
function namesIn(reports: string): readonly string[] {
  let owner = '';
  return [...reports.matchAll(DECLARED)].map(([, declared, forwarded, member]) => {
    owner = declared ?? forwarded ?? owner;
    return member === undefined ? owner : `${owner}.${member}`;
  });
}
