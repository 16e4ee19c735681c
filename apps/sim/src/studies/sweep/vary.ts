import { nearest } from '@ml/runtime/internal';
import { ScenarioError, SimUsageError } from '../../errors.ts';
import { allowedKeys } from '../../scenario/allowed-keys.ts';
import { CONFIG_BLOCKS } from '../../scenario/config-tree.ts';
import { YAML_PATHS, yamlPathOf } from '../../scenario/option-names.ts';
import { pathWithProduct } from '../../scenario/overrides.ts';
import { inspectScenario, type ScenarioOverrides } from '../../scenario/scenario.ts';
import { scenarioSchema } from '../../scenario/schema.ts';

/** The value of one `--vary` flag. */
export interface Varied {
  /** A path for {@link ScenarioOverrides.set}. */
  readonly path: string;
  /** As on the command line. */
  readonly values: readonly string[];
}

/** A scenario file, and the overrides that all runs share. */
export interface VariedScenario {
  readonly source: string;
  readonly yaml: string;
  readonly overrides: ScenarioOverrides;
}

/**
 * Parses `path=value,value,…`. The path is an option of ml-server, by its YAML path or its flag, or a key of the scenario.
 * Commas inside brackets, braces and quotes are part of a value.
 * @throws {SimUsageError} that suggests similar paths when there is no such path
 */
export function parseVary(text: string, hasProduct = false): Varied {
  const [, given = '', list = ''] = /^([^=\s]+)=(.*)$/s.exec(text) ?? [];
  const values = splitValues(list);
  if (given === '' || values.some((value) => value === '')) {
    throw new SimUsageError(
      `--vary takes path=value,value,…, as in memberlist.gossip_interval=100ms,200ms, not ${JSON.stringify(text)}`,
    );
  }
  const twice = values.find((value, index) => values.indexOf(value) !== index);
  if (twice !== undefined) {
    throw new SimUsageError(`--vary ${given}: ${JSON.stringify(twice)} is given twice`);
  }
  const isOfProduct = hasProduct && pathWithProduct(given)[0] === 'config';
  return { path: isOfProduct ? given : knownPath(given), values };
}

/** Checks each value by itself. @throws {SimUsageError} that names the path and the value */
export function checkVaried(scenario: VariedScenario, varied: readonly Varied[]): void {
  for (const { path, values } of varied) {
    for (const value of values) {
      checkSettings(scenario, [`${path}=${value}`]);
    }
  }
}

/** Checks that the scenario can be read with these values, and returns its warnings. @throws {SimUsageError} that names them */
export function checkSettings(
  { source, yaml, overrides }: VariedScenario,
  settings: readonly string[],
): readonly string[] {
  try {
    const set = [...(overrides.set ?? []), ...settings];
    return inspectScenario(source, yaml, { ...overrides, set }).warnings;
  } catch (error) {
    if (!(error instanceof ScenarioError)) throw error;
    const reasons = error.faults.map(({ message }) => message).join('; ');
    throw new SimUsageError(`--vary ${settings.join(' --vary ')}: ${reasons}`, { cause: error });
  }
}

/** All combinations of values, each as strings `path=value`. */
export function combinations(varied: readonly Varied[]): readonly (readonly string[])[] {
  return varied.reduce<readonly (readonly string[])[]>(
    (rows, { path, values }) =>
      rows.flatMap((row) => values.map((value) => [...row, `${path}=${value}`])),
    [[]],
  );
}

function splitValues(list: string): readonly string[] {
  const values: string[] = [];
  let depth = 0;
  let quote = '';
  let value = '';
  for (const character of list) {
    if (quote !== '') {
      if (character === quote) quote = '';
    } else if (character === '"' || character === "'") quote = character;
    else if ('[{'.includes(character)) depth += 1;
    else if (']}'.includes(character)) depth -= 1;
    if (character === ',' && depth <= 0 && quote === '') {
      values.push(value.trim());
      value = '';
    } else value += character;
  }
  return [...values, value.trim()];
}

/** The path in the form that overrides need. */
function knownPath(given: string): string {
  const path = given.replace(/^config\./, '');
  const option = yamlPathOf(path);
  if (option !== undefined) return option;
  const keys = path.split('.');
  if (CONFIG_BLOCKS.includes(keys[0] ?? '')) throw unknownPath(given, path, YAML_PATHS);
  for (const [depth, key] of keys.entries()) {
    const before = keys.slice(0, depth).map((each) => `${each}.`);
    const allowed = allowedKeys(scenarioSchema, keys.slice(0, depth));
    if (allowed.includes(key)) continue;
    const known = allowed.map((each) => before.join('') + each);
    if (depth > 0) throw unknownPath(given, before.join('') + key, known);
    // The first word may be a mistyped block of ml-server, or a mistyped key of the scenario.
    throw similar(path, YAML_PATHS).length === 0
      ? unknownPath(given, key, [...known, ...CONFIG_BLOCKS])
      : unknownPath(given, path, YAML_PATHS);
  }
  return path;
}

/** The options with this name in any block, or those with a similar path. */
function similar(path: string, known: readonly string[]): readonly string[] {
  const named = known.filter((each) => each.endsWith(`.${path}`));
  return named.length > 0 ? named : nearest(path, known);
}

function unknownPath(given: string, path: string, known: readonly string[]): SimUsageError {
  const meant = similar(path, known);
  const block = path.slice(0, path.lastIndexOf('.') + 1);
  const beside = known
    .filter((each) => each.startsWith(block))
    .map((each) => each.slice(block.length));
  const allowed =
    meant.length > 0
      ? `did you mean ${meant.join(' or ')}?`
      : `write ${block === '' ? '' : `${block} and `}one of ${beside.join(', ')}`;
  return new SimUsageError(`--vary ${given}: nothing has that name; ${allowed}`);
}
