import type { KeptEvent } from '../checks/findings.ts';
import { jsonText, seconds } from '../format.ts';
import type { SimEvent } from '../world/servers/events.ts';

/** Number of lines in a summary of events. Of a longer one the middle is left out. */
const MAX_LINES = 60;
const MAX_LAST_LINES = 15;
/** Longest time between two equal events in one line. */
const TOGETHER_MS = 5000;
/** Number of names in a line. */
const MAX_NAMES = 4;

/** Events that share a line. */
interface Group {
  readonly atMs: number;
  lastMs: number;
  readonly event: SimEvent;
  readonly nodes: string[];
  wrong: boolean;
}

/**
 * A short list of what happened. Events that several nodes have within a few seconds share a line. Log lines below level
 * warn are left out.
 */
export function eventSummary(events: readonly KeptEvent[]): readonly string[] {
  const groups: Group[] = [];
  const latest = new Map<string, Group>();
  for (const { event, wrong } of events) {
    const key = keyOf(event);
    if (key === undefined) continue;
    const known = latest.get(key);
    if (event.type !== 'note' && known !== undefined && event.atMs - known.lastMs <= TOGETHER_MS) {
      known.lastMs = event.atMs;
      known.wrong ||= wrong;
      if (!known.nodes.includes(event.node)) known.nodes.push(event.node);
      continue;
    }
    const nodes = event.type === 'note' ? [] : [event.node];
    const group: Group = { atMs: event.atMs, lastMs: event.atMs, event, nodes, wrong };
    groups.push(group);
    latest.set(key, group);
  }
  const lines = groups.map(lineOf);
  if (lines.length <= MAX_LINES) return lines;
  const first = MAX_LINES - MAX_LAST_LINES;
  const left = lines.length - MAX_LINES;
  return [...lines.slice(0, first), `           … ${left} more …`, ...lines.slice(-MAX_LAST_LINES)];
}

/** Events with the same key can share a line. Undefined: the event is left out. */
function keyOf(event: SimEvent): string | undefined {
  switch (event.type) {
    case 'note':
      return `note ${event.text}`;
    case 'log':
      return event.level === 'info' ? undefined : `log ${event.message}`;
    case 'node':
      return `node ${event.what}`;
    case 'rejoined':
      return 'rejoined';
    case 'confirmed':
      return undefined;
    default:
      return `${event.type} ${event.member}`;
  }
}

function lineOf(group: Group): string {
  const { atMs, lastMs } = group;
  const until = lastMs - atMs >= 1000 ? ` (until ${seconds(lastMs)})` : '';
  return `${seconds(atMs).padStart(9)}  ${textOf(group)}${until}`;
}

function textOf({ event, nodes, wrong }: Group): string {
  const falsely = wrong ? ' (wrongly)' : '';
  switch (event.type) {
    case 'note':
      return `== ${event.text}`;
    case 'log': {
      const fields = nodes.length === 1 ? ` ${jsonText(event.fields)}` : '';
      return `${listed(nodes)}: ${event.message}${fields}`;
    }
    case 'node':
      return `${listed(nodes)} ${event.what}${event.reason === undefined ? '' : `: ${event.reason}`}`;
    case 'refuted':
      return `${event.member} refuted a suspicion, ${seenBy(nodes)}`;
    case 'left':
      return `${event.member} has left, ${seenBy(nodes)}`;
    case 'rejoined':
      return `${listed(nodes)} rejoined`;
    case 'died':
      return `${event.member} is dead${falsely}, ${seenBy(nodes)}`;
    default:
      return `${event.member} is suspect${falsely}, ${seenBy(nodes)}`;
  }
}

function seenBy(nodes: readonly string[]): string {
  return nodes.length === 1 ? `says ${listed(nodes)}` : `say ${listed(nodes)}`;
}

function listed(nodes: readonly string[]): string {
  if (nodes.length <= MAX_NAMES) return nodes.join(', ');
  return `${nodes.slice(0, MAX_NAMES - 1).join(', ')} and ${nodes.length - MAX_NAMES + 1} more`;
}
