import { existsSync } from 'node:fs';

/** Starts a program of the root package: from `apps/` in a checkout, from `bundle/` after an install from git. */
export async function launch(app) {
  const main = ['apps', 'bundle']
    .map((folder) => new URL(`../../${folder}/${app}/dist/main.js`, import.meta.url))
    .find(existsSync);
  if (main === undefined) {
    console.error(
      `ml-${app} is not built. In a clone, run "npm run pack". In a project, reinstall without --ignore-scripts.`,
    );
    process.exit(1);
  }
  await import(new URL(`../bin/ml-${app}.js`, main));
}
