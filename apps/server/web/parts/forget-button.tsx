import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { CHANGES_AT } from '../root.ts';
import { ForgetDialog } from './forget-dialog.tsx';

/** Opens the dialog that forgets instances. A read-only port says where that is possible instead. */
export function ForgetButton({ ids }: { readonly ids: readonly string[] }): JSX.Element {
  const [isOpen, open] = useState(false);
  if (CHANGES_AT !== undefined) {
    return (
      <span class="tiny mute read-only">
        Read-only. Forget at <span class="mono">{CHANGES_AT}</span>
      </span>
    );
  }
  return (
    <>
      <button type="button" class="button" onClick={() => open(true)}>
        Forget…
      </button>
      {isOpen && <ForgetDialog ids={ids} onClose={() => open(false)} />}
    </>
  );
}
