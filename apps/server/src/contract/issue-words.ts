import type { Action, Issue } from './schema/cluster.ts';

/** What happened, without the time. The names of the instances come first where there is only one. */
export function issueTitle({ kind, ids, zone }: Issue): {
  readonly subject: string;
  readonly predicate: string;
} {
  const [first = ''] = ids;
  const isOne = ids.length === 1;
  const where = zone === undefined || zone === '' ? '' : ` of ${zone}`;
  const subject = isOne ? first : `${ids.length} instances${where}`;
  switch (kind) {
    case 'gone':
      return { subject, predicate: isOne ? 'is gone' : 'are gone' };
    case 'stuck':
    case 'silent':
      return { subject, predicate: isOne ? 'sends no heartbeat' : 'send no heartbeats' };
    case 'missing':
      return { subject, predicate: isOne ? 'is missing' : 'are missing' };
    case 'suspected':
      return { subject, predicate: isOne ? 'is suspected' : 'are suspected' };
    case 'unconfirmed':
      return { subject, predicate: isOne ? 'is unconfirmed' : 'are unconfirmed' };
    case 'alone':
      return { subject: '', predicate: 'Nobody answers at the addresses to join' };
    case 'unreachable':
      return { subject: '', predicate: 'Nothing arrives here from other members' };
    case 'address':
      return { subject, predicate: 'share an address' };
    case 'drift':
      return { subject, predicate: isOne ? 'has other settings' : 'have other settings' };
    default:
      return kind satisfies never;
  }
}

/** The title as one line. If there are several instances, `list` names them. */
export function issueLine(issue: Issue, list: (ids: readonly string[]) => string): string {
  const { subject, predicate } = issueTitle(issue);
  const ids = issue.ids.length > 1 ? ` (${list(issue.ids)})` : '';
  return `${subject}${ids} ${predicate}`.trimStart();
}

/** Why, in a sentence or two. `detail` describes a single instance. */
export function issueCause({ kind, ids, crashed, detail }: Issue): string {
  if (ids.length < 2) return detail;
  switch (kind) {
    case 'gone':
      return 'Gossip does not reach them.';
    case 'stuck':
      return 'Gossip still reaches them: their processes run.';
    case 'silent':
      return 'Gossip knows no members of their names.';
    case 'missing':
      return crashed
        ? 'They have crashed or are cut off, and the ring has dropped their entries.'
        : 'They have left the ring, and have not returned.';
    case 'suspected':
      return 'They do not answer gossip. Live ones can still refute the suspicion.';
    case 'unconfirmed':
      return 'Gossip knows no members of their names, and this node has seen no recent heartbeat of theirs arrive.';
    case 'alone':
    case 'unreachable':
    case 'address':
    case 'drift':
      return detail;
    default:
      return kind satisfies never;
  }
}

/** What to do about it. An `action` on the same instances knows the whole cluster, and wins. */
export function issueAdvice({ kind, ids, crashed, starting }: Issue, action?: Action): string {
  if (action?.ids.some((id) => ids.includes(id)))
    return [action, ...(action.further ?? [])]
      .flatMap(({ text, command }) => (command ? [text, command] : text))
      .join(' ');
  const isOne = ids.length === 1;
  switch (kind) {
    case 'gone':
      return isOne
        ? 'Restart it if it stopped: it keeps its tokens. Forget it only if it never returns.'
        : 'Look first at what they share, such as a machine. Forget them only if none will return.';
    case 'stuck':
      if (starting)
        return 'Wait for the start to finish, and restart nothing meanwhile. The log shows its progress.';
      return `Read ${isOne ? 'its log, then restart it' : 'their logs, then restart them'}. Forgetting would not help.`;
    case 'silent':
      return `Check whether ${isOne ? 'its process still runs' : 'their processes still run'}. Forget ${isOne ? 'it' : 'them'} only if not.`;
    case 'missing':
      if (crashed)
        return `Start ${isOne ? 'it again, or a replacement' : 'them again, or replacements'}. If the ring is meant to be smaller, run ml-server ring forget with ${isOne ? 'its name' : 'their names'}.`;
      return `Restart nothing else until ${isOne ? 'it is' : 'they are'} back. After a scale-down, run ml-server ring forget with ${isOne ? 'its name' : 'their names'}.`;
    case 'suspected':
      return 'Wait, and restart nothing else until this is decided.';
    case 'unconfirmed':
      return 'Wait for the next heartbeat, and restart nothing else until then.';
    case 'alone':
      return 'Check first whether the other members run at all. Then check the addresses, the firewall and the cluster label.';
    case 'unreachable':
      return 'Others must be able to dial what -memberlist.advertise-addr and -memberlist.advertise-port say.';
    case 'address':
      return 'Give each its own instance_addr, or remove that setting so that each finds its own.';
    case 'drift':
      return 'Give all nodes of a ring the same settings and the same version.';
    default:
      return kind satisfies never;
  }
}

/** When the problem of each instance of an issue began. */
export function onsetsOf({
  ids,
  since,
  sinceEach,
}: Issue): readonly { readonly id: string; readonly since: number }[] {
  return ids.map((id, at) => ({ id, since: sinceEach?.[at] ?? since }));
}
