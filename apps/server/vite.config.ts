import { defineConfig } from 'vite';

/** Builds the console in `web/` into `dist/web/`, which the server serves under `/ui/`. */
export default defineConfig({
  root: 'web',
  base: './',
  publicDir: false,
  resolve: { conditions: ['@ml/source', 'module', 'browser'] },
  build: {
    outDir: '../dist/web',
    emptyOutDir: true,
    target: 'es2023',
    // The Content-Security-Policy allows no inline files but pictures.
    assetsInlineLimit: 0,
    modulePreload: { polyfill: false },
  },
});
