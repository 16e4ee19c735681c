import type { JSX } from 'preact';
import { count, grouped } from '../../src/contract/format.ts';
import type { EphemeralValue } from '../../src/contract/schema/values.ts';
import { endOf } from '../../src/contract/value-end.ts';
import { read } from '../data/api.ts';
import { useAnswer } from '../data/use-answer.ts';
import { KeyName } from './key-name.tsx';

/** A renewal causes no event, so the list is polled. */
const REFRESH_MS = 2000;
const MAX_ROWS = 200;
const MAX_PREVIEW = 120;

/** The values that end by themselves, with the time that they have left. Nothing is shown if there are none. */
export function EphemeralValues({ search }: { readonly search: string }): JSX.Element | false {
  const { answer: all = [], problem } = useAnswer('ephemeral', REFRESH_MS, (signal) =>
    read<readonly EphemeralValue[]>('ephemeral', {}, signal),
  );
  const wanted = search.trim().toLowerCase();
  const found = all.filter(
    ({ key, value }) =>
      !wanted || `${key}\n${JSON.stringify(value)}`.toLowerCase().includes(wanted),
  );
  return (
    (all.length > 0 || problem !== undefined) && (
      <div class="card ephemeral">
        <div class="card-head underlined">
          <h2>{problem ? 'Ephemeral values' : count(all.length, 'ephemeral value')}</h2>
        </div>
        {problem !== undefined && (
          <p class="pad small refusal" role="alert">
            {problem.detail} {problem.next}
          </p>
        )}
        {found.length > 0 && (
          <table>
            <thead>
              <tr>
                <th>Key</th>
                <th>Value</th>
                <th>Ends</th>
              </tr>
            </thead>
            <tbody>
              {found.slice(0, MAX_ROWS).map((one) => (
                <tr key={one.key}>
                  <td class="mono name">
                    <KeyName name={one.key} />
                  </td>
                  <td class="mono mute">{JSON.stringify(one.value).slice(0, MAX_PREVIEW)}</td>
                  <td>{endOf(one)}</td>
                </tr>
              ))}
            </tbody>
          </table>
        )}
        {found.length === 0 && all.length > 0 && (
          <p class="pad small mute">No key or value has this text.</p>
        )}
        {found.length > MAX_ROWS && (
          <p class="pad small mute">
            {grouped(found.length - MAX_ROWS)} more are not shown. Search to find them.
          </p>
        )}
      </div>
    )
  );
}
