import { cpSync } from 'node:fs';
import { defineConfig } from 'vite';

/** Vite's list of licences covers only code. */
function copyFontLicenses(): void {
  for (const font of ['inter', 'geist-mono'])
    cpSync(
      new URL(`node_modules/@fontsource-variable/${font}/LICENSE`, import.meta.url),
      new URL(`dist/web/third-party/${font}.txt`, import.meta.url),
    );
}

/** Builds the console in `web/` into `dist/web/`, which the server serves under `/ui/`. */
export default defineConfig({
  root: 'web',
  base: './',
  publicDir: false,
  resolve: { conditions: ['@ml/source', 'module', 'browser'] },
  plugins: [{ name: 'font-licenses', writeBundle: copyFontLicenses }],
  build: {
    license: { fileName: 'third-party/libraries.txt' },
    outDir: '../dist/web',
    emptyOutDir: true,
    target: 'es2025',
    // The Content-Security-Policy allows no inline files but pictures.
    assetsInlineLimit: 0,
    modulePreload: { polyfill: false },
  },
});
