import { type ComponentChildren, Fragment, type JSX } from 'preact';
import { useEffect } from 'preact/hooks';
import { issueAdvice, issueCause, issueTitle, onsetsOf } from '../../src/contract/issue-words.ts';
import type { Issue } from '../../src/contract/schema/cluster.ts';
import { instanceLink, linkTo } from '../address.ts';
import { live } from '../data/live.ts';
import { rangeOf } from '../model/journal.ts';
import { ownNetwork } from '../model/network.ts';
import { ofRingAlone } from '../model/paths.ts';
import { ActionBox } from './action-box.tsx';
import { Ago } from './ago.tsx';
import { ForgetButton } from './forget-button.tsx';
import { Icon } from './icon.tsx';

/** Ages that differ by less are shown as one. */
const SAME_AGE_MS = 5000;
/** The instances that a row lists with their ages. Members has those of any number. */
const MAX_WITH_AGES = 8;

/** Something that needs attention: what, since when, and who reported it. */
export function IssueRow({
  issue,
  onPoint,
  isHere = false,
}: {
  readonly issue: Issue;
  /** Called with the instances under the pointer. */
  readonly onPoint?: (ids: readonly string[]) => void;
  /** Whether the page is about this instance, so that it gives advice and no link. */
  readonly isHere?: boolean;
}): JSX.Element {
  // When the issue is resolved, the row disappears from under the pointer.
  useEffect(() => () => onPoint?.([]), []);
  const { subject, predicate } = issueTitle(issue);
  const { ids, accuser, confirmedBy, tried = [] } = issue;
  const [first = ''] = ids;
  const tone = ['drift', 'missing', 'suspected', 'unconfirmed'].includes(issue.kind)
    ? 'warn'
    : 'bad';
  const network =
    issue.kind === 'drift' ? undefined : ownNetwork(ids, live.snapshot.value?.instances ?? []);
  const action = live.snapshot.value && ofRingAlone(live.snapshot.value).action;
  const href = ids.length === 1 ? instanceLink(first) : linkTo('members');
  const onsets = onsetsOf(issue);
  const latest = Math.max(issue.since, ...onsets.map(({ since }) => since));
  const isSpread = latest - issue.since >= SAME_AGE_MS;
  return (
    <article class="issue" onMouseEnter={() => onPoint?.(ids)} onMouseLeave={() => onPoint?.([])}>
      <Icon name={tone} colour={tone} />
      <div>
        <h3>
          {subject !== '' &&
            (isHere ? (
              subject
            ) : (
              <a href={href} class={ids.length === 1 ? 'mono' : undefined}>
                {subject}
              </a>
            ))}{' '}
          {predicate}{' '}
          <span>
            {issue.kind === 'unconfirmed' ? 'with a heartbeat age of' : 'for'}{' '}
            {isSpread && (
              <>
                <Ago since={latest} /> to{' '}
              </>
            )}
            <Ago since={issue.since} />
          </span>
        </h3>
        <p>
          {isSpread && ids.length <= MAX_WITH_AGES
            ? onsets.map(({ id, since }) => (
                <Fragment key={id}>
                  <b class="mono">{id}</b> for <Ago since={since} />.{' '}
                </Fragment>
              ))
            : ids.length > 1 && (
                <>
                  <b class="mono">{rangeOf(ids)}</b>.{' '}
                </>
              )}
          {issueCause(issue)}
          {network !== undefined && (
            <>
              {' '}
              All are in <b class="mono">{network}</b>, and no other instance is: probably one
              machine.
            </>
          )}
          {accuser !== undefined && (
            <>
              {' '}
              Suspected by <b class="mono">{accuser}</b>
              {confirmedBy.length > 0 &&
                `, confirmed by ${confirmedBy.length === 1 ? 'another' : `${confirmedBy.length} others`}`}
              .
            </>
          )}
        </p>
        {tried.length > 0 && (
          <dl class="tried">
            {tried.map(({ address, error }) => (
              <div key={address}>
                <dt class="mono">{address}</dt>
                <dd>{error}</dd>
              </div>
            ))}
          </dl>
        )}
        {isHere &&
          (action?.ids.includes(first) ? (
            <ActionBox action={action} />
          ) : (
            <p>
              <b>{issueAdvice(issue)}</b>
            </p>
          ))}
      </div>
      {!isHere && (
        <div class="row">
          {['gone', 'silent', 'missing'].includes(issue.kind) && <ForgetButton ids={ids} />}
          {issue.kind === 'stuck' && (
            <a class="button" href={href}>
              Open
            </a>
          )}
        </div>
      )}
    </article>
  );
}

/** A finding that concerns no single instance. */
export function FindingRow({
  tone,
  title,
  text,
  children,
}: {
  /** Its buttons. */
  readonly children?: ComponentChildren;
  readonly tone: 'warn' | 'bad';
  readonly title: string;
  readonly text?: string;
}): JSX.Element {
  return (
    <article class="issue">
      <Icon name={tone} colour={tone} />
      <div>
        <h3>{title}</h3>
        {text !== undefined && <p>{text}</p>}
      </div>
      {children !== undefined && <div class="row">{children}</div>}
    </article>
  );
}
