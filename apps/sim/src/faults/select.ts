import type { Random } from '@ml/runtime';
import { SimUsageError } from '../errors.ts';
import type { SimCluster } from '../world/servers/cluster.ts';
import type { SimNode } from '../world/servers/member.ts';

/** The forms of a selector, for messages and help. */
export const SELECTOR_FORMS =
  'a node name, a pattern with *, "all", "rest", "random N", "N%", "component NAME", "zone NAME" or "cluster NAME"';

/** A parsed selector. A string that has none of the other forms is a name or a pattern. */
export type Selector =
  | { readonly type: 'all' | 'rest' }
  | { readonly type: 'zone' | 'cluster' | 'component' | 'name'; readonly name: string }
  | { readonly type: 'random'; readonly count: number }
  | { readonly type: 'share'; readonly percent: number };

/** What selectors know of a node. */
export type Place = Pick<SimNode['spec'], 'name' | 'zone' | 'cluster' | 'component'>;

/** The nodes to select from. */
export interface Selection {
  readonly cluster: SimCluster;
  /** For `random N` and `N%`. */
  readonly random: Random;
  /** Whether a node can be selected by anything but its name. */
  readonly eligible: (node: SimNode) => boolean;
  /** Called when `random N` or `N%` cannot have its nodes. */
  readonly short: (reason: string) => void;
}

/** Parses a selector. Every string is one. */
export function parseSelector(given: string): Selector {
  const text = given.trim();
  if (text === 'all' || text === 'rest') return { type: text };
  const [, kind, name = ''] = /^(zone|cluster|component)\s+(\S+)$/.exec(text) ?? [];
  if (kind === 'zone' || kind === 'cluster' || kind === 'component') return { type: kind, name };
  const count = /^random\s+(\d+)$/.exec(text)?.[1];
  if (count !== undefined) return { type: 'random', count: Number(count) };
  const percent = /^(\d+(?:\.\d+)?)%$/.exec(text)?.[1];
  if (percent !== undefined) return { type: 'share', percent: Number(percent) };
  return { type: 'name', name: text };
}

/** Whether a selector draws its nodes at random. */
export function isDraw(text: string): boolean {
  return drawCount(parseSelector(text), 0) !== undefined;
}

/** Whether a selector is the name of one node. */
export function isName(text: string): boolean {
  return parseSelector(text).type === 'name' && !text.includes('*');
}

/** Whether a selector stands for a node. Random selectors stand for none. */
export function matcherOf(selector: Selector): (node: Place) => boolean {
  switch (selector.type) {
    case 'all':
    case 'rest':
      return () => true;
    case 'zone':
    case 'cluster':
    case 'component':
      return (node) => node[selector.type] === selector.name;
    case 'name': {
      const parts = selector.name.split('*');
      return ({ name }) => matchesPattern(name, parts);
    }
    default:
      return () => false;
  }
}

/** How many nodes `random N` or `N%` draws from a pool; undefined for the other selectors. */
export function drawCount(selector: Selector, pool: number): number | undefined {
  if (selector.type === 'random') return selector.count;
  return selector.type === 'share' ? Math.round((pool * selector.percent) / 100) : undefined;
}

/** Why a selector cannot draw from a pool of this size; undefined if it can. */
export function drawProblem(text: string, pool: number): string | undefined {
  const count = drawCount(parseSelector(text), pool);
  if (count === 0) return `${text} of ${pool} nodes is no node`;
  if (count === undefined || count <= pool) return undefined;
  return `${text} needs ${count} nodes, but there are only ${pool}`;
}

/** Draws the nodes of `random N` or `N%`. A share is of all eligible nodes, but `taken` ones are not drawn. */
export function drawNodes(
  text: string,
  { cluster, random, eligible, short }: Selection,
  taken: (node: SimNode) => boolean = () => false,
): readonly SimNode[] | undefined {
  const selector = parseSelector(text);
  const pool = cluster.nodes.filter(eligible);
  const count = drawCount(selector, pool.length);
  if (count === undefined) return undefined;
  const free = pool.filter((node) => !taken(node));
  const problem = drawProblem(text, (selector.type === 'share' ? pool : free).length);
  if (problem !== undefined) short(problem);
  return random.shuffle(free).slice(0, count);
}

/** The message for a name or pattern that matches nothing. */
export function noSuchNode(name: string, names: readonly string[]): string {
  const known = names.slice(0, MAX_LISTED).join(', ');
  const more = names.length > MAX_LISTED ? ', …' : '';
  return `no node is called ${JSON.stringify(name)}: write ${SELECTOR_FORMS}; nodes are called ${known}${more}`;
}

const MAX_LISTED = 5;

/**
 * The nodes that a selector stands for. Names and patterns find every node, the other forms only eligible ones.
 * @throws {SimUsageError} when a name or pattern finds nothing
 */
export function selectNodes(text: string, selection: Selection): readonly SimNode[] {
  const drawn = drawNodes(text, selection);
  if (drawn !== undefined) return drawn;
  const { nodes } = selection.cluster;
  const selector = parseSelector(text);
  const matches = matcherOf(selector);
  const found = nodes.filter(({ spec }) => matches(spec));
  if (selector.type !== 'name') return found.filter(selection.eligible);
  if (found.length > 0) return found;
  throw new SimUsageError(
    noSuchNode(
      selector.name,
      nodes.map(({ name }) => name),
    ),
  );
}

/** `parts`: a pattern, split at each `*`. A regular expression would backtrack for ages on many stars. */
function matchesPattern(name: string, [first = '', ...parts]: readonly string[]): boolean {
  const last = parts.pop();
  if (last === undefined) return name === first;
  if (!name.startsWith(first)) return false;
  let at = first.length;
  for (const part of parts) {
    const found = name.indexOf(part, at);
    if (found < 0) return false;
    at = found + part.length;
  }
  return name.slice(at).endsWith(last);
}
