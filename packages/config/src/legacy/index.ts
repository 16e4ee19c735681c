// What `@ml/runtime/config` exported in release 00260a4. Use `@ml/config`.

export { nearest } from '@ml/runtime';
export { formatDuration, formatShortDuration } from '../duration.ts';
export { type Environment, expandEnv } from '../expand-env.ts';
export {
  bool,
  bytes,
  ConfigError,
  type ConfigFault,
  type ConfigOf,
  defaultsOf,
  durationMs,
  int,
  loadConfig,
  oneOf,
  type ParsedFlags,
  type PartialConfig,
  parseDuration,
  parseFlags,
  type ReportFault,
  renderDefaultYaml,
  renderHelp,
  renderReference,
  renderYaml,
  resolveConfig,
  type Section,
  type SectionOf,
  section,
  string,
  stringList,
} from '../index.ts';
export type { ConfigSources } from '../load.ts';
export type { Category, Mount, Option } from '../section.ts';
export { HIDDEN_SECRET, type Range, type Value } from '../value.ts';
export * from './sections.ts';
