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
import { isInCrashLoop, presentStops, type Stop } from './stops.ts';
import { unavailableOf } from './unavailable.ts';

const STOPPED: readonly Issue['kind'][] = ['gone', 'missing', 'silent'];

interface Situation {
  /** The ring that was asked for. */
  readonly snapshot: ClusterSnapshot;
  readonly rings: readonly ClusterSnapshot[];
  readonly product: ProductView;
  readonly issues: readonly Issue[];
}

/** The most urgent comes first: a lost cluster, failing requests, requests that may fail, and then the rest. */
export function actionOf(situation: Situation): Action | undefined {
  const { snapshot, product } = situation;
  if (!snapshot.observed.isNow) return undefined;
  if (snapshot.watch.lacksSeeds || isBlind(snapshot))
    return causeAction(snapshot) ?? issueAction(situation);
  if (product.unreachable !== undefined) return lossAction(situation);
  if (isPartitioned(snapshot)) return issueAction(situation);
  const parts =
    product.name === undefined ? [] : [...product.writes.parts, ...product.queries.parts];
  const failing = parts.find(({ state }) => state === 'fail');
  const malformed = product.misaddressed?.find(({ trouble }) => failing?.reason?.includes(trouble));
  const doubtful = parts.find(isConflict);
  return (
    forgetAction(situation) ??
    addressAction(situation, malformed) ??
    (failing && failureAction(situation, failing)) ??
    addressAction(situation, product.misaddressed?.[0]) ??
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
  const all = instances.length > 0 ? instances.map(({ id }) => id) : members.map(podOf);
  const stops = presentStops(snapshot, all, instances.length > 0);
  const ids = stops.length > 0 ? idsOf(stops) : [...new Set(all)];
  if (product.unreachable === 'stopped' && productFails(product))
    return startAction(situation, ids);
  return {
    text: `Check whether the machines of ${product.name} are up. If so, open the firewall between them and this observer.`,
    command: podCommand(snapshot.watch, 'machine', ids),
    ids,
  };
}

/** A single binary has entries in several rings, and each ring takes a command. */
function forgetAction(situation: Situation): Action | undefined {
  const { snapshot, rings } = situation;
  const [first, ...others] = [...new Set([...rings.filter(holdsData), snapshot])].flatMap((one) => {
    const { ids, cause } = causesIn(one).find(({ kind }) => kind === 'forget') ?? {};
    return ids === undefined ? [] : { ids, cause, from: one, command: forgetCommand(one, ids) };
  });
  if (first === undefined) return undefined;
  const { ids, cause, command, from } = first;
  const [them, hold] = ids.length === 1 ? ['it', 'it holds'] : ['them', 'they hold'];
  const text = `${cause} Forget ${them} now, unless a restart is under way. Data that only ${hold} stays unavailable.`;
  const further = others.map((other) => ({
    text: `The ring ${other.from.ring.name} needs the same:`,
    command: other.command,
  }));
  const stopped = unavailableOf(from).filter(({ hasStopped }) => hasStopped);
  const culprits = idsOf(presentStops(from, idsOf(stopped), true));
  // Forgetting comes second for the leftovers of an earlier stop, and for a pod in a crash loop, which would register again.
  const isLeftover = culprits.length > 0 && !culprits.some((id) => ids.includes(id));
  return isLeftover || culprits.some((id) => isInCrashLoop(snapshot, id))
    ? followedBy(startAction(situation, culprits), [{ text, command }, ...further])
    : followedBy({ text, command, ids }, further);
}

function forgetCommand({ ring }: ClusterSnapshot, ids: readonly string[]): string | undefined {
  return commandOf('ml-server ring forget --ring', [ring.name, ...ids]);
}

function followedBy(action: Action, further: NonNullable<Action['further']>): Action {
  return further.length > 0 ? { ...action, further } : action;
}

/** A scale-down looks like a stuck rollout, so forgetting comes second. */
function orScaledDown({ rings }: Situation, action: Action, stops: readonly Stop[]): Action {
  if (!stops.every(({ isGraceful }) => isGraceful)) return action;
  const covered = new Set<string>();
  const further = rings.filter(holdsData).flatMap((one) => {
    // One command ends the wait for a missing instance in all rings, but removes an entry from only one.
    const ids = idsOf(
      unavailableOf(one).filter(
        ({ id, isMissing }) => action.ids.includes(id) && !(isMissing && covered.has(id)),
      ),
    );
    for (const id of ids) covered.add(id);
    const text = `If you scaled down, forget ${named(ids)} in the ring ${one.ring.name}:`;
    return ids.length > 0 ? { text, command: forgetCommand(one, ids) } : [];
  });
  return followedBy(action, further);
}

function failureAction(situation: Situation, part: PartView): Action {
  const { snapshot, rings, product } = situation;
  const component = part.component ?? part.name;
  // The voters of single binaries have no ring of their own.
  const own = rings.find(({ ring }) =>
    [ring.name, ring.rules.needs?.voters?.name].includes(part.name),
  );
  const isStateful = own !== undefined && holdsData(own);
  const unavailable = own === undefined ? [] : unavailableOf(own);
  const running = idsOf(
    unavailable.filter(({ hasStopped, isMissing }) => !hasStopped && !isMissing),
  );
  const troubled = troubledPods(product, part);
  // A pod that runs and does not serve is a better lead than one that has left, above all if it gives a reason.
  const hasLead = running.length > 0 || (!isStateful && troubled.length > 0);
  const stops = presentStops(
    own ?? snapshot,
    idsOf(unavailable).filter((id) => !running.includes(id)),
    isStateful,
  ).filter(({ isGraceful }) => !part.said && !(isGraceful && hasLead));
  const pods =
    snapshot.watch.services.find(({ facts }) => facts.component === component)?.pods ?? [];
  const stopped = idsOf([...stops, ...pods.filter(({ answer }) => answer === REFUSED)]);
  if (stopped.length > 0) return orScaledDown(situation, startAction(situation, stopped), stops);
  const ids = troubled.length > 0 ? troubled : running;
  if (ids.length > 0) {
    const text = `Read the log of ${named(ids)}, and repair what keeps ${ids.length === 1 ? 'it' : 'them'} from serving.`;
    return podAction(situation, text, 'log', ids);
  }
  const members = componentsOf(snapshot).get(component) ?? [];
  const gone = idsOf(presentStops(snapshot, members.map(podOf), false));
  return (
    (own && causeAction(own)) ?? startAction(situation, gone.length > 0 ? gone : [`a ${component}`])
  );
}

function idsOf(all: readonly { readonly id: string }[]): readonly string[] {
  return all.map(({ id }) => id);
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
  const looping = ids.find((id) => isInCrashLoop(snapshot, id));
  const command = looping
    ? podCommand(snapshot.watch, 'crash', [looping])
    : podCommand(snapshot.watch, question, ids);
  const said = looping
    ? `${text} ${looping} is in a crash loop, so read the log of its previous run.`
    : text;
  return {
    text: command?.startsWith('curl')
      ? `${said} This shows when ${looping ?? ids[0]} is ready:`
      : said,
    command,
    ids,
  };
}

function addressAction(
  { snapshot: { watch } }: Situation,
  first: { readonly ring: string; readonly id: string } | undefined,
): Action | undefined {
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
  const { snapshot, issues } = situation;
  const [worst] = issues;
  if (worst === undefined || !STOPPED.includes(worst.kind))
    return worst && adviceOn(situation, worst);
  const stopped = issues.filter(({ kind }) => STOPPED.includes(kind));
  const stops = presentStops(
    snapshot,
    stopped.flatMap(({ ids }) => ids),
    true,
  );
  // A crash needs attention even if a scale-down or rollout has stopped another pod since.
  const latest = stops.find(({ isGraceful }) => !isGraceful) ?? stops[0];
  const newer = issues.find(
    ({ kind, since }) => ['stuck', 'suspected'].includes(kind) && since > (latest?.unixMs ?? 0),
  );
  if (newer !== undefined && stops.every(({ isGraceful }) => isGraceful))
    return adviceOn(situation, newer);
  const issue = stopped.find(({ ids }) => latest !== undefined && ids.includes(latest.id));
  if (issue === undefined) return adviceOn(situation, worst);
  const own = stops.filter(({ id }) => issue.ids.includes(id));
  return orScaledDown(situation, adviceOn(situation, { ...issue, ids: idsOf(own) }), own);
}

function adviceOn(situation: Situation, issue: Issue): Action {
  const { kind, ids } = issue;
  // The advice on a missing instance also covers a scale-down, which an action has as its second step.
  const text =
    kind === 'missing' && !issue.crashed && holdsData(situation.snapshot)
      ? `Find out what keeps ${named(ids)} from returning, and restart nothing else meanwhile.`
      : `${ids.length > 0 ? `${named(ids)}: ` : ''}${issueAdvice(issue)}`;
  if (kind === 'stuck') return podAction(situation, text, 'log', ids);
  return STOPPED.includes(kind) ? podAction(situation, text, 'stop', ids) : { text, ids };
}

function causesIn(snapshot: ClusterSnapshot): readonly Cause[] {
  return causesOf(snapshot, availabilityOf(snapshot, snapshot.isDown));
}
