import { closeSync, openSync, readSync } from 'node:fs';
import { decodeFile } from '@ml/config';
import { errorMessage, MlError } from '@ml/runtime';
import { printable } from '../contract/printable.ts';
import { PRODUCTS } from '../products/product.ts';
import { productIn, unwrap } from '../products/product-file.ts';

/** As the limit of a Kubernetes ConfigMap. */
const MAX_BYTES = 2 ** 20;
const FETCH_LIMIT_MS = 10_000;

/** The file or URL of `-config.file` or `-product.config` cannot be read. `cause` says why. */
export class ConfigFileError extends MlError<'ML_SERVER_CONFIG_FILE'> {
  constructor(flag: string, place: string, options: ErrorOptions) {
    const message = `cannot read -${flag} ${JSON.stringify(place)}: ${errorMessage(options.cause)}`;
    super('ML_SERVER_CONFIG_FILE', message, options);
  }
}

export function isUrl(place: string): boolean {
  return /^https?:\/\//i.test(place);
}

/** The YAML in a file, which may be a pipe. @throws {ConfigFileError} */
export function readConfigFile(flag: string, path: string): string {
  try {
    const file = openSync(path, 'r');
    try {
      const bytes = new Uint8Array(MAX_BYTES + 1);
      let size = 0;
      for (let more = 1; more > 0 && size < bytes.length; size += more) {
        more = readSync(file, bytes, size, bytes.length - size, null);
      }
      return yamlOf(bytes.subarray(0, size));
    } finally {
      closeSync(file);
    }
  } catch (cause) {
    throw new ConfigFileError(flag, path, { cause });
  }
}

/**
 * The running configuration of a product. For a URL without a path, the routes of all products are tried. A user and
 * password in the URL are sent as basic auth.
 * @throws {ConfigFileError}
 */
export async function fetchProductConfig(given: string): Promise<string> {
  const shown = given.replace(/\/\/[^/]*@/, '//');
  try {
    const { username, password, pathname } = new URL(given);
    const login = Buffer.from(decodeURIComponent(`${username}:${password}`)).toString('base64');
    const headers: Record<string, string> = username ? { authorization: `Basic ${login}` } : {};
    if (pathname !== '/') return await fetchYaml(new URL(shown), headers);
    const answers: string[] = [];
    for (const route of new Set(Object.values(PRODUCTS).map((facts) => facts.configRoute))) {
      try {
        const text = await fetchYaml(new URL(route, shown), headers);
        if (productIn(text) !== undefined) return text;
        answers.push(`${route}: not a product's configuration`);
      } catch (error) {
        if (!(error instanceof RangeError)) throw error;
        answers.push(`${route}: ${error.message}`);
      }
    }
    throw new RangeError(`${answers.join('; ')}. Name the HTTP port of a distributor`);
  } catch (cause) {
    throw new ConfigFileError('product.config', shown, { cause });
  }
}

/** @throws {RangeError} for an answer that cannot be used; other errors if there is none */
async function fetchYaml(url: URL, headers: Record<string, string>): Promise<string> {
  const answer = await fetch(url, { headers, signal: AbortSignal.timeout(FETCH_LIMIT_MS) });
  if (!answer.ok) {
    await answer.body?.cancel();
    throw new RangeError(`status ${answer.status}`);
  }
  const chunks: Uint8Array[] = [];
  let size = 0;
  for await (const chunk of answer.body ?? []) {
    chunks.push(chunk);
    size += chunk.length;
    if (size > MAX_BYTES) break;
  }
  const type = answer.headers.get('content-type') ?? '';
  const text = yamlOf(Buffer.concat(chunks));
  if (/^\s*(<|\{"status")/.test(text)) {
    throw new RangeError(`the answer is ${printable(type)}, not a configuration in YAML`);
  }
  return text;
}

function yamlOf(bytes: Uint8Array): string {
  if (bytes.length > MAX_BYTES) throw new RangeError('its size exceeds the limit of 1 MiB');
  return unwrap(decodeFile(bytes));
}
