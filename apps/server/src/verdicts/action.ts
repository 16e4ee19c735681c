// The one thing that an operator should do now. The console and `ring show` give no other advice beside it.
import { issueAdvice } from '../contract/issue-words.ts';
import type { Action, Cause, Issue, PartView, ProductView } from '../contract/schema/cluster.ts';
import { isProducts } from '../member/shared-settings.ts';
import { lifecyclePlace } from '../products/lifecycle.ts';
import { REFUSED } from '../watch/ready-probe.ts';
import { availabilityOf, isBlind } from './availability.ts';
import { causesOf } from './causes.ts';
import { commandOf, podCommand } from './commands.ts';
import { componentsOf, podOf } from './components.ts';
import { CHECKS } from './evidence.ts';
import { holdsData } from './needs.ts';
import { isConflict, named, productFails } from './ring-words.ts';
import { type ClusterSnapshot, isPartitioned } from './snapshot.ts';
import { unavailableOf } from './unavailable.ts';

interface Situation {
  /** The ring that was asked for. */
  readonly snapshot: ClusterSnapshot;
  readonly rings: readonly ClusterSnapshot[];
  readonly product: ProductView;
  readonly issues: readonly Issue[];
}

/** The most urgent comes first: a lost cluster, failing requests, requests that may fail, and then the rest. */
export function actionOf(situation: Situation): Action | undefined {
  const { snapshot, rings, product } = situation;
  if (!snapshot.observed.isNow) return undefined;
  if (snapshot.watch.lacksSeeds || isBlind(snapshot))
    return causeAction(snapshot) ?? issueAction(situation);
  if (product.unreachable !== undefined) return lossAction(situation);
  if (isPartitioned(snapshot)) return issueAction(situation);
  const parts =
    product.name === undefined ? [] : [...product.writes.parts, ...product.queries.parts];
  const failing = parts.find(({ state }) => state === 'fail');
  const doubtful = parts.find(isConflict);
  const [forget] = [...rings.filter(holdsData), snapshot].flatMap((one) => forgetAction(one) ?? []);
  return (
    forget ??
    (failing && failureAction(situation, failing)) ??
    addressAction(situation) ??
    (doubtful && doubtAction(situation, doubtful)) ??
    causeAction(snapshot) ??
    issueAction(situation)
  );
}

function lossAction(situation: Situation): Action {
  const { snapshot, rings, product } = situation;
  const instances = rings
    .filter(holdsData)
    .flatMap(({ ring }) => [...ring.stored.instances, ...ring.departures.missing]);
  const members = snapshot.everyone.filter(({ member }) => isProducts(member));
  const ids = [
    ...new Set(instances.length > 0 ? instances.map(({ id }) => id) : members.map(podOf)),
  ];
  if (product.unreachable === 'stopped' && productFails(product))
    return startAction(situation, ids);
  return {
    text: `Check whether the machines of ${product.name} are up. If so, open the firewall between them and this observer.`,
    command: podCommand(snapshot.watch, 'machine', ids),
    ids,
  };
}

function forgetAction(snapshot: ClusterSnapshot): Action | undefined {
  const { ids, cause } = causesIn(snapshot).find(({ kind }) => kind === 'forget') ?? {};
  if (ids === undefined) return undefined;
  const [them, hold] = ids.length === 1 ? ['it', 'it holds'] : ['them', 'they hold'];
  return {
    text: `${cause} Forget ${them} now, unless a restart is under way. Data that only ${hold} stays unavailable.`,
    command: commandOf('ml-server ring forget --ring', [snapshot.ring.name, ...ids]),
    ids,
  };
}

