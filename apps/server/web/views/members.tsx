import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import { clock, duration, percent } from '../../src/contract/format.ts';
import type { InstanceView } from '../../src/contract/schema/instances.ts';
import { compareNames } from '../../src/verdicts/plan/names.ts';
import { address, goTo, instanceLink, linkTo } from '../address.ts';
import { heartbeatOf, live } from '../data/live.ts';
import { conditionWord, toneOf } from '../model/condition.ts';
import { type Load, loadsOf } from '../model/load.ts';
import { type Column, isColumn, sinceOf, sortMembers } from '../model/member-order.ts';
import { listedIn } from '../model/missing.ts';
import { Empty } from '../parts/empty.tsx';
import { Icon } from '../parts/icon.tsx';
import { ComponentPods, OtherMembers } from '../parts/other-members.tsx';
import { hideTip, showTip } from '../parts/tooltip.tsx';
import type { ViewProps } from './view.ts';

/** With so many instances the rows are lower and the tiles smaller. */
const MANY = 100;
/** So few instances fill a row of their own. */
const FEW = 10;

const COLUMNS: readonly {
  readonly column: Column;
  readonly text: string;
  readonly css?: string;
}[] = [
  { column: 'id', text: 'Instance' },
  { column: 'state', text: 'State' },
  { column: 'since', text: 'Since', css: 'wide-only' },
  { column: 'holds', text: 'Holds', css: 'wide-only' },
  { column: 'heartbeat', text: 'Heartbeat', css: 'right' },
  { column: 'gossip', text: 'Gossip', css: 'wide-only gossip' },
  { column: 'addr', text: 'Address', css: 'wide-only' },
];

/** All instances, the missing ones too: a tile each, then a table. */
export function MembersPage({ snapshot }: ViewProps): JSX.Element {
  const { cluster } = snapshot;
  const instances = useMemo(() => listedIn(snapshot), [snapshot]);
  const { choices } = address.value;
  const wanted = choices.get('f') ?? 'all';
  const text = (choices.get('q') ?? '').trim().toLowerCase();
  const zones = Map.groupBy(instances, ({ zone }) => zone);
  const names = [...zones.keys()].sort(compareNames);
  const shown = instances.filter(
    (one) =>
      (wanted === 'all' || (wanted === 'bad' ? toneOf(one) === 'bad' : one.zone === wanted)) &&
      (one.id.toLowerCase().includes(text) || one.addr.includes(text)),
  );
  const loads = useMemo(
    () =>
      new Map(loadsOf(snapshot.instances, cluster.ring.zoneAware).map((load) => [load.id, load])),
    [snapshot],
  );
  const component = choices.get('component');
  if (component !== null) return <ComponentPods snapshot={snapshot} name={component} />;
  if (instances.length === 0) {
    return (
      <section class="grid">
        <Empty title="This ring has no instances">
          Instances show up here as soon as they register.
        </Empty>
        <OtherMembers snapshot={snapshot} filter={text} />
      </section>
    );
  }
  return (
    <section class="grid">
      <h1 class="unseen">Members</h1>
      <div class="card tiles" data-many={instances.length > MANY}>
        {names.map((zone, i) => (
          <Tiles key={zone} zone={zone} index={i} instances={zones.get(zone) ?? []} />
        ))}
      </div>
      <div class="card">
        <Filters
          instances={instances}
          wanted={wanted}
          zones={names.length > 1 ? zones : new Map()}
        />
        <MemberTable
          instances={shown}
          loads={cluster.ring.strategy === 'list' ? undefined : loads}
          zones={names}
          isDense={instances.length > MANY}
        />
      </div>
      <OtherMembers snapshot={snapshot} filter={text} />
    </section>
  );
}

function Tiles({
  zone,
  index,
  instances,
}: {
  readonly zone: string;
  readonly index: number;
  readonly instances: readonly InstanceView[];
}): JSX.Element {
  const healthy = instances.filter((one) => one.healthy).length;
  return (
    <div>
      <div class="row spread small">
        <b data-zone={index % 4}>{zone === '' ? 'All instances' : zone}</b>
        <span class="mute">
          {healthy} of {instances.length} healthy
        </span>
      </div>
      {/* The table below says the same, and is shorter for the keyboard. */}
      <div
        class="tile-grid"
        aria-hidden="true"
        style={instances.length < FEW ? { '--columns': instances.length } : undefined}
      >
        {instances.map((one) => (
          <a
            key={one.id}
            class="tile"
            href={instanceLink(one.id)}
            tabIndex={-1}
            data-fill={fillOf(one, index)}
            onMouseMove={(event) =>
              showTip(
                <>
                  <b class="mono">{one.id}</b>
                  <br />
                  {conditionWord(one)}, heartbeat {duration(live.now.peek() - heartbeatOf(one))} old
                </>,
                event,
              )
            }
            onMouseLeave={hideTip}
          >
            <span class="unseen">{one.id}</span>
          </a>
        ))}
      </div>
    </div>
  );
}

function fillOf(instance: InstanceView, zone: number): string {
  const fills = { bad: 'bad-fill', warn: 'warn-fill', move: 'faint', ok: `zone-${zone % 4}` };
  return fills[toneOf(instance)];
}

