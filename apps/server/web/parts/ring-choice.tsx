import type { JSX } from 'preact';
import type { ClusterView } from '../../src/contract/schema/cluster.ts';
import { address, chosenRing, goTo, linkTo } from '../address.ts';

/** Chooses the ring that all views show. */
export function RingChoice({ cluster }: { readonly cluster: ClusterView }): JSX.Element {
  const { label, ring, rings } = cluster;
  const choose = (name: string): void => {
    // What else is chosen belongs to the other ring.
    const [view = ''] = address.value.path;
    goTo(linkTo(view, { ring: name === rings[0]?.name ? undefined : name }));
  };
  return (
    <span class="where">
      {label !== '' && (
        <>
          <i>/</i> {label}
        </>
      )}{' '}
      <i>/</i>{' '}
      {rings.length < 2 ? (
        ring.name
      ) : (
        <select
          aria-label="Ring"
          value={chosenRing.value ?? rings[0]?.name}
          onChange={({ currentTarget }) => {
            choose(currentTarget.value);
            // The user may have chosen to stay with a draft.
            currentTarget.value = chosenRing.value ?? rings[0]?.name ?? '';
          }}
        >
          {rings.map(({ name }) => (
            <option key={name} value={name}>
              {name}
            </option>
          ))}
        </select>
      )}
    </span>
  );
}
