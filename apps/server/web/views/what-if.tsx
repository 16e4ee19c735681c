import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import { MAX_ADDED_INSTANCES } from '../../src/contract/constants.ts';
import { count, percent } from '../../src/contract/format.ts';
import type { TaskForecast } from '../../src/contract/schema/tasks.ts';
import { type RingPlan, zonesOf } from '../../src/verdicts/plan/ring-plan.ts';
import {
  type Change,
  type Outcome,
  outcomeOf,
  type ShareChange,
} from '../../src/verdicts/plan/what-if.ts';
import { address, chosenRing, goTo, linkTo } from '../address.ts';
import { read } from '../data/api.ts';
import { liveRing, wordsOf } from '../data/ring-plan.ts';
import { tasks } from '../data/tasks.ts';
import { useAnswer } from '../data/use-answer.ts';
import { Ring } from '../drawings/ring.tsx';
import { useWidth } from '../drawings/use-width.ts';
import { moreOrLess } from '../model/load.ts';
import { type Listed, listedIn } from '../model/missing.ts';
import { hasVisibleMoves, type Track, tracksOf } from '../model/tracks.ts';
import { forecastWords, outcomeWords } from '../model/what-if.ts';
import { CoverageBar } from '../parts/coverage-bar.tsx';
import { Empty } from '../parts/empty.tsx';
import { Icon } from '../parts/icon.tsx';
import { Assumed } from '../parts/settings.tsx';
import { Unanswered } from '../parts/unanswered.tsx';
import type { ViewProps } from './view.ts';

const RING_SIZE = 360;
const REFRESH_MS = 5000;
/** Rows beside the drawing, and without one. */
const MAX_SHARES = 9;
const MAX_SHARES_ALONE = 20;

/** What would happen: which keys move, who gains, what stops. Nothing is changed. */
export function WhatIfPage({ snapshot }: ViewProps): JSX.Element {
  const plan = liveRing.value?.plan;
  if (plan?.strategy === 'list')
    return (
      <Empty title="This ring places no keys">
        Its tokens decide nothing, so no change moves data.
      </Empty>
    );
  if (plan === undefined || plan.placement.tokens.length === 0)
    return (
      <Empty title="No instance has tokens">
        Come back when the ring holds keys. There is nothing to move yet.
      </Empty>
    );
  if (tasks.isLoading.value) return <p class="waiting">Asking the members …</p>;
  const change = chosenChange(plan);
  const obstacle = obstacleTo(change, plan, listedIn(snapshot));
  return (
    <section class="grid">
      <Choice plan={plan} change={change} />
      {obstacle !== undefined ? (
        <Empty title={obstacle[0]}>{obstacle[1]}</Empty>
      ) : tasks.isUnread.value ? (
        <Unanswered what="tasks" problem={tasks.problem.value} />
      ) : tasks.view.value === undefined ? (
        <Answer plan={plan} change={change} snapshot={snapshot} />
      ) : (
        <TasksAnswer plan={plan} change={change} />
      )}
    </section>
  );
}

/** The change that the address asks for. What is missing there gets a default. */
function chosenChange(plan: RingPlan): Change {
  const { choices } = address.value;
  const zone = choices.get('z') ?? zonesOf(plan)[0] ?? '';
  const type = choices.get('do');
  if (type === 'lose') return { type, zone };
  if (type === 'zone') return { type };
  if (type === 'remove') return { type, id: choices.get('i') ?? plan.holders[0]?.id ?? '' };
  return { type: 'add', zone, count: Number(choices.get('c') ?? 1) };
}

/** Why a change cannot be worked out. */
function obstacleTo(
  change: Change,
  plan: RingPlan,
  listed: readonly Listed[],
): readonly [title: string, text: string] | undefined {
  const zones = zonesOf(plan);
  if (change.type === 'remove') {
    if (listed.some(({ id, missing }) => id === change.id && missing))
      return [`${change.id} is missing`, 'Its keys have moved already. Choose another instance.'];
    if (plan.holders.every(({ id }) => id !== change.id))
      return [
        `${change.id} is not in the ring`,
        'It left, was forgotten, or never joined. Choose another instance.',
      ];
    if (plan.holders.length > 1) return undefined;
    return [
      'This is the only instance',
      `Without ${change.id} no instance would hold the keys. Add another instance first.`,
    ];
  }
  if (zones.length === 0 && change.type !== 'add')
    return ['This ring has no zones', 'Choose another change.'];
  if (change.type === 'zone') return undefined;
  if (zones.length > 0 ? !zones.includes(change.zone) : change.zone !== '')
    return [`This ring has no zone ${change.zone}`, 'Choose another zone.'];
  if (change.type === 'lose' || clamped(change.count) === change.count) return undefined;
  return ['This number cannot be used', `Add from 1 to ${MAX_ADDED_INSTANCES} instances.`];
}

