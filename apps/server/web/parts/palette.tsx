import type { JSX, TargetedKeyboardEvent } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { goTo, instanceLink, linkTo } from '../address.ts';
import { live } from '../data/live.ts';
import { tasks } from '../data/tasks.ts';
import { conditionWord, toneOf } from '../model/condition.ts';
import { Icon, type IconName } from './icon.tsx';

interface Choice {
  readonly text: string;
  readonly about: string;
  readonly href: string;
  readonly icon?: IconName;
}

const MAX_INSTANCES = 7;

/** Finds an instance, the owner of any key, or a view. */
export function Palette({
  views,
  onClose,
}: {
  readonly views: readonly { readonly path: string; readonly title: string }[];
  readonly onClose: () => void;
}): JSX.Element {
  const dialog = useRef<HTMLDialogElement>(null);
  const [text, setText] = useState('');
  const [index, setIndex] = useState(0);
  // Before the next key arrives: it belongs to the search already.
  useLayoutEffect(() => dialog.current?.showModal(), []);
  const choices = choicesFor(text.trim(), views);
  const chosen = Math.min(index, choices.length - 1);
  const open = (choice: Choice | undefined): void => {
    if (choice === undefined) return;
    dialog.current?.close();
    goTo(choice.href);
  };
  const onKeyDown = (event: TargetedKeyboardEvent<HTMLInputElement>): void => {
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    if (step !== undefined) setIndex((chosen + step + choices.length) % choices.length);
    else if (event.key === 'Enter') {
      // Who types fast presses Enter before the list has followed.
      const typed = event.currentTarget.value;
      open(typed === text ? choices[chosen] : choicesFor(typed.trim(), views)[0]);
    } else return;
    event.preventDefault();
  };
  return (
    <dialog ref={dialog} class="palette" aria-label="Find" onClose={onClose}>
      <input
        role="combobox"
        aria-label="Instance, address, or any key"
        aria-expanded="true"
        aria-controls="choices"
        aria-activedescendant={`choice-${chosen}`}
        placeholder="Instance, address, or any key"
        autocomplete="off"
        spellcheck={false}
        value={text}
        onInput={(event) => {
          setText(event.currentTarget.value);
          setIndex(0);
        }}
        onKeyDown={onKeyDown}
      />
      <div id="choices" role="listbox" aria-label="Found">
        {choices.map((choice, i) => (
          // The keyboard chooses through the text field.
          // biome-ignore lint/a11y/useKeyWithClickEvents: see above
          <div
            key={choice.href}
            id={`choice-${i}`}
            role="option"
            tabIndex={-1}
            aria-selected={i === chosen}
            onClick={() => open(choice)}
          >
            {choice.icon !== undefined && <Icon name={choice.icon} />}
            {choice.text}
            <span>{choice.about}</span>
          </div>
        ))}
      </div>
    </dialog>
  );
}

function choicesFor(
  text: string,
  views: readonly { readonly path: string; readonly title: string }[],
): readonly Choice[] {
  const wanted = text.toLowerCase();
  const instances = (live.snapshot.value?.instances ?? [])
    .filter((one) =>
      wanted === ''
        ? toneOf(one) === 'bad'
        : one.id.toLowerCase().includes(wanted) || one.addr.includes(wanted),
    )
    .slice(0, MAX_INSTANCES)
    .map((one) => ({
      text: one.id,
      about: conditionWord(one),
      href: instanceLink(one.id),
      icon: toneOf(one),
    }));
  const key: Choice = {
    text: `Who holds “${text}”?`,
    about: 'Ring',
    href: linkTo('ring', { key: text }),
    icon: 'find',
  };
  const task = tasks.view.value && {
    text: `Who runs “${text}”?`,
    about: 'Tasks',
    href: linkTo('', { task: text }),
  };
  const places = views
    .filter(({ title }) => title.toLowerCase().includes(wanted))
    .map(({ path, title }) => ({ text: title, about: '', href: linkTo(path) }));
  return [...instances, ...(text === '' ? [] : [{ ...key, ...task }]), ...places];
}
