import type { ConfigFault } from '@ml/config';
import { nearest } from '@ml/runtime/internal';
import type { ProductSettings } from '../products/settings.ts';

/** What `-config.ignore-unknown` has skipped. */
export interface Skipped {
  readonly flags: readonly string[];
  /** YAML paths. */
  readonly keys: readonly string[];
  /** One sentence for each of them that was probably meant for this node. */
  readonly warnings: readonly string[];
  /** Why each source of `-product.config` that failed could not be read. */
  readonly unread?: readonly string[];
}

/** Products have these blocks too, with many keys that mean nothing to us. */
const SHARED_BLOCKS: readonly string[] = ['server', 'limits', 'log', 'config'];

/**
 * Sorts out the unknown flags and keys that must not pass silently: TLS of the HTTP port, anything inside a block of ours,
 * and near misses of our names.
 * @param known our flags and YAML paths.
 */
export function skippedOf(
  flags: readonly string[],
  keys: readonly ConfigFault[],
  known: { readonly flags: readonly string[]; readonly keys: readonly string[] },
  file: ProductSettings,
): Skipped {
  const paths = keys.map(({ yamlPath = '' }) => yamlPath);
  // Helm and running configurations list keys with empty values.
  const isSet = (yaml: string): boolean =>
    [...file.below({ yaml }).values()].some(
      (value) => !['', 'false'].includes(value.toLowerCase()),
    );
  const warnings = [
    ...flags.flatMap((flag) => warningOf(flag, known.flags, '-', true) ?? []),
    ...paths.flatMap((path) => warningOf(path, known.keys, '', isSet(path)) ?? []),
  ];
  return { flags, keys: paths, warnings };
}

function warningOf(
  name: string,
  known: readonly string[],
  dash: string,
  isSet: boolean,
): string | undefined {
  const ignored = `${dash}${name} is ignored`;
  if (/^server\.(http.)?tls/.test(name)) {
    if (!isSet) return undefined;
    return `${ignored}: ml-server serves plain HTTP. Put it behind a TLS proxy, and restrict changes with -server.admin-token-file or -server.admin-listen-address`;
  }
  const [block = '', ...rest] = name.split('.');
  const siblings = known.flatMap((one) => {
    const [first = '', ...more] = one.split('.');
    if (rest.length === 0) return first;
    return first === block ? more.join('.') : [];
  });
  const word = rest.join('.') || block;
  const [meant] = word.startsWith('grpc') ? [] : nearest(word, [...new Set(siblings)]);
  const isOurBlock = rest.length > 0 && siblings.length > 0 && !SHARED_BLOCKS.includes(block);
  if (meant !== undefined && (isOurBlock || isSlip(word, meant))) {
    return `${ignored}; did you mean ${meant}?`;
  }
  return isOurBlock ? `${ignored}: ml-server has no such option` : undefined;
}

/** Whether two names differ in three adjacent letters at most. `http_listen_network` is no slip for `http_listen_port`. */
function isSlip(a: string, b: string): boolean {
  let [start, end] = [0, 0];
  const shorter = Math.min(a.length, b.length);
  while (start < shorter && a[start] === b[start]) start++;
  while (start + end < shorter && a.at(-1 - end) === b.at(-1 - end)) end++;
  return Math.max(a.length, b.length) - start - end <= 3;
}
