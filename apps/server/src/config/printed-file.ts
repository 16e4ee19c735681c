// `-print.config` up to 0.10.0 listed every option with that release's default. Such a file opens, but those defaults are no choices.
import { isRecord } from '@ml/runtime/internal';

/** The block as it was printed. Its second option does not exist any more. */
const PRINTED_JOIN_WAIT = /^(values:\r?\n +file_path:.*\r?\n) +join_wait: *(.*)/m;

/** The line as it was printed, with the default of an option that does not exist any more. */
const PRINTED_SENDER_PERCENT = /^ +sender_percent: *1(?=\r?$)/m;

/** The text with empty lines for the options that are gone, and a warning unless `values.join_wait` had its default. */
export function withoutRemovedOptions(yaml: string): {
  readonly yaml: string;
  readonly warnings: readonly string[];
} {
  const value = PRINTED_JOIN_WAIT.exec(yaml)?.[2] ?? 'auto';
  const warning = 'values.join_wait is ignored: a node answers 503 until it has joined. Remove it';
  return {
    yaml: yaml.replace(PRINTED_JOIN_WAIT, '$1').replace(PRINTED_SENDER_PERCENT, ''),
    warnings: value === 'auto' ? [] : [warning],
  };
}

/** Only such a file spells out an empty list of allowed names. */
export function wasPrintedWhole(tree: unknown): boolean {
  const names = valueAt(tree, 'cluster', 'tls_allowed_names');
  return Array.isArray(names) && names.length === 0;
}

/** Whether `secret.file` is the printed default, and not a variable that may be unset. */
export function hasPrintedSecretFile(tree: unknown): boolean {
  return wasPrintedWhole(tree) && valueAt(tree, 'secret', 'file') === '';
}

function valueAt(tree: unknown, block: string, key: string): unknown {
  const options = isRecord(tree) ? tree[block] : undefined;
  return isRecord(options) ? options[key] : undefined;
}