function failureAction(situation: Situation, part: PartView): Action {
  const { snapshot, rings, product } = situation;
  const component = part.component ?? part.name;
  // The voters of single binaries have no ring of their own.
  const own = rings.find(({ ring }) =>
    [ring.name, ring.rules.needs?.voters?.name].includes(part.name),
  );
  const unavailable = own === undefined ? [] : unavailableOf(own);
  const pods =
    snapshot.watch.services.find(({ facts }) => facts.component === component)?.pods ?? [];
  const stopped = [
    // If a running pod gives a reason, that is the one to follow.
    ...unavailable.filter(({ hasStopped, isMissing }) => (hasStopped || isMissing) && !part.said),
    ...pods.filter(({ answer }) => answer === REFUSED),
  ].map(({ id }) => id);
  if (stopped.length > 0) return startAction(situation, stopped);
  const troubled = troubledPods(product, part);
  const ids = troubled.length > 0 ? troubled : unavailable.map(({ id }) => id);
  if (ids.length > 0) {
    const text = `Read the log of ${named(ids)}, and repair what keeps ${ids.length === 1 ? 'it' : 'them'} from serving.`;
    return podAction(situation, text, 'log', ids);
  }
  const gone = new Set(componentsOf(snapshot).get(component)?.map(podOf));
  return (
    (own && causeAction(own)) ??
    startAction(situation, gone.size > 0 ? [...gone] : [`a ${component}`])
  );
}

function startAction(situation: Situation, ids: readonly string[]): Action {
  const doubt = situation.product.unreachable
    ? ' If nothing has stopped, a firewall rejects this observer.'
    : '';
  const text = `Get ${named(ids)} running again. If ${ids.length === 1 ? 'it keeps' : 'they keep'} stopping, the log says why.${doubt}`;
  return podAction(situation, text, 'stop', ids);
}

function podAction(
  { snapshot }: Situation,
  text: string,
  question: 'stop' | 'log',
  ids: readonly string[],
): Action {
  const command = podCommand(snapshot.watch, question, ids);
  return {
    text: command?.startsWith('curl') ? `${text} This shows when ${ids[0]} is ready:` : text,
    command,
    ids,
  };
}

function addressAction({ snapshot: { watch }, product }: Situation): Action | undefined {
  const [first] = product.misaddressed ?? [];
  if (first === undefined) return undefined;
  const key = watch.ring(first.ring)?.key;
  const facts = watch.knowledge.product?.rings.find((ring) => ring.key === key)?.facts;
  const setting =
    facts &&
    lifecyclePlace(facts, 'instance_addr').yaml.replace(
      'lifecycler.instance_addr',
      'lifecycler.address',
    );
  return {
    text: `Set ${setting ?? 'the ring address'} of ${first.id} to its own IP, without a port, and restart it.`,
    command: podCommand(watch, 'settings', [first.id]),
    ids: [first.id],
  };
}

function doubtAction({ snapshot, product }: Situation, part: PartView): Action {
  const ids = troubledPods(product, part);
  if (part.check === CHECKS.misplaced)
    return { text: 'Wait for the restarted pod to register its new address.', ids };
  if (part.check === CHECKS.unready)
    return { text: part.check ?? '', command: podCommand(snapshot.watch, 'log', ids), ids };
  return {
    text: "Ask /ready from a client's machine. If it answers there, only this observer is blocked: let it through the firewall. If not, let the clients through too.",
    command: podCommand(snapshot.watch, 'port', ids),
    ids,
  };
}

/** The pods of a part that are not ready. If its reason quotes an answer, those that give it. */
function troubledPods(
  { services = [], components = [] }: ProductView,
  { name, component = name, said }: PartView,
): readonly string[] {
  const pods = [...services, ...components].find((one) => one.name === component)?.pods ?? [];
  return pods.flatMap(({ id, trouble }) => (trouble?.includes(said ?? '') ? id : []));
}

function causeAction(snapshot: ClusterSnapshot): Action | undefined {
  const [cause] = causesIn(snapshot);
  return cause && { text: cause.fix, ids: cause.ids ?? [] };
}

function issueAction(situation: Situation): Action | undefined {
  const [issue] = situation.issues;
  if (issue === undefined) return undefined;
  const { kind, ids } = issue;
  const text = `${ids.length > 0 ? `${named(ids)}: ` : ''}${issueAdvice(issue)}`;
  if (kind === 'stuck') return podAction(situation, text, 'log', ids);
  return kind === 'gone' || kind === 'silent' || kind === 'missing'
    ? podAction(situation, text, 'stop', ids)
    : { text, ids };
}

function causesIn(snapshot: ClusterSnapshot): readonly Cause[] {
  return causesOf(snapshot, availabilityOf(snapshot, snapshot.isDown));
}