function Filters({
  instances,
  wanted,
  zones,
}: {
  readonly instances: readonly InstanceView[];
  readonly wanted: string;
  readonly zones: ReadonlyMap<string, readonly InstanceView[]>;
}): JSX.Element {
  const { choices } = address.value;
  const filters = [
    { value: 'all', text: 'All', size: instances.length },
    {
      value: 'bad',
      text: 'Unhealthy',
      size: instances.filter((one) => toneOf(one) === 'bad').length,
    },
    ...[...zones].map(([zone, { length: size }]) => ({
      value: zone,
      text: zone || 'no zone',
      size,
    })),
  ];
  const withChoice = (name: string, value: string | undefined): string =>
    linkTo('members', { ...Object.fromEntries(choices), [name]: value });
  return (
    <div class="row spread wrap filters">
      <nav class="chips" aria-label="Filter">
        {filters.map(({ value, text, size }) => (
          <a
            key={value}
            class="chip"
            href={withChoice('f', value)}
            aria-current={value === wanted ? 'true' : undefined}
          >
            {text} <span class="faint">{size}</span>
          </a>
        ))}
      </nav>
      <input
        class="field"
        type="search"
        placeholder="Filter by name or address"
        aria-label="Filter by name or address"
        value={choices.get('q') ?? ''}
        onInput={(event) =>
          goTo(withChoice('q', event.currentTarget.value || undefined), { replace: true })
        }
      />
    </div>
  );
}

interface MemberTableProps {
  readonly instances: readonly InstanceView[];
  /** Undefined: the ring places no keys. */
  readonly loads: ReadonlyMap<string, Load> | undefined;
  readonly zones: readonly string[];
  readonly isDense: boolean;
}

function MemberTable({ instances, loads, zones, isDense }: MemberTableProps): JSX.Element {
  const { choices } = address.value;
  const given = choices.get('sort') ?? 'state';
  const column = isColumn(given) ? given : 'state';
  const isDown = choices.get('down') !== null;
  const entries = live.ringEntries.value;
  // Heartbeats arrive without a new snapshot, so that order is renewed with the clock.
  if (column === 'heartbeat') void live.now.value;
  const sorted = sortMembers(instances, { column, isDown, heartbeatOf, entries });
  const most = loads && Math.max(0, ...[...loads.values()].map(({ holds }) => holds));
  const columns = COLUMNS.filter((one) => one.column !== 'holds' || loads !== undefined);
  const sortBy = (next: Column): void => {
    const { sort: _, down: __, ...others } = Object.fromEntries(choices);
    const turns = next === column ? !isDown : ['holds', 'heartbeat', 'since'].includes(next);
    goTo(linkTo('members', { ...others, sort: next, down: turns ? 1 : undefined }), {
      replace: true,
    });
  };
  return (
    <table data-dense={isDense}>
      <thead>
        <tr>
          {columns.map((one) => (
            <th
              key={one.column}
              class={one.css}
              aria-sort={one.column === column ? (isDown ? 'descending' : 'ascending') : undefined}
            >
              <button type="button" class="sort" onClick={() => sortBy(one.column)}>
                {one.text}
                {one.column === column && <span aria-hidden="true">{isDown ? '↓' : '↑'}</span>}
              </button>
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {sorted.map((instance) => (
          <MemberRow
            key={instance.id}
            instance={instance}
            load={loads?.get(instance.id)}
            most={most}
            zone={zones.indexOf(instance.zone)}
            isDense={isDense}
          />
        ))}
        {sorted.length === 0 && (
          <tr>
            <td colSpan={columns.length} class="none mute">
              No instance matches.{' '}
              <a class="link" href={linkTo('members')}>
                Show all
              </a>
            </td>
          </tr>
        )}
      </tbody>
    </table>
  );
}

function MemberRow({
  instance,
  load,
  most,
  zone,
  isDense,
}: {
  readonly instance: InstanceView;
  readonly load: Load | undefined;
  /** Undefined: the table has no column for the load. */
  readonly most: number | undefined;
  readonly zone: number;
  readonly isDense: boolean;
}): JSX.Element {
  const { id, addr, gossip } = instance;
  const tone = toneOf(instance);
  const since = sinceOf(instance, live.ringEntries.value);
  return (
    <tr class="whole">
      <td>
        <a class="mono name row-link" href={instanceLink(id)}>
          {id}
        </a>
      </td>
      <td>
        <span class="state" data-tone={tone}>
          <Icon name={tone} colour={tone} />
          {conditionWord(instance)}
        </span>
      </td>
      <td class="wide-only mute">{since > 0 && <Since t={since} />}</td>
      {most !== undefined && (
        <td class="wide-only">
          {load !== undefined && (
            <LoadBar
              load={load}
              most={most}
              zone={zone}
              isBad={tone === 'bad'}
              digits={isDense ? 2 : 1}
            />
          )}
        </td>
      )}
      <td class="right" data-tone={tone === 'bad' ? 'bad' : undefined}>
        <Age instance={instance} />
      </td>
      <td class="wide-only gossip mute">{gossip?.state ?? 'not known'}</td>
      <td class="wide-only mono mute">{addr}</td>
    </tr>
  );
}

const DAY_MS = 86_400_000;

function Since({ t }: { readonly t: number }): JSX.Element {
  const age = live.now.peek() - t;
  return <>{age < DAY_MS ? `${clock(t)} UTC` : `${duration(age)} ago`}</>;
}

function Age({ instance }: { readonly instance: InstanceView }): JSX.Element {
  return <>{duration(live.now.value - heartbeatOf(instance))}</>;
}

/** A bar with a mark where an even share would be. */
function LoadBar({
  load: { holds, even },
  most,
  zone,
  isBad,
  digits,
}: {
  readonly load: Load;
  readonly most: number;
  readonly zone: number;
  readonly isBad: boolean;
  readonly digits: number;
}): JSX.Element {
  return (
    <span class="row">
      <i class="load-bar" aria-hidden="true">
        <i
          data-fill={isBad ? 'bad-fill' : `zone-${Math.max(0, zone) % 4}`}
          style={{ width: `${(100 * holds) / most}%` }}
        />
        <i class="even" style={{ left: `${(100 * even) / most}%` }} />
      </i>
      {percent(holds, digits)}
    </span>
  );
}
