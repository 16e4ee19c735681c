import type { JSX } from 'preact';
import { useLayoutEffect, useState } from 'preact/hooks';
import { count, hex } from '../../src/contract/format.ts';
import type { OwnersView } from '../../src/contract/schema/owners.ts';
import { keyUse, named } from '../../src/verdicts/ring-words.ts';
import { address, goTo, instanceLink, linkTo } from '../address.ts';
import type { DrawnRing } from '../data/ring-plan.ts';
import type { Snapshot } from '../data/snapshot.ts';
import { tasks } from '../data/tasks.ts';
import { CloseUp } from '../drawings/close-up.tsx';
import { conditionWord, toneOf } from '../model/condition.ts';
import { TOKEN_SPACE } from '../model/tracks.ts';
import { Icon } from './icon.tsx';
import { Assumed } from './settings.tsx';

const EXAMPLES = ['tenant-42/login', 'tenant-42/checkout', 'anonymous/profiles'];
/** The form of a series, by hash. An example would mislead: it would lack some labels of any real series. */
const SERIES_FORMS: Readonly<Record<string, string>> = {
  'tenant-labels': '{name="value", … all its labels}',
  'mimir-series': 'metric{name="value", … all its labels}',
};
/** A key for each other hash that takes no plain strings. */
const EXAMPLE_OF: Readonly<Record<string, string>> = {
  'trace-id': '4bf92f3577b34da6a3ce929d0e0e4736',
  'block-id': '01HQ3V5N8Y4T2K7M9P6R1S0WXZ',
};
/** More skipped instances than this are only counted. */
const MAX_SKIPPED = 6;

interface KeySearchProps {
  readonly text: string | undefined;
  readonly owners: OwnersView | undefined;
  readonly problem: string | undefined;
  readonly drawn: DrawnRing | undefined;
  /** A token whose keys cannot be written, if there is one. */
  readonly lostAt: number | undefined;
  readonly snapshot: Snapshot;
}

/** Whether the address names a token, as the page writes one, instead of a key. */
export function asksForToken(): boolean {
  const { choices } = address.value;
  return /^0x[0-9a-f]{8}$/i.test(choices.get('key') ?? '') && choices.get('as') !== 'key';
}

/** The question "Who holds this key?" and its answer. */
export function KeySearch(props: KeySearchProps): JSX.Element {
  const { text = '', owners, problem, drawn, lostAt, snapshot } = props;
  const [typed, type] = useState(text);
  const askedTenant = address.value.choices.get('tenant') ?? '';
  const [tenant, setTenant] = useState(askedTenant);
  useLayoutEffect(() => type(text), [text]);
  useLayoutEffect(() => setTenant(askedTenant), [askedTenant]);
  const hash = snapshot.cluster.ring.settings?.find(({ name }) => name === 'key hash')?.value ?? '';
  const [example, seriesForm] = [EXAMPLE_OF[hash], SERIES_FORMS[hash]];
  const examples = seriesForm ? [] : example ? [example] : EXAMPLES;
  const linkOf = (key: string | undefined): string =>
    linkTo('ring', { key, tenant: tenant || undefined });
  return (
    <section class="card pad first">
      <h2>
        <label for="key">Who holds this key?</label>
      </h2>
      {tasks.view.value !== undefined && (
        <p class="small mute hint">
          This finds a key's replicas. Its task may run elsewhere:{' '}
          <a class="link" href={linkTo('', { task: text || undefined })}>
            find its worker
          </a>
          .
        </p>
      )}
      {(seriesForm !== undefined || hash === 'trace-id') && (
        <input
          class="field mono tenant"
          form="key-form"
          aria-label="Tenant"
          placeholder="tenant"
          autocomplete="off"
          spellcheck={false}
          value={tenant}
          onInput={(event) => setTenant(event.currentTarget.value)}
        />
      )}
      <form
        id="key-form"
        class="row key-form"
        onSubmit={(event) => {
          event.preventDefault();
          goTo(linkOf(typed === '' ? examples[0] : typed));
        }}
      >
        <input
          id="key"
          class="field mono"
          autocomplete="off"
          spellcheck={false}
          placeholder={seriesForm ?? examples[0]}
          value={typed}
          onInput={(event) => type(event.currentTarget.value)}
        />
        <button type="submit" class="button strong">
          Find
        </button>
      </form>
      {text === '' && (
        <>
          <div class="chips examples">
            {examples.map((key) => (
              <a key={key} class="chip mono" href={linkOf(key)}>
                {key}
              </a>
            ))}
            {lostAt !== undefined && (
              <a
                class="chip bad"
                href={linkTo('ring', { key: hex(Math.floor(lostAt * TOKEN_SPACE)) })}
              >
                one that cannot be {keyUse(snapshot.cluster.ring)}
              </a>
            )}
          </div>
          <p class="small mute hint">
            {seriesForm === undefined
              ? 'Type a key as your clients send it'
              : 'Paste a series with all the labels that a query shows for it'}
            , or a token as 0x and eight hex digits.
            {snapshot.cluster.partitions === undefined && ' Or click anywhere on the ring.'}
          </p>
        </>
      )}
      {asksForToken() && (
        <p class="small mute hint">
          This is read as a token.{' '}
          <a
            class="link"
            href={linkTo('ring', { key: text, tenant: tenant || undefined, as: 'key' })}
          >
            Look it up as a key
          </a>
        </p>
      )}
      {problem !== undefined && (
        <p class="refusal" role="alert">
          {problem}
        </p>
      )}
      {owners !== undefined && problem === undefined && (
        <div aria-live="polite">
          <Answer owners={owners} snapshot={snapshot} />
          {seriesForm !== undefined && !asksForToken() && (
            <p class="small mute">
              That holds only for a series with exactly these labels. One more label gives it other
              replicas.
            </p>
          )}
          <Assumed text={owners.assumed} />
          <Assumed text={owners.note} />
          {drawn !== undefined && owners.partition === undefined && (
            <CloseUp owners={owners} drawn={drawn} instances={snapshot.instances} />
          )}
          <Walk owners={owners} snapshot={snapshot} />
        </div>
      )}
    </section>
  );
}

