import { cpSync } from 'node:fs';
import chunks from '../../tools/packaging/chunks.mjs';

// Programs of the first release reach this package through the dependencies of the others, so every library installs it.
// The parts of zod and yaml that it uses are a twentieth of those packages, and are inlined.
const INLINED = ['zod', 'yaml'];

function copyLicenses() {
  for (const name of INLINED)
    cpSync(`node_modules/${name}/LICENSE`, `dist/third-party/${name}.txt`);
}

// biome-ignore lint/style/noDefaultExport: rolldown reads the default export
export default {
  ...chunks,
  // yaml's build for Node is CommonJS, which cannot be tree-shaken.
  platform: 'neutral',
  output: { ...chunks.output, sourcemap: false, comments: { legal: true, jsdoc: false } },
  plugins: [...chunks.plugins, { name: 'licenses', writeBundle: copyLicenses }],
};