function clamped(count: number): number {
  return Math.min(MAX_ADDED_INSTANCES, Math.max(1, Math.floor(count) || 1));
}

function Choice({
  plan,
  change,
}: {
  readonly plan: RingPlan;
  readonly change: Change;
}): JSX.Element {
  const zones = zonesOf(plan);
  const types = [
    ['add', 'Add instances'],
    ['remove', 'Remove one'],
    ...(zones.length > 0
      ? ([
          ['lose', 'Lose a zone'],
          ['zone', 'Add a zone'],
        ] as const)
      : []),
  ] as const;
  const to = (choices: Readonly<Record<string, string | number>>): string =>
    linkTo('what-if', {
      ...Object.fromEntries(address.value.choices),
      do: change.type,
      ...choices,
    });
  return (
    <div class="card pad row wrap choices">
      <nav class="choice" aria-label="Change">
        {types.map(([type, text]) => (
          <a
            key={type}
            href={to({ do: type })}
            aria-current={type === change.type ? 'true' : undefined}
          >
            {text}
          </a>
        ))}
      </nav>
      {change.type === 'add' && (
        <div class="row">
          <button
            type="button"
            class="button square"
            aria-label="One less"
            disabled={change.count <= 1}
            onClick={() => goTo(to({ c: clamped(change.count - 1) }))}
          >
            <Icon name="minus" />
          </button>
          <b class="amount" aria-live="polite">
            {change.count}
          </b>
          <button
            type="button"
            class="button square"
            aria-label="One more"
            disabled={change.count >= MAX_ADDED_INSTANCES}
            onClick={() => goTo(to({ c: clamped(change.count + 1) }))}
          >
            <Icon name="plus" />
          </button>
        </div>
      )}
      {(change.type === 'add' || change.type === 'lose') && zones.length > 0 && (
        <nav class="choice" aria-label="Zone">
          {zones.map((zone) => (
            <a
              key={zone}
              href={to({ z: zone })}
              aria-current={zone === change.zone ? 'true' : undefined}
            >
              {zone === '' ? 'no zone' : zone}
            </a>
          ))}
        </nav>
      )}
      {change.type === 'remove' && (
        <select
          class="field mono"
          aria-label="Instance"
          value={change.id}
          onChange={(event) => goTo(to({ i: event.currentTarget.value }))}
        >
          {plan.holders.every(({ id }) => id !== change.id) && (
            <option disabled>{change.id}</option>
          )}
          {plan.holders.map(({ id }) => (
            <option key={id} value={id}>
              {id}
            </option>
          ))}
        </select>
      )}
    </div>
  );
}

/** The node works this out, because only it has all keys and the workers' options. */
function TasksAnswer({
  plan,
  change,
}: {
  readonly plan: RingPlan;
  readonly change: Change;
}): JSX.Element {
  const query = { ring: chosenRing.value, ...change };
  const { answer, problem } = useAnswer(
    JSON.stringify(query),
    REFRESH_MS,
    (signal) => read<TaskForecast>('tasks/forecast', query, signal),
    plan,
  );
  if (answer === undefined || problem !== undefined)
    return <Unanswered what="forecast" problem={problem} />;
  const { headline, detail, isBad } = forecastWords(change, answer);
  return (
    <div class="card answer">
      <p class="small mute">{changeWords(change, plan)}</p>
      <h1>{headline}</h1>
      <p class={isBad ? 'bad' : 'mute'}>{detail}</p>
    </div>
  );
}

function Answer({
  plan,
  change,
  snapshot: { cluster, instances },
}: ViewProps & { readonly plan: RingPlan; readonly change: Change }): JSX.Element {
  const question = JSON.stringify(change);
  const health = instances.map(({ healthy }) => Number(healthy)).join('');
  const outcome = useMemo(() => {
    const healthy = new Set(instances.flatMap((one) => (one.healthy ? [one.id] : [])));
    return outcomeOf(plan, change, (id) => healthy.has(id));
  }, [plan, question, health]);
  const tracks = useMemo(() => tracksOf(outcome.plan, plan), [outcome, plan]);
  const { coverage } = outcome;
  const { headline, detail, isBad } = outcomeWords(change, outcome, cluster);
  const isLoss = change.type === 'lose';
  const isDrawn = isLoss || hasVisibleMoves(tracks);
  const { rf, needed } = cluster.ring;
  return (
    <div class="card hero flipped" data-drawn={isDrawn}>
      {isDrawn && (
        <Picture outcome={outcome} tracks={tracks} isLoss={isLoss} words={wordsOf(instances)} />
      )}
      <div class="answer">
        <p class="small mute">{changeWords(change, plan)}</p>
        <h1>{headline}</h1>
        <p class={isBad ? 'bad' : 'mute'}>{detail}</p>
        <Assumed text={cluster.assumed} />
        <CoverageBar keys={coverage} rf={rf} needed={needed} cluster={outcome.bounds} />
        {outcome.shares.length > 0 && (
          <Shares
            shares={outcome.shares}
            digits={instances.length > 100 ? 2 : 1}
            rows={isDrawn ? MAX_SHARES : MAX_SHARES_ALONE}
          />
        )}
      </div>
    </div>
  );
}