function Answer({
  owners: { healthy: inRing, needed, walk, partition },
  snapshot: { cluster, instances },
}: {
  readonly owners: OwnersView;
  readonly snapshot: Snapshot;
}): JSX.Element {
  const { zoneAware } = cluster.ring;
  const total = walk.filter((step) => 'replica' in step).length;
  // The ring goes by heartbeats, and so notices a dead process much later than gossip does.
  const down = new Set(instances.filter((one) => toneOf(one) === 'bad').map(({ id }) => id));
  const lost = walk.flatMap((step) =>
    'replica' in step && step.healthy && down.has(step.id) ? step.id : [],
  );
  const healthy = inRing - lost.length;
  const works = healthy >= needed;
  // A stand-in makes the set of replicas larger, and so the majority that a write needs.
  const hasStandIn = walk.some((step) => 'skipped' in step && step.skipped === 'state');
  const isAre = (one: boolean): string => (one ? 'is' : 'are');
  const counted = `${healthy} of ${count(total, 'replica')} ${isAre(healthy === 1 || total === 1)} healthy, ${needed} ${isAre(needed === 1)} needed.`;
  const all = total === 1 ? 'Its replica is healthy' : `All ${total} replicas are healthy`;
  return (
    <>
      <p class="small key-answer">
        <Icon name={works ? 'check' : 'bad'} colour={works ? 'ok' : 'bad'} />
        <b>
          {partition !== undefined && `Partition ${partition}. `}
          {works &&
            healthy === total &&
            `${all}${hasStandIn ? ', and all are needed while an instance joins or leaves' : ''}.`}
          {works && healthy < total && `Works: ${counted}`}
          {!works &&
            `Cannot be ${partition === undefined ? keyUse(cluster.ring) : 'read'}: ${counted}`}
        </b>
      </p>
      {lost.length > 0 && (
        <p class="small mute">
          Gossip has lost {named(lost)}. The ring still names {lost.length === 1 ? 'it' : 'them'}{' '}
          until the heartbeat timeout has passed.
        </p>
      )}
      {inRing < needed && partition === undefined && (
        <p class="small mute">
          Clients see “at least {needed} live replicas required
          {zoneAware && ' across different availability zones'}, could only find {inRing}”.
        </p>
      )}
    </>
  );
}

const REASONS = {
  zone: (zone: string) => `${zone} has its replica`,
  same: () => 'has this key already',
  state: (_zone: string, state: string) => `is ${state}, so the next one stands in`,
};

/** The instances along the ring, from the key to its last replica. */
function Walk({
  owners: { walk },
  snapshot: { instances },
}: {
  readonly owners: OwnersView;
  readonly snapshot: Snapshot;
}): JSX.Element {
  const byId = new Map(instances.map((instance) => [instance.id, instance]));
  const skipped = walk.filter((step) => !('replica' in step));
  const hidden = new Set(skipped.slice(MAX_SKIPPED));
  return (
    <ol class="walk">
      {walk
        .filter((step) => !hidden.has(step))
        .map((step) => {
          const instance = byId.get(step.id);
          const tone = instance === undefined ? 'ok' : toneOf(instance);
          return 'replica' in step ? (
            <li key={step.id}>
              <span class="step" data-healthy={step.healthy && tone !== 'bad'}>
                {step.replica}
              </span>
              <div>
                <a class="mono name link" href={instanceLink(step.id)}>
                  {step.id}
                </a>
                {instance !== undefined && (!step.healthy || tone !== 'ok') && (
                  <p class={step.healthy && tone !== 'bad' ? 'warn-text' : 'bad'}>
                    {conditionWord(instance)}
                    {!step.healthy && ', gets no requests'}
                  </p>
                )}
              </div>
              <span class="mono tiny faint wide-only">{hex(step.token)}</span>
            </li>
          ) : (
            <li key={step.token}>
              <span class="step skipped" />
              <div class="faint">
                <span class="mono">{step.id}</span> skipped:{' '}
                {REASONS[step.skipped](
                  instance?.zone ?? 'its zone',
                  instance?.ring.state ?? 'away',
                )}
              </div>
            </li>
          );
        })}
      {hidden.size > 0 && (
        <li>
          <span class="step skipped" />
          <div class="faint">and {hidden.size} more skipped for the same reasons</div>
        </li>
      )}
    </ol>
  );
}
