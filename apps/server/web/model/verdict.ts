import { count, keyShare, list } from '../../src/contract/format.ts';
import type { ClusterView, Issue, ProductView } from '../../src/contract/schema/cluster.ts';
import type { InstanceView } from '../../src/contract/schema/instances.ts';
import {
  causesIn,
  conflictOf,
  failureReasons,
  IF_LOST,
  keyUse,
  lostWords,
  nodeName,
  podWords,
  productFails,
  queryFailure,
  reasonsOf,
  safeText,
} from '../../src/verdicts/ring-words.ts';
import type { Tone } from './condition.ts';
import { PATHS, STORAGE } from './paths.ts';

/** What the state of a ring means for its keys. */
export interface Verdict {
  readonly tone: Tone;
  /** One word for the tone. */
  readonly word: string;
  readonly headline: string;
  /** What else is to say; may be empty. */
  readonly detail: string;
  /** What requests or workers need, and the verdict does not cover. */
  readonly unchecked?: string;
  /** How many replicas each key has, in a ring that is complete with fewer than are configured. */
  readonly replicas?: number;
}

type Judged = Pick<
  ClusterView,
  | 'self'
  | 'instance'
  | 'ring'
  | 'total'
  | 'healthy'
  | 'keys'
  | 'issues'
  | 'queries'
  | 'assumed'
  | 'outage'
  | 'blind'
  | 'failingWrites'
  | 'partitions'
  | 'causes'
  | 'ifDown'
  | 'product'
>;

/** The answer to "does anything fail?". It speaks of keys: instances that are down may or may not matter. */
export function verdictOf(cluster: Judged, hasUnreadTasks = false): Verdict {
  const verdict = requestsVerdict(cluster);
  if (!hasUnreadTasks || verdict.tone === 'bad') return verdict;
  const detail = `In the ring: ${verdict.headline}.`;
  if (verdict.tone !== 'ok') return { ...verdict, unchecked: 'tasks' };
  return { tone: 'move', word: 'Unsure', headline: 'The tasks were not checked', detail };
}

function requestsVerdict(cluster: Judged): Verdict {
  const { total, healthy, assumed, issues, product } = cluster;
  // An observer that saw the pods stop is alone because they fail.
  const isFailing =
    product?.unreachable === 'stopped'
      ? productFails(product)
      : failsElsewhere(cluster) && !isPartitioned(issues);
  if (product !== undefined && isFailing) return productVerdict(product);
  if (product?.unreachable !== undefined && cluster.blind !== true) {
    const headline = `No member of ${product.name} answers, so all requests may fail`;
    const detail = 'Either all its machines are lost, or this observer is cut off from them.';
    return { tone: 'bad', word: 'No answer', headline, detail };
  }
  const conflict = productFails(product) || isPartitioned(issues) ? undefined : conflictOf(product);
  if (product !== undefined && conflict !== undefined)
    return {
      tone: 'warn',
      word: 'Unsure',
      headline: unknownHeadline(product),
      detail: `That is because ${conflict.reason}.`,
    };
  const verdict = judge(cluster);
  if (verdict.tone === 'ok' && assumed === undefined) return beyondRing(verdict, product);
  if (assumed === undefined || isPartitioned(issues) || cluster.outage === true) return verdict;
  const headline = `${share(healthy, total)} ${healthy === 1 ? 'looks' : 'look'} healthy; the rest is assumed`;
  const detail = `If the assumptions hold: ${verdict.headline}.`;
  return { tone: verdict.tone === 'ok' ? 'move' : 'warn', word: 'Assumed', headline, detail };
}

/** One healthy ring does not make a healthy product. */
function beyondRing(verdict: Verdict, product: ProductView | undefined): Verdict {
  if (product?.name === undefined) return verdict;
  const detail = `In this ring: ${verdict.headline}.`;
  const lost = lostWords(product);
  if (lost !== undefined)
    return { tone: 'warn', word: 'Degraded', headline: lost, detail: `${IF_LOST} ${detail}` };
  if (PATHS.every((path) => product[path].state !== 'unknown')) {
    const [pods] = podWords(product);
    if (pods) return { tone: 'warn', word: 'Degraded', headline: pods.count, detail };
    if (product.misaddressed !== undefined)
      return {
        tone: 'warn',
        word: 'Degraded',
        headline: 'Requests work, but an instance has a wrong ring address',
        detail: '',
      };
    const notChecked = [...product.writes.notChecked, ...product.queries.notChecked];
    const storage = STORAGE.filter((name) => notChecked.includes(name));
    if (storage.length === 0) return verdict;
    return { ...verdict, word: 'Checked parts healthy', unchecked: list(storage) };
  }
  const reasons = reasonsOf(PATHS.flatMap((path) => causesIn(product[path])));
  return {
    tone: 'move',
    word: 'Unsure',
    headline: unknownHeadline(product),
    detail: reasons === '' ? detail : `That is because ${reasons}. ${detail}`,
  };
}

