import { type Signal, signal } from '@preact/signals';
import { type Address, address, askBeforeLeaving } from '../address.ts';
import type { Json } from './values.ts';

/** What has been typed into the value editor, and is not saved. */
export interface Draft {
  readonly key: string;
  readonly text: string;
  /** The value that the typing began from. */
  readonly base: Json;
  /** The JSON of the last save that got no answer. The node may have made it. */
  readonly unanswered?: Json;
}

/** It lives outside the editor, which goes away whenever the node refuses a request. */
export const draft: Signal<Draft | undefined> = signal(undefined);

/** Drops the draft if its author agrees. Returns whether it is gone. */
export function discardDraft(): boolean {
  if (isUnsaved() && !confirm('Discard your edit? It is not saved.')) return false;
  draft.value = undefined;
  return true;
}

/** Asks before a link, the back button or a reload takes the draft away. */
export function guardDraft(): void {
  const editorOf = ({ path, choices }: Address): string =>
    JSON.stringify([path[0], choices.get('k'), choices.get('kind')]);
  askBeforeLeaving((next) => editorOf(next) === editorOf(address.peek()) || discardDraft());
  addEventListener('beforeunload', (event) => {
    if (isUnsaved()) event.preventDefault();
  });
}

/** A value as the editor shows it. */
export function indented(json: Json): string {
  return json === undefined ? '' : JSON.stringify(JSON.parse(json), null, 2);
}

function isUnsaved(): boolean {
  const now = draft.peek();
  if (now === undefined) return false;
  return now.text !== indented(now.base) || now.key !== (address.peek().choices.get('k') ?? '');
}
