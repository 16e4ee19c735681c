// Where the advice must be written, which depends on the software and on how it is configured.
import type { ProductName } from '@ml/server/internal';
import { flagsOf, KNOBS, type Settings, yamlOf } from './knobs.ts';
import type { KnownCluster } from './known-cluster.ts';

/** The software that the advice is for. */
export interface Target extends Pick<KnownCluster, 'flags'> {
  readonly grafana: boolean;
  readonly product?: ProductName | undefined;
}

/** The forms in which the settings take effect. */
export function formsOf(
  settings: Settings,
  target: Target,
): { readonly flags?: readonly string[]; readonly yaml?: string } {
  return {
    // Tempo has no flags for gossip.
    ...(target.product !== 'tempo' && { flags: flagsOf(settings) }),
    ...(overridingFlags(target).length === 0 && { yaml: yamlOf(settings) }),
  };
}

/** Tells the reader what to paste, and where. */
export function pasteLines(settings: Settings, target: Target): readonly string[] {
  const { flags, yaml } = formsOf(settings, target);
  const flagLine = `  ${flags?.join(' ')}`;
  if (yaml === undefined) {
    return [
      `the manifests set ${overridingFlags(target).join(', ')}, and a flag overrides the configuration file and structuredConfig.`,
      "give every member these flags instead, which in Helm's values go below extraArgs:",
      flagLine,
    ];
  }
  const place = target.grafana
    ? `in Helm's values goes below ${target.product ?? '<product>'}.structuredConfig`
    : 'goes into the file of -config.file';
  if (flags === undefined) return [`give every member this YAML, which ${place}:`, yaml.trimEnd()];
  const caveat = `, unless a flag${target.grafana ? ' under extraArgs' : ''} overrides it`;
  return [
    'give every member these flags:',
    flagLine,
    '',
    `or this YAML, which ${place}${target.flags === undefined ? caveat : ''}:`,
    yaml.trimEnd(),
  ];
}

/** What saves more traffic than any of the four settings. */
export function savingsText({ grafana }: Target): string {
  return grafana
    ? 'it falls in proportion to a longer heartbeat period, which needs a longer heartbeat timeout too, and with fewer tokens. Try them with --heartbeat-period and --tokens'
    : '-ring.heartbeat-vectors saves most of it, by gossiping only timestamps. Or lengthen -ring.heartbeat-period, in proportion to which it falls';
}

function overridingFlags({ flags }: Target): readonly string[] {
  return KNOBS.filter(({ flag }) => flags?.has(flag)).map(({ flag }) => `-${flag}`);
}
