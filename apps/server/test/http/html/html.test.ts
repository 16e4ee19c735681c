import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { html, raw } from '../../../src/http/html/html.ts';

test('values are escaped in text and in quoted attributes', () => {
  expect(html`<a title="${`"'<>&`}">${'<script>'}</a>`.text).toBe(
    '<a title="&#34;&#39;&#60;&#62;&#38;">&#60;script&#62;</a>',
  );
});

test('HTML is not escaped, arrays are joined, undefined and false are left out', () => {
  expect(html`${[html`<b>`, raw('<i>'), 1, undefined, false]}`.text).toBe('<b><i>1');
});

test('no string can open a tag, an attribute or an entity', async () => {
  await fc.assert(
    fc.property(fc.string(), (text) => {
      const { text: out } = html`${text}`;
      expect(out).not.toMatch(/[<>"']/);
      expect(out.replace(/&#\d+;/g, '')).not.toContain('&');
    }),
  );
});
