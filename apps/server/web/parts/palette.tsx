import type { JSX, TargetedKeyboardEvent } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { ClusterView } from '../../src/contract/schema/cluster.ts';
import type { InstanceView } from '../../src/contract/schema/instances.ts';
import { goTo, linkTo } from '../address.ts';
import { read } from '../data/api.ts';
import { live } from '../data/live.ts';
import { tasks } from '../data/tasks.ts';
import { useAnswer } from '../data/use-answer.ts';
import { conditionWord, toneOf } from '../model/condition.ts';
import { listedIn } from '../model/missing.ts';
import { Icon, type IconName } from './icon.tsx';

interface Choice {
  readonly text: string;
  readonly about: string;
  readonly href: string;
  readonly icon?: IconName;
}

/** An instance with its ring; without one if that is the ring shown. */
type Found = InstanceView & { readonly from?: string };

const MAX_INSTANCES = 7;
const REFRESH_MS = 5000;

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
  const { answer: others = [] } = useAnswer(
    `rings beside ${live.snapshot.value?.cluster.ring.name}`,
    REFRESH_MS,
    readOtherRings,
  );
  const all = [...(live.snapshot.value ? listedIn(live.snapshot.value) : []), ...others];
  const choices = choicesFor(text.trim(), views, all);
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
      open(typed === text ? choices[chosen] : choicesFor(typed.trim(), views, all)[0]);
    } else return;
    event.preventDefault();
  };
  return (
    // A click on the backdrop has the dialog itself as its target.
    // biome-ignore lint/a11y/useKeyWithClickEvents: Escape closes a dialog
    <dialog
      ref={dialog}
      class="palette"
      aria-label="Find"
      onClose={onClose}
      onClick={({ target }) => target === dialog.current && dialog.current?.close()}
    >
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

async function readOtherRings(signal: AbortSignal): Promise<readonly Found[]> {
  const { rings = [], ring } = live.snapshot.peek()?.cluster ?? {};
  const lists = rings
    .filter(({ name }) => name !== ring?.name)
    .map(async ({ name }) => {
      const [cluster, instances] = await Promise.all([
        read<ClusterView>('cluster', { ring: name }, signal),
        read<readonly InstanceView[]>('instances', { ring: name }, signal),
      ]);
      return listedIn({ cluster, instances }).map((one) => ({ ...one, from: name }));
    });
  return (await Promise.all(lists)).flat();
}

function choicesFor(
  text: string,
  views: readonly { readonly path: string; readonly title: string }[],
  all: readonly Found[],
): readonly Choice[] {
  const wanted = text.toLowerCase();
  // A bare number is more likely a key than a part of an address.
  const mayBeAddress = /[.:]/.test(wanted);
  const matches = all
    .filter((one) =>
      wanted === ''
        ? toneOf(one) === 'bad'
        : one.id.toLowerCase().includes(wanted) || (mayBeAddress && one.addr.includes(wanted)),
    )
    .sort((a, b) => Number(b.id === text) - Number(a.id === text));
  const instances = matches.slice(0, MAX_INSTANCES).map((one) => ({
    text: one.id,
    about: one.from === undefined ? conditionWord(one) : `${conditionWord(one)} in ${one.from}`,
    href: linkTo(`members/${encodeURIComponent(one.id)}`, one.from ? { ring: one.from } : {}),
    icon: toneOf(one),
  }));
  const rest = matches.length - MAX_INSTANCES;
  const more: Choice = {
    text: `${rest} more`,
    about: 'Members',
    href: linkTo('members', text === '' ? { f: 'bad' } : { q: text }),
  };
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
  return [
    ...instances,
    ...(rest > 0 ? [more] : []),
    ...(text === '' ? [] : [{ ...key, ...task }]),
    ...places,
  ];
}
