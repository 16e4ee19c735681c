import type { JSX } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { indented } from '../data/draft.ts';
import type { ListedValue } from '../model/value-list.ts';
import { KeyName } from './key-name.tsx';

const WORDS = {
  ephemeral: {
    label: 'Ephemeral value, as JSON',
    absent: 'This key has no ephemeral value now.',
    hint: 'Change it with ml-server kv put --ttl, or end it with ml-server kv delete --ephemeral.',
  },
  counter: {
    label: 'Total of the counter',
    absent: 'This key has no counter now.',
    hint: 'Change it with ml-server counter add, or reset it with ml-server counter delete.',
  },
} as const;

/** An ephemeral value or a counter in full. Programs write those, so the console only shows them. */
export function ValueDetails({
  kind,
  name,
  value,
}: {
  readonly kind: keyof typeof WORDS;
  readonly name: string;
  readonly value: ListedValue | undefined;
}): JSX.Element {
  const card = useRef<HTMLElement>(null);
  useLayoutEffect(() => {
    card.current?.focus({ preventScroll: true });
    card.current?.scrollIntoView({ block: 'nearest' });
  }, [kind, name]);
  const { label, absent, hint } = WORDS[kind];
  return (
    <section ref={card} tabIndex={-1} class="card value-editor" aria-label="Details">
      <div class="card-head underlined wrap">
        <h2 class="mono breakable">
          <KeyName name={name} />
        </h2>
        <span class="small mute">{value?.about}</span>
      </div>
      <div class="pad">
        {value === undefined ? (
          <p class="small mute">{absent}</p>
        ) : (
          <label class="small mute typed">
            {label}
            <textarea class="field mono" readOnly value={indented(value.json)} />
          </label>
        )}
      </div>
      <p class="dialog-foot small mute">{hint}</p>
    </section>
  );
}
