import type { JSX } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { count } from '../../src/contract/format.ts';
import type { ClusterView } from '../../src/contract/schema/cluster.ts';
import type { ForgetRequest, InstanceView } from '../../src/contract/schema/instances.ts';
import { change, urlOf } from '../data/api.ts';
import { drawnRing } from '../data/ring-plan.ts';
import type { Snapshot } from '../data/snapshot.ts';
import { consequencesOf, isAlive } from '../model/forgetting.ts';
import { rangeOf } from '../model/journal.ts';
import { ConfirmDialog } from './confirm-dialog.tsx';
import { Icon } from './icon.tsx';
import { announce } from './status-line.tsx';

/** Instances of a ring, as they were when the user asked to forget them. */
export interface Forgetting {
  readonly snapshot: Snapshot;
  readonly instances: readonly InstanceView[];
}

/** Asks before instances are forgotten, and says what follows. */
export function ForgetDialog({
  snapshot,
  instances,
  onClose,
}: Forgetting & { readonly onClose: () => void }): JSX.Element {
  const [typed, type] = useState('');
  const consequences = useMemo(
    () => consequencesOf(instances, { ...snapshot, plan: drawnRing(snapshot).plan }),
    [snapshot],
  );
  const ring = snapshot.cluster.ring.name;
  const ids = instances.map(({ id }) => id);
  const [first = ''] = ids;
  const who = ids.length === 1 ? first : count(ids.length, 'instance');
  const mustType = instances.some(isAlive);
  const send = async (token: string): Promise<void> => {
    // The node refuses if a heartbeat has arrived since. A live instance sends more, but its name was typed.
    const ifHeartbeat = Math.max(...instances.map((one) => one.ring.heartbeat));
    const request: ForgetRequest = { ring, ids, ...(mustType ? { force: true } : { ifHeartbeat }) };
    await change({ method: 'POST', url: urlOf('forget'), body: JSON.stringify(request) }, token);
    announce(`${who} forgotten here, spreading`);
  };
  return (
    <ConfirmDialog
      title={
        <>
          Forget <span class={ids.length === 1 ? 'mono' : undefined}>{who}</span>?
        </>
      }
      action={ids.length > 1 ? `Forget ${ids.length}` : 'Forget'}
      isBlocked={mustType && typed !== first}
      send={send}
      onClose={onClose}
    >
      <p class="tiny mute">
        {ids.length > 1 && <span class="mono">{rangeOf(ids)}. </span>}In the ring {ring}.
      </p>
      <ul class="consequences">
        {consequences.map(({ tone, title, text }) => (
          <li key={title}>
            <Icon name={tone === 'ok' ? 'check' : tone} colour={tone} />
            <span>
              <b>{title}</b>
              {text}
            </span>
          </li>
        ))}
      </ul>
      {mustType && (
        <label class="small mute typed">
          To do it anyway, type <b class="mono">{first}</b>
          <input
            class="field mono"
            autocomplete="off"
            value={typed}
            onInput={(event) => type(event.currentTarget.value)}
          />
        </label>
      )}
    </ConfirmDialog>
  );
}

/** Asks before the nodes stop waiting for instances that are no longer in the ring. */
export function ForgetMissingDialog({
  cluster,
  ids,
  onClose,
}: {
  readonly cluster: ClusterView;
  readonly ids: readonly string[];
  readonly onClose: () => void;
}): JSX.Element {
  const { name: ring, rf, needed } = cluster.ring;
  const send = async (token: string): Promise<void> => {
    await change(
      { method: 'POST', url: urlOf('forget'), body: JSON.stringify({ ring, ids }) },
      token,
    );
    announce(`${rangeOf(ids)} forgotten here, spreading`);
  };
  return (
    <ConfirmDialog title={`Forget ${rangeOf(ids)}?`} action="Forget" send={send} onClose={onClose}>
      <p class="small mute">
        No keys move, and the restart gate stops waiting.{' '}
        {cluster.total < rf && needed > 1
          ? `The ring stays too small for its ${rf} replicas.`
          : 'The ring counts as complete at its present size.'}{' '}
        A forgotten instance can register again.
      </p>
    </ConfirmDialog>
  );
}