function unknownHeadline(product: ProductView): string {
  return `It is unknown whether ${list(PATHS.filter((path) => product[path].state === 'unknown'))} work`;
}

/** Whether the product fails in a way that the verdict on this ring does not tell. */
function failsElsewhere({ product, ring, failingWrites = 0, queries }: Judged): boolean {
  if (product === undefined || !productFails(product)) return false;
  const parts = [...product.writes.parts, ...product.queries.parts];
  return (
    parts.some(({ name, state }) => state === 'fail' && name !== ring.name) ||
    product.writes.failing !== failingWrites ||
    (product.queries.state === 'fail') !== (queries === 'fail')
  );
}

function productVerdict(product: ProductView): Verdict {
  const { writes, queries } = product;
  const some = writes.failing === 1 ? 'All writes' : `${keyShare(writes.failing)} of the writes`;
  const failing =
    writes.state !== 'fail'
      ? 'Queries'
      : queries.state === 'fail'
        ? `${some} and all queries`
        : some;
  const detail = `They fail because ${failureReasons(product)}.`;
  return { tone: 'bad', word: 'Failing', headline: `${failing} fail`, detail };
}

function judge(cluster: Judged): Verdict {
  const { ring, total, healthy, keys, issues } = cluster;
  const self = nodeName(cluster);
  const [lost, enough, all] = keys;
  const suspected = issues.filter(isSuspicion).flatMap(({ ids }) => ids);
  const missing = issues.filter(({ kind }) => kind === 'missing').flatMap(({ ids }) => ids);
  const troubled = troublesOf(issues).reduce((sum, { ids }) => sum + ids.length, 0);
  const down = troubled - suspected.length - missing.length;
  const moving = Math.max(0, total - healthy - down);
  if (isPartitioned(issues)) {
    const headline = issues.some(({ kind }) => kind === 'alone')
      ? `${self} sees no other member`
      : `No other member can reach ${self}`;
    const detail =
      'What you see is only what this node knows. The others may all be down, or be fine.';
    return { tone: 'bad', word: 'Partitioned', headline, detail };
  }
  if (cluster.blind === true) {
    const detail = 'It cannot tell whether requests work.';
    return {
      tone: 'warn',
      word: 'Not joined',
      headline: `${self} has not received the rings yet`,
      detail,
    };
  }
  if (cluster.outage === true) return outageVerdict(cluster);
  if (total === 0) {
    const detail = 'Instances show up here as soon as they register.';
    return { tone: 'move', word: 'Empty', headline: 'This ring has no instances', detail };
  }
  const trouble = ringTrouble(cluster);
  if (trouble !== undefined) return trouble;
  if (ring.strategy === 'list') {
    const verdict = listVerdict(cluster, suspected);
    return verdict.tone === 'ok' && missing.length > 0
      ? missingVerdict(missing, verdict.detail)
      : verdict;
  }
  if (ring.takesWrites === false && lost > 0) return unservedVerdict(cluster);
  if (lost + enough + all === 0) {
    const headline = 'This ring has members but no keys';
    const detail = `${count(total, 'instance')} registered, none with tokens. Nothing can be ${keyUse(ring)} yet.`;
    return { tone: 'move', word: 'No keys', headline, detail };
  }
  if (total < ring.needed) {
    const headline = 'No key can be written';
    const detail = `A write needs ${count(ring.needed, 'instance')}, and this ring has ${total}.`;
    return { tone: 'bad', word: 'Failing', headline, detail };
  }
  if (lost > 0) {
    const queriesFail = cluster.queries === 'fail';
    const headline = `${keyShare(lost)} of the keys cannot be written${queriesFail ? ', and all queries fail' : ''}`;
    const others = lost < 1 && !queriesFail ? ' All other keys work.' : '';
    const detail = `${share(total - healthy, total)} take${total - healthy === 1 ? 's' : ''} no writes.${others}`;
    return { tone: 'bad', word: 'Failing', headline, detail };
  }
  if (down > 0) {
    const headline = `${share(down, total)} ${isAre(down)} down${wouldFail(cluster) ? ', and more may be' : ', every key still works'}`;
    return { tone: 'warn', word: 'Degraded', headline, detail: '' };
  }
  if (suspected.length > 0) {
    const [first = ''] = suspected;
    const who = suspected.length === 1 ? first : share(suspected.length, total);
    return {
      tone: 'warn',
      word: 'Unsure',
      headline: `${who} may be down${wouldFail(cluster) ? '' : ', every key works'}`,
      detail: '',
    };
  }
  if (missing.length > 0) return missingVerdict(missing, 'Every key works.');
  if (moving > 0) {
    const headline = `${share(moving, total)} ${isAre(moving)} joining or leaving, every key works`;
    return enough > 0
      ? {
          tone: 'warn',
          word: 'Degraded',
          headline,
          detail: 'Some keys have fewer replicas meanwhile.',
        }
      : {
          tone: 'ok',
          word: 'Healthy',
          headline,
          detail: `${ring.takesWrites === false ? 'Their keys' : 'Writes'} go to the next instance meanwhile.`,
        };
  }
  return completeVerdict(cluster);
}

