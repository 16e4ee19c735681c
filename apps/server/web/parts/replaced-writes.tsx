import type { JSX } from 'preact';
import { linkTo } from '../address.ts';
import { dismissWrite, values } from '../data/values.ts';
import { KeyName } from './key-name.tsx';

/** Tells the user, in any view, of each write of theirs that has lost against another. */
export function ReplacedWrites(): JSX.Element {
  return (
    <>
      {values.replaced.value.map(({ key, json }) => (
        <section key={key} class="card pad replaced" role="alert">
          <div class="row spread wrap">
            <b class="breakable">
              Your {json === undefined ? 'deletion' : 'save'} of{' '}
              <a class="link" href={linkTo('values', { k: key })}>
                <KeyName name={key} />
              </a>{' '}
              was replaced by another write.
            </b>
            <button type="button" class="button" onClick={() => dismissWrite(key)}>
              Dismiss
            </button>
          </div>
          {json !== undefined && (
            <label class="small typed">
              What you saved
              <textarea class="field mono" readOnly value={json} />
            </label>
          )}
        </section>
      ))}
    </>
  );
}
