import type { ComponentChildren, JSX } from 'preact';
import { useId, useLayoutEffect, useRef } from 'preact/hooks';
import { type Send, useChange } from './use-change.tsx';

interface ConfirmDialogProps {
  readonly title: ComponentChildren;
  /** The text of the button that confirms. */
  readonly action: string;
  readonly isBlocked?: boolean;
  readonly send: Send;
  readonly onClose: () => void;
  readonly children: ComponentChildren;
}

/** Asks before a change, and sends it. The focus starts on the harmless answer. */
export function ConfirmDialog(props: ConfirmDialogProps): JSX.Element {
  const { title, action, isBlocked = false, send, onClose, children } = props;
  const dialog = useRef<HTMLDialogElement>(null);
  const titleId = useId();
  const { submit, feedback } = useChange();
  useLayoutEffect(() => dialog.current?.showModal(), []);
  const close = (): void => dialog.current?.close();
  return (
    <dialog ref={dialog} aria-labelledby={titleId} onClose={onClose} onClickCapture={ignoreRepeat}>
      <form
        onSubmit={(event) => {
          event.preventDefault();
          void submit(send).then((isDone) => isDone && close());
        }}
      >
        <div class="dialog-body">
          <h2 id={titleId} class="breakable">
            {title}
          </h2>
          {children}
          {feedback}
        </div>
        <div class="dialog-foot">
          <button type="button" class="button" onClick={close}>
            Keep
          </button>
          <button type="submit" class="button danger" disabled={isBlocked}>
            {action}
          </button>
        </div>
      </form>
    </dialog>
  );
}

/** The second half of the double click that opened the dialog is no answer. */
function ignoreRepeat(event: MouseEvent): void {
  if (event.detail < 2 || !(event.target instanceof HTMLButtonElement)) return;
  event.preventDefault();
  event.stopPropagation();
}
