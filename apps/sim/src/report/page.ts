import { escapeHtml } from '@ml/runtime/internal';
import type { Table } from './model.ts';
import { pageStyle } from './node-assets.ts';

/** The page loads nothing and sends nothing. */
const POLICY =
  "default-src 'none'; style-src 'unsafe-inline'; script-src 'unsafe-inline'; font-src data:; img-src data:";

/** A self-contained HTML file. `parts` are HTML. */
export function pageHtml(title: string, parts: readonly string[]): string {
  return `<!doctype html>
<html lang="en"><head><meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="${POLICY}">
<title>${escapeHtml(title)} · ml-sim</title><link rel="icon" href="data:,">
<style>${pageStyle()}</style></head><body>
<header><div><b>ml-sim</b><span>/</span>${escapeHtml(title)}</div></header>
<main>
${parts.join('\n')}
</main></body></html>
`;
}

/** An element with this text, and perhaps a class. */
export function tagged(tag: string, text: string, name = ''): string {
  return `<${tag}${name && ` class="${name}"`}>${escapeHtml(text)}</${tag}>`;
}

/** A card with a table. */
export function tableHtml({
  title,
  rows: [head = [], ...body],
  classOf,
  notes = [],
}: Table): string {
  const rows = [
    // A setting's name may wrap after a dot or an underscore.
    head.map((text) => tagged('th', text).replace(/(?<=[a-z][._])(?=[a-z])/g, '<wbr>')),
    ...body.map((texts, row) =>
      texts.map((text, column) => tagged('td', text, classOf?.(row, column))),
    ),
  ].map((cells) => `<tr>${cells.join('')}</tr>`);
  const name = escapeHtml(title);
  return `<section class="card"><h2>${name}</h2><div class="scroll" tabindex="0" role="region" aria-label="${name}"><table>${rows.join('')}</table></div>${notes.map((text) => tagged('p', text, 'note')).join('')}</section>`;
}
