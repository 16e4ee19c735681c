// The parts of a valid scenario that the simulator cannot inject. Released files have them, so they warn and are not refused.

import { withoutUndefined } from '@ml/runtime';
import { forServers } from '../faults/aliases.ts';
import { verbOf } from '../faults/describe.ts';
import type { LinkText } from '../faults/link-text.ts';
import { isDraw, isName } from '../faults/select.ts';
import { lastMs, type TimelineEntry } from '../faults/timeline.ts';
import { isLasting, selectorsOf, traitsOf } from '../faults/verbs.ts';
import type { Problem } from './problem.ts';
import type { ScenarioText } from './schema.ts';

const DATAGRAMS = 'write network: { mode: datagram }';
const DATAGRAM_FAULTS = ['duplicate', 'reorder', 'corrupt'] as const;

/** Each such part, with what to write instead. */
export function uninjected(scenario: ScenarioText): readonly Problem[] {
  const { network, timeline } = scenario;
  const isTcp = usesTcp(scenario);
  const ofLink = (link: LinkText | undefined, ...path: Problem['path']): readonly Problem[] =>
    DATAGRAM_FAULTS.filter((key) => isTcp && link?.[key]).map((key) => ({
      path: [...path, key],
      message: `not injected, because TCP delivers each packet once, intact and in order; ${DATAGRAMS}, or use loss or latency`,
    }));
  const ofEntry = (entry: TimelineEntry, index: number): readonly Problem[] => {
    const at = (key: string, message: string) => [{ path: ['timeline', index, key], message }];
    const oneWay = `TCP needs both directions, so the link breaks both ways; for one way, ${DATAGRAMS}`;
    const repeat = entry.clock_skew
      ? 'servers set the skew, so repetitions do not add up; write the sum in one entry, or add "for"'
      : 'without "for" the fault never ends, so it cannot begin again; add "for"';
    return [
      ...ofLink(entry.link, 'timeline', index, 'link'),
      ...(isTcp && forServers(entry).block ? at(verbOf(entry)[0], oneWay) : []),
      ...(repeatsWithoutEnd(entry, scenario) ? at('every', repeat) : []),
    ];
  };
  return [
    ...ofLink(network, 'network'),
    ...network.zones.flatMap((link, index) => ofLink(link, 'network', 'zones', index)),
    ...timeline.flatMap(ofEntry),
  ];
}

/** The warnings of a run's report: those parts, then what was `found` during the run. */
export function reportWarnings(
  scenario: ScenarioText,
  found: readonly string[],
): readonly string[] {
  const known = uninjected(scenario).map(({ path, message }) => `${path.join('.')}: ${message}`);
  return [...known, ...found];
}

/** An entry without those parts, for reports. Undefined if nothing is left of it. */
export function asInjected(
  entry: TimelineEntry,
  scenario: ScenarioText,
): TimelineEntry | undefined {
  const { every: _every, times: _times, ...once } = entry;
  const texts = selectorsOf(entry).map(({ text }) => text);
  // A repetition can reach a process that another entry has started meanwhile. Faults of named machines have it already.
  const isFixed = entry.pause === undefined && areNames(texts);
  const isOnce =
    repeatsWithoutEnd(entry, scenario) && (isFixed || othersUpTo(entry, scenario).every(isLasting));
  const kept: TimelineEntry = isOnce ? once : entry;
  if (!usesTcp(scenario)) return kept;
  const { block, ...rest } = forServers(kept);
  if (block !== undefined) return { ...rest, break_link: block };
  if (entry.link === undefined) return kept;
  const { nodes, zones, latency, loss, bandwidth } = entry.link;
  if ((latency ?? loss ?? bandwidth) === undefined) return undefined;
  return { ...kept, link: withoutUndefined({ nodes, zones, latency, loss, bandwidth }) };
}

function usesTcp({ program, mode, network }: ScenarioText): boolean {
  return program === undefined && (network.mode ? network.mode === 'tcp' : mode === 'full');
}

/** Whether an entry is still in force, on the same nodes, each time it repeats. */
function repeatsWithoutEnd(entry: TimelineEntry, scenario: ScenarioText): boolean {
  if ((entry.times ?? 1) === 1 || entry.for !== undefined || !isLasting(entry)) return false;
  // The steps of a program's clock add up.
  if (entry.clock_skew && scenario.program !== undefined) return false;
  if (selectorsOf(entry).some(({ text }) => isDraw(text))) return false;
  return !othersUpTo(entry, scenario).some((other) => canEnd(other, entry));
}

function canEnd(other: TimelineEntry, entry: TimelineEntry): boolean {
  const traits = traitsOf(forServers(entry));
  if (traits.lasts === 'pause') return (other.resume ?? other.kill ?? other.restart) !== undefined;
  // Of two settings or DNS faults of a node the later one wins, so two entries can take turns.
  if (traits.lasts !== 'setting' && !traits.does?.includes('dns')) return false;
  const [own = [], its = []] = [entry, other].map((one) =>
    selectorsOf(one).map(({ text }) => text),
  );
  const areApart = areNames(own) && areNames(its) && !own.some((name) => its.includes(name));
  return traitsOf(forServers(other)) === traits && lastMs(other) > entry.at && !areApart;
}

/** The other faults that begin before the last repetition of an entry. */
function othersUpTo(entry: TimelineEntry, { timeline }: ScenarioText): readonly TimelineEntry[] {
  return timeline.filter((one) => one !== entry && !one.note && one.at <= lastMs(entry));
}

function areNames(texts: readonly string[]): boolean {
  return texts.length > 0 && texts.every(isName);
}
