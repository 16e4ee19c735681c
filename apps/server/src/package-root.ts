/** `src/`, or `dist/` for the compiled files and the chunks of the binary. */
export const CODE_FOLDER: URL = new URL('./', import.meta.url);

/** The folder of `@ml/server`. */
export const PACKAGE_ROOT: URL = new URL('../', CODE_FOLDER);
