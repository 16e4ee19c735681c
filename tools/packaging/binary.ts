// The rolldown configuration of `ml-server`'s binary. Unbundled, the server loads about 800 files, which takes most of its start.
import { readdirSync, rmSync } from 'node:fs';

import type { RolldownOptions } from 'rolldown';

import { copyLicenses } from './licenses.ts';

/** Only `-log.format=json` loads pino. The others serve parts of Fastify that the binary never calls. */
const NOT_BUNDLED =
  /^(pino|light-my-request|@fastify\/(ajv-compiler|fast-json-stringify-compiler))$/;

/** The chunks share `dist` with the compiled modules that the simulator imports, so the folder cannot be emptied. */
function removeOldChunks(): void {
  for (const file of readdirSync('dist')) if (/^main\d*\./.test(file)) rmSync(`dist/${file}`);
}

const config: RolldownOptions = {
  input: 'src/main.ts',
  platform: 'node',
  // From our sources, as the build of @ml/config has its own copies of zod and yaml.
  resolve: { conditionNames: ['@ml/source', 'node', 'import', 'default'] },
  external: NOT_BUNDLED,
  tsconfig: 'tsconfig.build.json',
  transform: { target: 'es2025' },
  plugins: [
    { name: 'clean', buildStart: removeOldChunks },
    {
      name: 'licenses',
      writeBundle: (_output, files) => copyLicenses(Object.values(files), 'dist'),
    },
  ],
  output: {
    dir: 'dist',
    chunkFileNames: 'main.[name].js',
    // An `MlError` is named after its class.
    keepNames: true,
    comments: false,
    // V8 keeps the text of each file in memory, with two bytes for each character unless all are ASCII.
    minify: {
      compress: true,
      // Functions and classes keep their names, for stack traces.
      mangle: { keepNames: true },
      codegen: { removeWhitespace: false, asciiOnly: true },
    },
  },
};

export default config;
