import { readFileSync } from 'node:fs';

const { exports } = JSON.parse(readFileSync(new URL('package.json', import.meta.url), 'utf8'));
const sources = Object.values(exports).map((files) => files['@ml/source']);

// The root re-exports nearly every module for programs of the first release, and Node's import time grows with the
// number of files. So the package ships as a few chunks, which its entry points share.
// biome-ignore lint/style/noDefaultExport: rolldown reads the default export
export default {
  input: Object.fromEntries(
    sources.map((file) => [file.slice('./src/'.length, -'.ts'.length), file]),
  ),
  external: /^(@ml\/|node:)/,
  tsconfig: 'tsconfig.build.json',
  transform: { target: 'es2023' },
  output: { dir: 'dist', cleanDir: true, sourcemap: true, sourcemapExcludeSources: true },
};
