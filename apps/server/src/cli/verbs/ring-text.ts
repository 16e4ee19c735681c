import { redacted } from '../../contract/credentials.ts';
import { count, percent } from '../../contract/format.ts';
import { issueAdvice, issueCause, issueLine, onsetsOf } from '../../contract/issue-words.ts';
import type { ClusterView, PartitionView, ProductView } from '../../contract/schema/cluster.ts';
import type { InstanceView } from '../../contract/schema/instances.ts';
import { relative, rfc3339 } from '../../contract/time.ts';
import {
  commandAt,
  conflictOf,
  elsewhereWords,
  findingsOf,
  IF_LOST,
  ifDownWords,
  isOnAndOff,
  keyUse,
  limitWords,
  lostWords,
  nodeName,
  podWords,
  productFails,
  productWords,
  replayCaveat,
  replicaWords,
  safeText,
  sourceWords,
  unreadable,
  warningWords,
} from '../../verdicts/ring-words.ts';
import { lines, table } from './text.ts';

/** The verdict, what to do, the details, the instances with the unhealthy ones first, and the settings. */
export function ringText(
  cluster: ClusterView,
  instances: readonly InstanceView[],
  url?: string,
): string {
  const { now, ring, total, assumed } = cluster;
  const others = cluster.rings.filter(({ key }) => key !== ring.key).map(({ name }) => name);
  const otherRings = `Other rings, for --ring: ${others.join(', ')}.`;
  if (total === 0) {
    return lines([
      ...leadLines(cluster, url),
      ...serviceLines(cluster),
      others.length === 0 ? 'This node knows no other ring.' : otherRings,
      ...troubleLines(cluster),
    ]);
  }
  const settings = (ring.settings ?? []).map((one) => [
    one.name,
    one.value,
    sourceWords(one, ring.product),
  ]);
  const rows = instances
    .toSorted((a, b) => Number(a.healthy) - Number(b.healthy))
    .map((one) => [
      one.id,
      one.zone,
      one.healthy ? one.ring.state : `${one.ring.state}, not healthy`,
      relative(one.ring.heartbeat, now),
      ring.strategy === 'list' ? '-' : percent(one.holds),
      one.gossip?.state ?? one.evidence ?? 'unknown',
      one.addr,
    ]);
  const verdict = lines([
    ...leadLines(cluster, url),
    ...(assumed === undefined ? [] : [assumed]),
    ...serviceLines(cluster),
    `Safe to restart now: ${safeText(cluster, instances, 'see --json')}.`,
    ...[replayCaveat(cluster) ?? []].flat(),
    ...troubleLines(cluster),
    ...(others.length === 0 ? [] : [otherRings]),
  ]);
  return [
    verdict,
    ...(cluster.partitions === undefined ? [] : [partitionTable(cluster.partitions)]),
    table([['INSTANCE', 'ZONE', 'STATE', 'HEARTBEAT', 'HOLDS', 'GOSSIP', 'ADDRESS'], ...rows]),
    ...(settings.length > 0 ? [table([['SETTING', 'VALUE', 'SOURCE'], ...settings])] : []),
  ].join('\n');
}

/** The verdict, the action, and the state of the ring. In a working cluster of ml-servers, that state is the verdict. */
function leadLines(cluster: ClusterView, url: string | undefined): readonly string[] {
  const { product, action, ring, total, healthy, ifDown, issues } = cluster;
  const { length: missing } = issues.flatMap(({ kind, ids }) => (kind === 'missing' ? ids : []));
  const state =
    total === 0
      ? `Ring ${ring.name} has no instances: its key ${ring.key} is empty or missing on ${nodeName(cluster)}.`
      : `Ring ${ring.name}: ${healthy} of ${total} instances are healthy${ifDown ? `, but ${ifDown.ids.length} may be down` : ''}.${missing > 0 ? ` ${missing} more ${missing === 1 ? 'is' : 'are'} missing.` : ''}`;
  const steps = (action ? [action, ...(action.further ?? [])] : []).flatMap((step) => {
    const command = commandAt(step, url && redacted(url));
    return command ? [step.text, `  ${command}`] : step.text;
  });
  const [next = conflictOf(product)?.next, ...rest] = steps;
  const todo = next === undefined ? [] : ['', `What to do: ${next}`, ...rest, ''];
  if (product === undefined || (isPlain(product) && !productFails(product)))
    return [state, ...todo];
  return [...productWords(product, percent).slice(0, isPlain(product) ? 1 : 2), ...todo, state];
}

