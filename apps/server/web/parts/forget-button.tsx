import { signal } from '@preact/signals';
import type { JSX } from 'preact';
import { chosenRing } from '../address.ts';
import { problemIn } from '../data/api.ts';
import { readSnapshot } from '../data/snapshot.ts';
import { CHANGES_AT } from '../root.ts';
import { ForgetDialog, type Forgetting } from './forget-dialog.tsx';
import { announce } from './status-line.tsx';

const asked = signal<Forgetting | undefined>(undefined);

/** Opens the dialog that forgets instances. A read-only port says where that is possible instead. */
export function ForgetButton({
  ids,
  ring = chosenRing.value,
}: {
  readonly ids: readonly string[];
  readonly ring?: string | undefined;
}): JSX.Element {
  if (CHANGES_AT !== undefined) {
    return (
      <span class="tiny mute read-only">
        Read-only. Forget at <span class="mono">{CHANGES_AT}</span>
      </span>
    );
  }
  const open = async (): Promise<void> => {
    try {
      const snapshot = await readSnapshot({ ring });
      const instances = snapshot.instances.filter(({ id }) => ids.includes(id));
      if (instances.length === 0) announce('It has left the ring meanwhile.');
      else asked.value ??= { snapshot, instances };
    } catch (error) {
      announce(problemIn(error).detail);
    }
  };
  return (
    <button type="button" class="button" onClick={() => void open()}>
      Forget…
    </button>
  );
}

/** The dialog of all buttons. It stays open when the row that held its button changes. */
export function ForgetQuestion(): JSX.Element | null {
  const close = (): void => {
    asked.value = undefined;
  };
  return asked.value === undefined ? null : <ForgetDialog {...asked.value} onClose={close} />;
}