/** For a ring that takes no writes. Unless queries need it, only background work waits. */
function unservedVerdict({ keys: [lost], total, healthy, queries }: Judged): Verdict {
  const headline = `${keyShare(lost)} of the keys have no healthy owner`;
  const down = `${share(total - healthy, total)} ${isAre(total - healthy)} not healthy.`;
  return queries === 'fail'
    ? { tone: 'bad', word: 'Failing', headline: 'Queries fail', detail: `${down} ${headline}.` }
    : { tone: 'warn', word: 'Degraded', headline, detail: `${down} The work on these keys waits.` };
}

function missingVerdict(ids: readonly string[], detail: string): Verdict {
  const who = ids.length === 1 ? ids.join() : count(ids.length, 'instance');
  return {
    tone: 'warn',
    word: 'Degraded',
    headline: `${who} ${isAre(ids.length)} missing`,
    detail,
  };
}

/** What is wrong although every key has its quorum. */
function ringTrouble(cluster: Judged): Verdict | undefined {
  if (cluster.keys[0] > 0) return undefined;
  if (cluster.queries === 'fail') {
    const writes =
      cluster.ring.strategy === 'list' || cluster.ring.takesWrites === false
        ? ''
        : ' Writes still work.';
    const detail = `They fail because ${queryFailure(cluster)}.${writes}`;
    return { tone: 'bad', word: 'Failing', headline: 'Queries fail', detail };
  }
  const shared = cluster.issues.find(({ kind }) => kind === 'address');
  if (shared === undefined) return undefined;
  const headline = `${share(shared.ids.length, cluster.total)} share an address`;
  return {
    tone: 'bad',
    word: 'Misconfigured',
    headline,
    detail:
      cluster.ring.strategy === 'list'
        ? 'The requests for all of them reach one process.'
        : 'Keys have fewer copies than the ring shows.',
  };
}

function outageVerdict({ failingWrites, queries, total, ring, product }: Judged): Verdict {
  const matters = product === undefined || productFails(product);
  const failing = [
    ...(matters && failingWrites ? ['writes'] : []),
    ...(matters && queries === 'fail' ? ['queries'] : []),
  ];
  const headline =
    failing.length > 0 ? `All ${list(failing)} fail` : 'No process of this ring runs';
  const state = total === 0 ? `The ring ${ring.name} is empty.` : `${share(0, total)} can serve.`;
  const kafka = ring.partitions !== undefined && !failingWrites ? ' Writes go to Kafka.' : '';
  return { tone: 'bad', word: 'Outage', headline, detail: state + kafka };
}

/** For a ring that places no keys. */
function listVerdict(cluster: Judged, suspected: readonly string[]): Verdict {
  const { total, healthy, ring, partitions, failingWrites } = cluster;
  if (failingWrites) {
    const detail = ring.writesToAny ? `${share(healthy, total)} ${isAre(healthy)} healthy.` : '';
    const some = failingWrites === 1 ? 'All' : `About ${keyShare(failingWrites)} of the`;
    return { tone: 'bad', word: 'Failing', headline: `${some} writes fail`, detail };
  }
  if (ring.partitions !== undefined && partitions === undefined) {
    const detail = `This node has not received ${ring.partitions}, so it cannot tell whether queries work.`;
    return { tone: 'warn', word: 'Unsure', headline: 'The partitions are unknown', detail };
  }
  const detail = ring.writesToAny
    ? 'A write that fails at one instance goes to another.'
    : partitions === undefined
      ? 'This ring only lists processes; it places no keys.'
      : 'Queries work: every partition has a healthy owner. Writes go to Kafka, and are not judged.';
  const headline = `${share(healthy, total)} ${isAre(healthy)} healthy`;
  if (healthy < total)
    return { tone: healthy === 0 ? 'bad' : 'warn', word: 'Degraded', headline, detail };
  if (suspected.length > 0) {
    return {
      tone: 'warn',
      word: 'Unsure',
      headline: `${share(suspected.length, total)} may be down`,
      detail: '',
    };
  }
  // An owner that has unregistered leaves no unhealthy instance behind.
  const owners = (partitions ?? [])
    .filter((one) => one.queried)
    .map((one) => one.owners.filter((owner) => owner.healthy).length);
  const short = owners.filter((healthy) => healthy < Math.max(...owners)).length;
  if (short === 0) return { tone: 'ok', word: 'Healthy', headline, detail };
  const lacking = `${short} of ${count(owners.length, 'partition')} ${short === 1 ? 'lacks' : 'lack'} an owner`;
  return { tone: 'warn', word: 'Degraded', headline: lacking, detail };
}

