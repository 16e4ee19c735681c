import { describeOptions, parseDuration } from '@ml/config/internal';
import { simSection } from '../../world/servers/config.ts';

/** One of the four settings that decide how fast a change propagates. */
export interface Knob {
  /** Its flag, without the dash. */
  readonly flag: string;
  /** Its place in the configuration file. */
  readonly yamlPath: string;
  /** The default of ml-server and dskit. */
  readonly defaultText: string;
  /** The next value that is faster. */
  readonly sooner: string;
  /** The values to measure, the slowest first. The default is one of them. */
  readonly ladder: readonly string[];
}

/** Values of the four knobs, in the order of {@link KNOBS}. */
export type Settings = readonly string[];

/** The knobs, in the order of the columns of tables. */
export const KNOBS: readonly Knob[] = [
  knob('gossip_interval', '100ms', ['1s', '500ms', '200ms', '100ms', '50ms']),
  knob('gossip_nodes', '5', ['1', '2', '3', '5', '8']),
  knob('pull_push_interval', '10s', ['2m', '1m', '30s', '10s', '5s']),
  knob('retransmit_factor', '6', ['1', '2', '4', '6', '8']),
];

/** The defaults of ml-server and dskit. */
export const DEFAULT_SETTINGS: Settings = KNOBS.map(({ defaultText }) => defaultText);

/** The defaults with some changes. Keys are the last words of YAML paths. */
export function settingsWith(change: Readonly<Record<string, string>>): Settings {
  return KNOBS.map(({ yamlPath, defaultText }) => change[nameOf(yamlPath)] ?? defaultText);
}

/** {@link Settings} as numbers. */
export interface SettingValues {
  readonly intervalMs: number;
  readonly fanout: number;
  /** 0: no push/pull. */
  readonly pushPullMs: number;
  readonly retransmitFactor: number;
}

export function valuesOf([interval = '', fanout, pushPull = '', factor]: Settings): SettingValues {
  return {
    intervalMs: parseDuration(interval) ?? Number.NaN,
    fanout: Number(fanout),
    pushPullMs: parseDuration(pushPull) ?? Number.NaN,
    retransmitFactor: Number(factor),
  };
}

export function settingsOf({
  intervalMs,
  fanout,
  pushPullMs,
  retransmitFactor,
}: SettingValues): Settings {
  return [durationText(intervalMs), `${fanout}`, durationText(pushPullMs), `${retransmitFactor}`];
}

function durationText(ms: number): string {
  if (ms > 0 && ms % 60_000 === 0) return `${ms / 60_000}m`;
  return ms % 1000 === 0 ? `${ms / 1000}s` : `${ms}ms`;
}

/** Settings as strings `path=value`, for {@link ScenarioOverrides.set}. */
export function overridesOf(settings: Settings): readonly string[] {
  return KNOBS.map(({ yamlPath }, index) => `${yamlPath}=${settings[index] ?? ''}`);
}

/** Settings as flags of ml-server, which Pyroscope has too. */
export function flagsOf(settings: Settings): readonly string[] {
  return KNOBS.map(({ flag }, index) => `-${flag}=${settings[index] ?? ''}`);
}

/** Settings as a block of ml-server's configuration file. */
export function yamlOf(settings: Settings): string {
  const lines = KNOBS.map(
    ({ yamlPath }, index) => `  ${nameOf(yamlPath)}: ${settings[index] ?? ''}`,
  );
  return `memberlist:\n${lines.join('\n')}\n`;
}

/** Whether these are the defaults. */
export function areDefault(settings: Settings): boolean {
  return settings.every((text, index) => text === DEFAULT_SETTINGS[index]);
}

/** The last word of a YAML path. */
export function nameOf(yamlPath: string): string {
  return yamlPath.slice(yamlPath.lastIndexOf('.') + 1);
}

function knob(name: string, sooner: string, ladder: readonly string[]): Knob {
  const yamlPath = `memberlist.${name}`;
  const option = describeOptions(simSection).find((each) => each.yamlPath === yamlPath);
  return {
    flag: option?.flag ?? yamlPath,
    yamlPath,
    defaultText: option?.default ?? '',
    sooner,
    ladder,
  };
}
