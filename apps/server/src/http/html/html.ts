import { escapeHtml } from '@ml/runtime/internal';

/** Text that is HTML. Only {@link html} and {@link raw} make it. */
export class Html {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

/** What a template takes. Strings are escaped and arrays are joined; `undefined` and `false` give nothing. */
export type HtmlValue = string | number | Html | undefined | false | readonly HtmlValue[];

/** Makes HTML from a template. Values that are not HTML are escaped, for text and for attributes in quotes. */
export function html(strings: TemplateStringsArray, ...values: readonly HtmlValue[]): Html {
  return new Html(
    strings
      .map((text, index) => text + (index < values.length ? render(values[index]) : ''))
      .join(''),
  );
}

/** Takes a string for HTML. Only for constants of this program, never for text from users or other members. */
export function raw(text: string): Html {
  return new Html(text);
}

function render(value: HtmlValue): string {
  if (value === undefined || value === false) return '';
  if (value instanceof Html) return value.text;
  if (typeof value === 'object') return value.map(render).join('');
  return escapeHtml(String(value));
}