function isSuspicion({ kind }: Issue): boolean {
  return kind === 'suspected' || kind === 'unconfirmed';
}

function wouldFail({ ifDown }: Judged): boolean {
  return (ifDown?.failingWrites ?? 0) > 0 || ifDown?.queries === 'fail';
}

/**
 * For a ring whose instances are all healthy. Each replica of a key needs an instance or a zone of its own, so a small ring
 * has fewer replicas than configured. That is a fault only where a write needs a majority of the configured number.
 */
function completeVerdict({ ring, total, keys: [, enough] }: Judged): Verdict {
  const { zones, zoneAware, rf, needed } = ring;
  const [size, noun] =
    total >= rf && zoneAware && enough > 0 ? [zones.length, 'zone'] : [total, 'instance'];
  const headline =
    total === 1 ? 'The only instance is healthy' : `All ${total} instances are healthy`;
  if (size >= rf) {
    const detail = rf === 1 ? 'Every key has its replica.' : `Every key has its ${rf} replicas.`;
    return { tone: 'ok', word: 'Healthy', headline, detail };
  }
  if (needed === 1) {
    const detail = `Every key has ${count(size, 'replica')}, one for each ${noun}, and needs one.`;
    return { tone: 'ok', word: 'Healthy', headline, detail, replicas: size };
  }
  const factor =
    ring.product === undefined
      ? '-ring.replication-factor'
      : `the replication factor in the configuration of ${ring.product}`;
  return {
    tone: 'warn',
    word: 'Too small',
    headline: `${count(size, noun)} cannot hold ${rf} replicas`,
    detail: `Every key works, with ${size} instead of ${rf} replicas. Add ${count(rf - size, noun)}, or lower ${factor}.`,
  };
}

/** The issues that make instances useless. Different settings and shared addresses do not. */
export function troublesOf(issues: readonly Issue[]): readonly Issue[] {
  return issues.filter(({ kind }) => kind !== 'drift' && kind !== 'address');
}

/** What may be restarted now, as the command line says it, and why no more. */
export function safeWords(cluster: ClusterView, all: readonly InstanceView[] = []): string {
  if (isPartitioned(cluster.issues))
    return 'ask another node. This one is partitioned from the others.';
  return `${safeText(cluster, all, 'see their pages')}${whyNoMore(cluster)}.`;
}

function whyNoMore(cluster: ClusterView): string {
  const { ring, keys, healthy, safeToRestart, issues, queries, product } = cluster;
  const { zones, instances, otherwiseLost, unknown, reason } = safeToRestart;
  if (unknown !== undefined) return '';
  const lostKeys = otherwiseLost >= 1 ? 'every key' : `${keyShare(otherwiseLost)} of the keys`;
  const work = ring.takesWrites === false ? 'work' : 'writes';
  const loss =
    otherwiseLost > 0 ? `would stop ${work} for ${lostKeys}` : 'could make requests fail';
  if (zones.length > 0)
    return zones.length < ring.zones.length ? `. Losing another zone ${loss}` : '';
  const fails = keys[0] > 0 || queries === 'fail' || healthy === 0 || productFails(product);
  if (instances > 0 || fails) return '';
  const isDown = troublesOf(issues).some((issue) => !isSuspicion(issue));
  if (reason !== undefined && !isDown) return '';
  if (otherwiseLost === 0 && (isDown || product?.unavailable.length))
    return ', until all instances are back';
  // With zones, the share is that of losing a whole one.
  const isOfZone = ring.zoneAware && ring.zones.length > 1 && otherwiseLost > 0;
  return `. One more instance down ${isOfZone ? `would stop ${work} for some keys` : loss}`;
}

/** Whether this node has lost the others, so that it does not know how they are. */
export function isPartitioned(issues: readonly Issue[]): boolean {
  return issues.some(({ kind }) => kind === 'alone' || kind === 'unreachable');
}

function share(some: number, total: number): string {
  return `${some} of ${count(total, 'instance')}`;
}

function isAre(n: number): string {
  return n === 1 ? 'is' : 'are';
}