function changeWords(change: Change, plan: RingPlan): JSX.Element {
  switch (change.type) {
    case 'add':
      return (
        <>
          With {count(change.count, 'more instance')}
          {change.zone !== '' && ` in ${change.zone}`}, with random tokens
        </>
      );
    case 'remove':
      return (
        <>
          Without <span class="mono">{change.id}</span>
        </>
      );
    case 'lose':
      return <>With {change.zone} down</>;
    case 'zone':
      return (
        <>
          With a new zone of{' '}
          {count(Math.round(plan.holders.length / Math.max(1, zonesOf(plan).length)), 'instance')}
        </>
      );
    default:
      return change satisfies never;
  }
}

function Picture({
  outcome: { plan, moved, isUsable },
  tracks,
  isLoss,
  words,
}: {
  readonly outcome: Outcome;
  readonly tracks: readonly Track[];
  readonly isLoss: boolean;
  readonly words: (id: string) => string;
}): JSX.Element {
  const [box, width] = useWidth<HTMLDivElement>();
  const toneOf = useMemo(() => (id: string) => (isUsable(id) ? 'ok' : 'bad'), [isUsable]);
  const left = plan.holders.filter(({ id }) => isUsable(id)).length;
  return (
    <div class="picture">
      <div ref={box} class="drawing">
        {width > 0 && (
          <Ring
            tracks={tracks}
            size={Math.min(RING_SIZE, width)}
            label={
              isLoss
                ? `${left} of ${plan.holders.length} instances would serve`
                : `${percent(moved)} of the data would move`
            }
            toneOf={toneOf}
            wordsOf={words}
            showMoves={!isLoss}
          >
            {isLoss ? (
              <b>
                {left}
                <small> / {plan.holders.length}</small>
              </b>
            ) : (
              <b>{percent(moved)}</b>
            )}
            <span>{isLoss ? 'serve' : 'moves'}</span>
          </Ring>
        )}
        <ul class="legend" aria-label="Colours">
          {!isLoss && (
            <li>
              <i class="swatch" data-fill="ink" />
              moves here
            </li>
          )}
          {left < plan.holders.length && (
            <li>
              <i class="swatch" data-fill="bad-fill" />
              does not serve
            </li>
          )}
          <li>
            <i class="swatch zones" />
            stays
          </li>
        </ul>
      </div>
    </div>
  );
}

function Shares({
  shares,
  digits,
  rows,
}: {
  readonly shares: readonly ShareChange[];
  readonly digits: number;
  /** How many to show at most. */
  readonly rows: number;
}): JSX.Element {
  const shown = shares.slice(0, rows);
  const most = Math.max(0.01, ...shown.flatMap(({ before = 0, after = 0 }) => [before, after]));
  const x = (share = 0): string => `${(96 * share) / most}%`;
  return (
    <>
      <h2 class="shares-title">Share of all keys, before and after</h2>
      <table class="shares">
        <tbody>
          {shown.map(({ id, before, after }) => (
            <tr key={id}>
              <td class="mono">{id}</td>
              <td class="dumbbell wide-only">
                <svg width="100%" height="14" aria-hidden="true">
                  <rect y="7" width="100%" height="1" fill="var(--grid)" />
                  <rect
                    x={x(Math.min(before ?? 0, after ?? 0))}
                    y="5.5"
                    width={x(Math.abs((before ?? 0) - (after ?? 0)))}
                    height="4"
                    fill="var(--line-strong)"
                  />
                  <circle
                    cx={x(before)}
                    cy="7.5"
                    r="4.5"
                    fill="var(--card)"
                    stroke="var(--faint)"
                    stroke-width="1.5"
                  />
                  <circle cx={x(after)} cy="7.5" r="5" fill="var(--ink)" />
                </svg>
              </td>
              <td class="right mute">
                {before === undefined ? 'new' : percent(before, digits)} →{' '}
                <b>{after === undefined ? 'none' : percent(after, digits)}</b>
              </td>
              <td class="right mute">
                {before !== undefined && after !== undefined && moreOrLess(after / before - 1)}
              </td>
            </tr>
          ))}
        </tbody>
      </table>
      {shares.length > rows && (
        <p class="tiny faint">and {shares.length - rows} more, with smaller changes</p>
      )}
    </>
  );
}
