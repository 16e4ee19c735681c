import type { JSX } from 'preact';
import { address } from '../address.ts';
import { Empty } from '../parts/empty.tsx';

export function NoSuchView(): JSX.Element {
  return (
    <Empty title="No such view">
      The console has nothing at <span class="mono">{address.value.path.join('/')}</span>. Choose a
      view at the top.
    </Empty>
  );
}
