import type { ComponentChildren, JSX } from 'preact';
import { useState } from 'preact/hooks';

/** Longer lists and objects are truncated until the user expands them. */
const MAX_LIST = 3;
const MAX_FIELDS = 20;

/** A value as indented JSON, with long parts truncated. */
export function JsonValue({ value }: { readonly value: unknown }): JSX.Element {
  return (
    // Long values scroll, so the keyboard must reach them.
    // biome-ignore lint/a11y/noNoninteractiveTabindex: see above
    <pre class="json" tabIndex={0}>
      <Node value={value} indent="" />
    </pre>
  );
}

function Node({
  value,
  indent,
}: {
  readonly value: unknown;
  readonly indent: string;
}): JSX.Element {
  if (JSON.isRawJSON(value)) return <span data-json="number">{JSON.stringify(value)}</span>;
  if (Array.isArray(value)) return <List items={value} indent={indent} />;
  if (typeof value === 'object' && value !== null) {
    return <Fields fields={Object.entries(value)} indent={indent} />;
  }
  return <span data-json={typeof value}>{JSON.stringify(value)}</span>;
}

function List({
  items,
  indent,
}: {
  readonly items: readonly unknown[];
  readonly indent: string;
}): JSX.Element {
  const isFlat = items.every((item) => typeof item !== 'object');
  const separator = isFlat ? ', ' : `,\n${indent}  `;
  return (
    <Cut
      items={items}
      max={isFlat ? MAX_LIST : MAX_FIELDS}
      separator={separator}
      ends={isFlat ? ['[', ']'] : [`[\n${indent}  `, `\n${indent}]`]}
      render={(item) => <Node value={item} indent={`${indent}  `} />}
    />
  );
}

function Fields({
  fields,
  indent,
}: {
  readonly fields: readonly (readonly [string, unknown])[];
  readonly indent: string;
}): JSX.Element {
  if (fields.length === 0) return <>{'{}'}</>;
  return (
    <Cut
      items={fields}
      max={MAX_FIELDS}
      separator={`,\n${indent}  `}
      ends={[`{\n${indent}  `, `\n${indent}}`]}
      render={([name, value]) => (
        <>
          <span data-json="name">{JSON.stringify(name)}</span>:{' '}
          <Node value={value} indent={`${indent}  `} />
        </>
      )}
    />
  );
}

function Cut<T>({
  items,
  max,
  separator,
  ends: [start, end],
  render,
}: {
  readonly items: readonly T[];
  readonly max: number;
  readonly separator: string;
  readonly ends: readonly [string, string];
  readonly render: (item: T) => ComponentChildren;
}): JSX.Element {
  const [isWhole, show] = useState(false);
  const shown = isWhole ? items : items.slice(0, max);
  const hidden = items.length - shown.length;
  return (
    <>
      {start}
      {shown.map((item, i) => (
        <span key={i}>
          {i > 0 && separator}
          {render(item)}
        </span>
      ))}
      {hidden > 0 && (
        <>
          {separator}
          <button type="button" class="more" onClick={() => show(true)}>
            … {hidden} more
          </button>
        </>
      )}
      {end}
    </>
  );
}
