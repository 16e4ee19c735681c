import type { ComponentChildren, JSX } from 'preact';
import { useState } from 'preact/hooks';
import { byteSize, clock, count, duration, grouped } from '../../src/contract/format.ts';
import type { ServiceView } from '../../src/contract/service.ts';
import { change, read, urlOf } from '../data/api.ts';
import { useAnswer } from '../data/use-answer.ts';
import type { Tone } from '../model/condition.ts';
import { Icon } from '../parts/icon.tsx';
import { Pill } from '../parts/pill.tsx';
import { ThemeButton } from '../parts/theme-button.tsx';

const REFRESH_MS = 2000;
const MAX_FINDINGS = 10;
/** Columns for which a phone has no room. */
const WIDE_ONLY: ReadonlySet<string> = new Set(['Address', 'Took', 'Ran on', 'Members']);
const MEMBER_TONES = { ready: 'ok', 'not ready': 'move', unknown: 'warn' } as const;
const RUN_TONES: Readonly<Record<string, Tone>> = {
  succeeded: 'ok',
  finished: 'ok',
  interrupted: 'warn',
  failed: 'bad',
  lost: 'bad',
};

/** The whole page of `ml-server attach`: the members, links, jobs and maps of a `joinCluster` cluster. */
export function ServicePage(): JSX.Element {
  const [dismissed, setDismissed] = useState('');
  const ask = (signal: AbortSignal) => read<ServiceView>('service', {}, signal);
  const { answer: view, problem } = useAnswer('service', REFRESH_MS, ask, dismissed);
  const dismiss = (id: string): void => {
    // The next answer shows the outcome, also if the member has returned meanwhile.
    const refresh = (): void => setDismissed(id);
    change({ method: 'DELETE', url: urlOf('service/missing', { id }), body: '{}' }, '').then(
      refresh,
      refresh,
    );
  };
  const isStale = problem !== undefined;
  return (
    <>
      <header>
        <div class="bar spread">
          <span class="brand">
            <Icon name="logo" />
            {view?.label || 'ml-server'}
          </span>
          <ThemeButton />
        </div>
      </header>
      <main>
        {view === undefined ? (
          <p class="waiting">{problem?.detail ?? 'Asking the members …'}</p>
        ) : (
          <div class="grid">
            <Verdict view={view} isStale={isStale} />
            {view.missing.length > 0 && <Missing missing={view.missing} onDismiss={dismiss} />}
            <Tables view={view} />
          </div>
        )}
      </main>
      {view !== undefined && <footer>As the members reported at {clock(view.at)} UTC</footer>}
    </>
  );
}

function Verdict({
  view,
  isStale,
}: {
  readonly view: ServiceView;
  readonly isStale: boolean;
}): JSX.Element {
  const { findings, members } = view;
  const tone = findings[0]?.tone ?? 'ok';
  const word = { ok: 'Healthy', warn: 'Degraded', bad: 'Failing' }[tone];
  const headline =
    findings.length === 0
      ? `${count(members.length, 'member')}, no findings`
      : count(findings.length, 'finding');
  return (
    <section class="card">
      <div class="answer">
        <div class="row">
          <Pill tone={isStale ? 'move' : tone}>{isStale ? 'Unknown' : word}</Pill>
        </div>
        <h1>
          {isStale
            ? `ml-server does not answer. This was the state at ${clock(view.at)} UTC.`
            : headline}
        </h1>
        {findings.slice(0, MAX_FINDINGS).map((finding) => (
          <article class="issue" key={finding.cause}>
            <Icon name={finding.tone} colour={finding.tone} />
            <div class="breakable">
              <p>
                <b>{finding.cause}</b>
              </p>
              <p>{finding.fix}</p>
            </div>
          </article>
        ))}
        {findings.length > MAX_FINDINGS && (
          <p class="mute">ml-server doctor service lists them all.</p>
        )}
      </div>
    </section>
  );
}

