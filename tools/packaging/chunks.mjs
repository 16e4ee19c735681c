import { readFileSync } from 'node:fs';

const { exports } = JSON.parse(readFileSync('package.json', 'utf8'));
const sources = Object.values(exports).map((files) => files['@ml/source']);

// The rolldown configuration of the package in the working directory. Node's import time grows with the number of files, so
// the package ships as a few chunks, which its entry points share.
export default {
  input: Object.fromEntries(
    sources.map((file) => [file.slice('./src/'.length, -'.ts'.length), file]),
  ),
  external: /^(@ml\/|node:)/,
  tsconfig: 'tsconfig.build.json',
  transform: { target: 'es2023' },
  output: {
    dir: 'dist',
    cleanDir: true,
    sourcemap: true,
    sourcemapExcludeSources: true,
    // The simulator evaluates `node.js` for each process, and this class is hot. Beside the other timers, all share it.
    codeSplitting: {
      includeDependenciesRecursively: false,
      groups: [{ name: 'timers', test: /(deadline|repeating)-timer\.ts$/ }],
    },
  },
};