/** Whether the verdict is that on the keys of one ring. */
function isPlain({ name, writes, queries }: ProductView): boolean {
  return name === undefined && queries.parts.length === 0 && writes.parts.length < 2;
}

/** The keys of this ring, since when requests fail, and what the verdict leaves out. */
function serviceLines(cluster: ClusterView): readonly string[] {
  const { product, assumed, outage, failingSince: since, now } = cluster;
  const hedge = assumed === undefined || outage === true ? '' : ', if the assumptions hold';
  return [
    keysLine(
      cluster,
      product?.misaddressed || (conflictOf(product) && !productFails(product))
        ? ', by the heartbeats that this node sees'
        : hedge,
    ),
    since && (productFails(product) || conflictOf(product) === undefined)
      ? `Failing ${isOnAndOff(product) ? 'on and off ' : ''}since ${rfc3339(since.t - (since.t % 1000))} (${relative(since.t, now)})${since.orEarlier ? ' or earlier' : ''}${hedge}.`
      : undefined,
    product?.unreachable ? undefined : ifDownWords(cluster, percent),
    ...(product === undefined ? [] : limitWords(product)),
  ].filter((line) => line !== undefined);
}

function keysLine(cluster: ClusterView, hedge: string): string | undefined {
  const { ring, keys, outage } = cluster;
  const [lost, enough, all] = keys;
  if (cluster.product?.unreachable !== undefined) return undefined;
  if (outage === true && (ring.strategy === 'list' || lost < 1))
    return 'No instance of this ring can serve.';
  const shares = [
    ...(all > 0 ? [`${percent(all)} have ${ring.rf} of ${ring.rf} replicas healthy`] : []),
    ...(enough > 0
      ? [`${percent(enough)} have ${replicaWords(ring, cluster)} replicas healthy`]
      : []),
    ...(lost > 0 ? [`${percent(lost)} cannot be ${keyUse(ring)}`] : []),
  ];
  return shares.length > 0
    ? `Keys${hedge}: ${shares.join(', ')}. A key needs ${count(ring.needed, 'replica')}.`
    : undefined;
}

/** The partitions without a healthy owner first. */
function partitionTable(partitions: readonly PartitionView[]): string {
  const broken = new Set(unreadable(partitions));
  const rows = partitions
    .toSorted((a, b) => Number(broken.has(b)) - Number(broken.has(a)))
    .map(({ id, state, owners }) => [
      `${id}`,
      state,
      owners.map((one) => (one.healthy ? one.id : `${one.id} (not healthy)`)).join(', ') || 'none',
    ]);
  return table([['PARTITION', 'STATE', 'OWNERS'], ...rows]);
}

function troubleLines(cluster: ClusterView): readonly string[] {
  const { product, action, now } = cluster;
  const { causes, issues } = findingsOf(cluster);
  // The one action replaces the advice of each line.
  const line = (text: string | undefined, advice?: string): readonly string[] =>
    text === undefined ? [] : [`! ${text}`, ...(advice && !action ? [`  ${advice}`] : [])];
  const lost = lostWords(product);
  return [
    ...podWords(product).flatMap((pods) => line(`${pods.count}: ${pods.troubles}`)),
    ...causes.flatMap(({ cause, fix }) => line(cause, fix)),
    ...issues.flatMap((issue) => {
      const each = onsetsOf(issue).map(({ id, since }) =>
        since === issue.since ? id : `${id} ${relative(since, now)}`,
      );
      const title = issueLine(issue, () => each.join(', '));
      return line(
        `${relative(issue.since, now)}: ${title}. ${issueCause(issue)}`,
        issueAdvice(issue),
      );
    }),
    ...line(lost && `${lost}.`, IF_LOST),
    ...line(elsewhereWords(cluster)),
    ...warningWords(product).flatMap((text) => line(text)),
  ];
}
