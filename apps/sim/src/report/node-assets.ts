import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';

const FONTS = [
  ['Inter', '@fontsource-variable/inter/files/inter-latin-wght-normal.woff2'],
  ['Geist Mono', '@fontsource-variable/geist-mono/files/geist-mono-latin-wght-normal.woff2'],
] as const;

const ofPackage = (path: string): Buffer =>
  readFileSync(createRequire(import.meta.url).resolve(path));
const ofPage = (name: string): string =>
  readFileSync(new URL(`../../page/${name}`, import.meta.url), 'utf8');

/** The style sheet of a report, with its fonts. */
export function pageStyle(): string {
  const fonts = FONTS.map(
    ([family, path]) =>
      `@font-face{font-family:"${family}";font-weight:100 900;src:url(data:font/woff2;base64,${ofPackage(path).toString('base64')})}`,
  );
  return [...fonts, ofPackage('uplot/dist/uPlot.min.css'), ofPage('report.css')].join('\n');
}

/** The scripts that draw a timeline: uPlot, and the page's own module. */
export function pageScripts(): string {
  const plotting = ofPackage('uplot/dist/uPlot.iife.min.js');
  return `<script>${plotting}</script>\n<script type="module">${ofPage('report.js')}</script>`;
}
