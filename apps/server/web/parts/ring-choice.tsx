import type { JSX } from 'preact';
import type { ClusterView } from '../../src/contract/schema/cluster.ts';
import { address, goTo } from '../address.ts';
import { ROOT } from '../root.ts';

/** Chooses the ring that all views show. */
export function RingChoice({ cluster }: { readonly cluster: ClusterView }): JSX.Element {
  const { label, ring, rings } = cluster;
  const choose = (name: string): void => {
    const choices = new URLSearchParams(address.value.choices);
    // What else is chosen belongs to the other ring.
    for (const key of [...choices.keys()]) choices.delete(key);
    if (name !== rings[0]?.name) choices.set('ring', name);
    const [view = ''] = address.value.path;
    goTo(`${ROOT}ui/${view}${choices.size > 0 ? `?${choices}` : ''}`);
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
          value={ring.name}
          onChange={(event) => choose(event.currentTarget.value)}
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
