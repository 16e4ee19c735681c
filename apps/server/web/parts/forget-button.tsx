import { signal } from '@preact/signals';
import type { JSX } from 'preact';
import { chosenRing } from '../address.ts';
import { problemIn } from '../data/api.ts';
import { readSnapshot } from '../data/snapshot.ts';
import { CHANGES_AT } from '../root.ts';
import { ForgetDialog, ForgetMissingDialog, type Forgetting } from './forget-dialog.tsx';
import { announce } from './status-line.tsx';

/** Without `instances`, the `ids` are those of missing instances. */
const asked = signal<(Forgetting & { readonly ids: readonly string[] }) | undefined>(undefined);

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
      const missing = snapshot.cluster.issues
        .flatMap((issue) => (issue.kind === 'missing' ? issue.ids : []))
        .filter((id) => ids.includes(id));
      if (instances.length + missing.length === 0) announce('It has left the ring meanwhile.');
      else asked.value ??= { snapshot, instances, ids: missing };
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
  if (asked.value === undefined) return null;
  const { snapshot, instances, ids } = asked.value;
  return instances.length > 0 ? (
    <ForgetDialog snapshot={snapshot} instances={instances} onClose={close} />
  ) : (
    <ForgetMissingDialog cluster={snapshot.cluster} ids={ids} onClose={close} />
  );
}
