import { describeOptions, renderYaml } from '@ml/config/internal';
import { parseDocument } from 'yaml';
import { serverSection } from '../config/server-config.ts';
import type { Loaded } from './read-config.ts';
import { unsetMeaning } from './unset-options.ts';

/**
 * The output of `-print.config`. As a `-config.file`, each key in it counts as set. So an observer's lacks the keys that would
 * then override the product's settings, pin the main ring or keep a port from moving.
 */
export function printedConfig({ config, knowledge, given }: Loaded): string {
  const document = parseDocument(renderYaml(serverSection, config));
  // An empty path keeps an open node from starting, since it may come from an unset variable.
  if (!given.has('secret.file')) document.deleteIn(['secret', 'file']);
  // Beside an empty list, `tls_require_client_cert: false` would count as auto.
  if (config.cluster.tlsAllowedNames.length === 0)
    document.deleteIn(['cluster', 'tls_allowed_names']);
  if (config.ring.mode !== 'observer') return String(document);
  for (const option of describeOptions(serverSection)) {
    const path = option.yamlPath?.split('.') ?? [];
    const matters = path[0] === 'ring' || (knowledge.product && unsetMeaning(option));
    if (!matters || option.flag === 'ring.mode') continue;
    if (!given.has(option.flag)) document.deleteIn(path);
    // An empty list would count as not set.
    else if (String(document.getIn(path)) === '[]') document.setIn(path, '');
  }
  return String(document);
}
