// The rolldown configuration of `ml-server`'s binary. Unbundled, the server loads about 800 files, which takes most of its start.
import type { RolldownOptions } from 'rolldown';

import { copyLicenses } from './licenses.ts';

/** Only `-log.format=json` loads pino. The others serve parts of Fastify that the binary never calls. */
const NOT_BUNDLED =
  /^(pino|light-my-request|@fastify\/(ajv-compiler|fast-json-stringify-compiler))$/;

const config: RolldownOptions = {
  input: 'src/main.ts',
  platform: 'node',
  external: NOT_BUNDLED,
  tsconfig: 'tsconfig.build.json',
  transform: { target: 'es2023' },
  plugins: [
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
      compress: false,
      mangle: false,
      codegen: { removeWhitespace: false, asciiOnly: true },
    },
  },
};

export default config;
