import { readFileSync } from 'node:fs';

/** The version of `@ml/sim`, from its manifest. */
export function packageVersion(): string {
  const { version }: { readonly version: string } = JSON.parse(
    readFileSync(new URL('../package.json', import.meta.url), 'utf8'),
  );
  return version;
}
