import type { JSX } from 'preact';

/** A key, in quotes if it has white space that would not be seen. */
export function KeyName({ name }: { readonly name: string }): JSX.Element {
  return <span class="mono key-name">{hidesSpace(name) ? `"${name}"` : name}</span>;
}

export function hidesSpace(name: string): boolean {
  return /^\s|\s$|\s\s/.test(name);
}
