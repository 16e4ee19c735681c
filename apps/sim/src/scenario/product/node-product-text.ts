import { decodeFile } from '@ml/config';
import { errorMessage } from '@ml/runtime';
import { readLimited } from '@ml/server/internal';
import { SimUsageError } from '../../errors.ts';

/** A chart can render dashboards and CRDs too. */
const MAX_BYTES = 16 * 2 ** 20;
/** The lines that Helm prints before the manifests. Its warnings are no valid YAML, and `2>&1` or a CI log keeps them. */
const HELM_MESSAGES = /^(?:(?:WARNING|Pulled|Digest|\w+\.go:\d+): .*\r?\n)+/;

/** A configuration or Kubernetes manifests, from a file that may be a pipe. @throws {SimUsageError} */
export function readProductText(path: string): string {
  try {
    const bytes = readLimited(path, MAX_BYTES);
    if (bytes.length > MAX_BYTES) throw new RangeError('its size exceeds the limit of 16 MiB');
    // The line breaks stay, so that errors name the lines of the file.
    return decodeFile(bytes).replace(HELM_MESSAGES, (lines) => lines.replace(/.+/g, ''));
  } catch (cause) {
    throw new SimUsageError(`cannot read ${JSON.stringify(path)}: ${errorMessage(cause)}`, {
      cause,
    });
  }
}