function Missing({
  missing,
  onDismiss,
}: Pick<ServiceView, 'missing'> & { readonly onDismiss: (id: string) => void }): JSX.Element {
  return (
    <Table
      title="Missing members"
      empty=""
      head={['Member', 'Address', 'Last seen (UTC)', 'Action']}
      rows={missing.map(({ id, address, lastSeenUnixMs }) => [
        id,
        address,
        clock(lastSeenUnixMs),
        <button key={id} type="button" class="button" onClick={() => onDismiss(id)}>
          Dismiss
        </button>,
      ])}
    />
  );
}

function Tables({
  view: { members, brokenLinks, jobs, pendingJobs, maps, shardedMaps },
}: {
  readonly view: ServiceView;
}): JSX.Element {
  return (
    <>
      <Table
        title="Members"
        empty="No member answers."
        head={['Member', 'Address', 'State', 'Sees']}
        rows={members.map(({ id, address, state, sees }) => [
          id,
          address,
          <Pill key={id} tone={MEMBER_TONES[state]}>
            {state}
          </Pill>,
          sees === undefined ? '' : `${sees} of ${members.length}`,
        ])}
      />
      <Table
        title="Broken links"
        empty="No member reports one."
        head={['From', 'To', 'Relayed by']}
        rows={brokenLinks.map(({ from, to, via }) => [from, to, via ?? 'nobody'])}
      />
      <Table
        title="Jobs"
        empty="No member reports one. A job of node-cron or run() appears with its first run."
        head={['Job', 'Last run (UTC)', 'Outcome', 'Took', 'Ran on']}
        rows={[
          ...jobs.map(({ job, dueUnixMs, outcome, durationMs, member }) => [
            job,
            new Date(dueUnixMs).toISOString().slice(0, 19).replace('T', ' '),
            <Pill key={job} tone={RUN_TONES[outcome] ?? 'move'}>
              {outcome}
            </Pill>,
            durationMs === undefined ? '' : `${grouped(Math.round(durationMs))} ms`,
            member,
          ]),
          ...pendingJobs.map(({ job, intervalMs }) => [
            job,
            'not yet',
            `due every ${duration(intervalMs)}`,
          ]),
        ]}
      />
      <Table
        title="Maps"
        empty="No member reports one."
        head={['Map', 'Items', 'Size']}
        rows={maps.map(({ name, items, fewestItems, bytes }) => [
          name,
          fewestItems < items ? `${grouped(fewestItems)} to ${grouped(items)}` : grouped(items),
          byteSize(bytes),
        ])}
      />
      <Table
        title="Sharded maps, with their backups"
        empty="No member reports one."
        head={['Map', 'Items', 'Size', 'Members']}
        rows={shardedMaps.map(({ name, items, bytes, members }) => [
          name,
          grouped(items),
          byteSize(bytes),
          members,
        ])}
      />
    </>
  );
}

interface TableProps {
  readonly title: string;
  readonly empty: string;
  readonly head: readonly string[];
  readonly rows: readonly (readonly ComponentChildren[])[];
}

function Table({ title, empty, head, rows }: TableProps): JSX.Element {
  return (
    <section class="card">
      <div class="card-head">
        <h2>{title}</h2>
      </div>
      {rows.length === 0 ? (
        <p class="pad small mute">{empty}</p>
      ) : (
        <table>
          <thead>
            <tr>
              {head.map((name) => (
                <th key={name} class={WIDE_ONLY.has(name) ? 'wide-only' : undefined}>
                  {name}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {rows.map((cells) => (
              <tr key={`${cells[0]} ${cells[1]}`}>
                {head.map((name, column) => (
                  <td key={name} class={cellClass(name, column)}>
                    {cells[column]}
                  </td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      )}
    </section>
  );
}

function cellClass(name: string, column: number): string | undefined {
  if (column === 0) return 'mono breakable';
  return WIDE_ONLY.has(name) ? 'wide-only' : undefined;
}
