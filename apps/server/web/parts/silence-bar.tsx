import type { JSX } from 'preact';
import { clock } from '../../src/contract/format.ts';
import { nodeName } from '../../src/verdicts/ring-words.ts';
import { live } from '../data/live.ts';
import { Ago } from './ago.tsx';

/** The node has said nothing for a while: the last state stays, and the page says so. */
export function SilenceBar(): JSX.Element | null {
  const since = live.silentSince.value;
  const cluster = live.snapshot.value?.cluster;
  const self = cluster === undefined ? 'The node' : nodeName(cluster);
  if (since === undefined) return null;
  return (
    <p class="silence" role="status">
      {self} has not answered for{' '}
      <b>
        <Ago since={since} />
      </b>
      . You see the cluster as it was at {clock(since)} UTC. Other nodes have this page too.
    </p>
  );
}
