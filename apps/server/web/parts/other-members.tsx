import type { JSX } from 'preact';
import type { MemberView } from '../../src/contract/schema/instances.ts';
import { compareNames } from '../../src/verdicts/plan/names.ts';
import { read } from '../data/api.ts';
import type { Snapshot } from '../data/snapshot.ts';
import { useAnswer } from '../data/use-answer.ts';
import type { Tone } from '../model/condition.ts';
import { listedIn } from '../model/missing.ts';
import { POD_TONES, podsOf, podWord } from '../model/paths.ts';
import { Empty } from './empty.tsx';
import { Icon } from './icon.tsx';
import { Unanswered } from './unanswered.tsx';

const REFRESH_MS = 3000;
/** A member that is gone is listed this long. Each rollout leaves many behind. */
const GONE_MS = 600_000;
const TONES = { alive: 'ok', suspect: 'warn', dead: 'bad', left: 'move' } as const;

interface Row {
  readonly name: string;
  readonly tone: Tone;
  readonly state: string;
  readonly addr: string;
}

/** The processes that are no instances of the ring shown: other gossip members, and pods that do not gossip. */
export function OtherMembers({
  snapshot,
  filter,
}: {
  readonly snapshot: Snapshot;
  readonly filter: string;
}): JSX.Element {
  const { answer: members, problem } = useAnswer('members', REFRESH_MS, (signal) =>
    read<readonly MemberView[]>('members', {}, signal),
  );
  const { cluster } = snapshot;
  const listed = new Set(listedIn(snapshot).flatMap(({ id, gossip }) => [id, gossip?.name]));
  const gossiping = (members ?? [])
    .filter(({ name, instance = name }) => !listed.has(name) && !listed.has(instance))
    .filter(
      ({ state, since = 0 }) =>
        state === 'alive' || state === 'suspect' || cluster.now - since < GONE_MS,
    )
    .map(
      ({ name, instance = name, state, addr }): Row => ({
        name: name === cluster.self ? `${instance} (this node)` : instance,
        tone: TONES[state],
        state,
        addr,
      }),
    );
  const probed = (cluster.product?.services ?? []).flatMap(({ name, pods }) =>
    pods.map(
      ({ id, ip, trouble }): Row => ({
        name: id === ip ? `${name} at ${ip}` : id,
        tone: trouble === undefined ? 'ok' : 'bad',
        state: trouble ?? 'ready',
        addr: ip,
      }),
    ),
  );
  const matches = ({ name, addr }: Row): boolean =>
    name.toLowerCase().includes(filter) || addr.includes(filter);
  return (
    <>
      {members === undefined && problem !== undefined && (
        <Unanswered what="other members" problem={problem} />
      )}
      <Rows title="Members outside this ring" rows={gossiping.filter(matches)} />
      <Rows title="Pods that do not gossip" rows={probed.filter(matches)} />
    </>
  );
}

/** The pods of one component of a product. */
export function ComponentPods({
  snapshot: { cluster },
  name,
}: {
  readonly snapshot: Snapshot;
  readonly name: string;
}): JSX.Element {
  const pods = cluster.product === undefined ? [] : podsOf(cluster.product, name);
  if (pods.length === 0) return <Empty title={name}>This node knows no pod that runs it.</Empty>;
  const rows = pods.map(
    (pod): Row => ({ name: pod.id, tone: POD_TONES[pod.state], state: podWord(pod), addr: '' }),
  );
  return (
    <section class="grid">
      <h1 class="sub">{name}</h1>
      <Rows title="Pods" rows={rows} />
    </section>
  );
}

function Rows({
  title,
  rows,
}: {
  readonly title: string;
  readonly rows: readonly Row[];
}): JSX.Element | null {
  if (rows.length === 0) return null;
  return (
    <div class="card">
      <div class="card-head">
        <h2>{title}</h2>
        <span class="small mute">{rows.length}</span>
      </div>
      <table aria-label={title}>
        <thead>
          <tr>
            <th>Name</th>
            <th>State</th>
            <th class="wide-only">{rows.some(({ addr }) => addr !== '') && 'Address'}</th>
          </tr>
        </thead>
        <tbody>
          {rows
            .toSorted((a, b) => compareNames(a.name, b.name))
            .map(({ name, tone, state, addr }, at) => (
              <tr key={at}>
                <td class="mono name">{name}</td>
                <td>
                  <span class="state" data-tone={tone}>
                    <Icon name={tone} colour={tone} />
                    {state}
                  </span>
                </td>
                <td class="wide-only mono mute">{addr}</td>
              </tr>
            ))}
        </tbody>
      </table>
    </div>
  );
}
