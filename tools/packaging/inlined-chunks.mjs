// The rolldown configuration of @ml/config.
import { cpSync } from 'node:fs';
import chunks from './chunks.mjs';

// The parts of zod and yaml that @ml/config uses are a twentieth of those packages, and are inlined.
const INLINED = ['zod', 'yaml'];

function copyLicenses() {
  for (const name of INLINED)
    cpSync(`node_modules/${name}/LICENSE`, `dist/third-party/${name}.txt`);
}

export default {
  ...chunks,
  // yaml's build for Node is CommonJS, which cannot be tree-shaken.
  platform: 'neutral',
  output: { ...chunks.output, sourcemap: false, comments: { legal: true, jsdoc: false } },
  plugins: [...chunks.plugins, { name: 'licenses', writeBundle: copyLicenses }],
};
