import { readFileSync } from 'node:fs';

const { packageManager } = JSON.parse(
  readFileSync(new URL('../../package.json', import.meta.url), 'utf8'),
);

/** A shell command for the exact pnpm that the root names, on a machine that has only npm. */
export const PNPM = `npx --yes ${packageManager.split('+')[0]}`;

/** The flags with which pnpm and turbo select the published packages. */
export const PUBLISHED = '--filter="./packages/*" --filter="./apps/*"';
