import { closeSync, openSync, readSync } from 'node:fs';
import { decodeFile } from '@ml/config';
import { MlError } from '@ml/runtime';
import { printable, readFault } from '@ml/runtime/internal';
import { redacted, splitCredentials } from '../contract/credentials.ts';
import { errorText } from '../contract/error-text.ts';
import { PRODUCTS } from '../products/product.ts';
import { productIn, unwrap } from '../products/product-file.ts';
import { withoutComments } from './token-text.ts';

/** As the limit of a Kubernetes ConfigMap. */
const MAX_BYTES = 2 ** 20;
const FETCH_LIMIT_MS = 10_000;
const HEADER_VALUE = /^[!-~]{1,16384}$/;

/** The file or URL of `-config.file` or `-product.config` cannot be read. `cause` says why. */
export class ConfigFileError extends MlError<'ML_SERVER_CONFIG_FILE'> {
  /** Whether the place is a URL at which no server has answered. */
  readonly isUnanswered: boolean;

  constructor(flag: string, place: string, options: ErrorOptions) {
    const shown = redacted(place);
    const text = errorText(options.cause);
    const reason = text.replaceAll(place, () => shown);
    const message = `cannot read -${flag} ${JSON.stringify(shown)}: ${reason}`;
    // The cause repeats the place, and causes are printed too.
    const isQuoted = reason !== text;
    super('ML_SERVER_CONFIG_FILE', message, isQuoted ? {} : options);
    this.isUnanswered =
      isUrl(place) && URL.canParse(place) && !(options.cause instanceof RangeError);
  }
}

/** A URL of `-product.config`, and what a gateway in front of it asks for. */
export interface ProductRequest {
  readonly url: string;
  readonly bearerTokenFile?: string | undefined;
  readonly tenant?: string | undefined;
}

/** What a URL has answered, or why it has not. */
export type Fetched = string | ConfigFileError;

export function isUrl(place: string): boolean {
  return /^https?:\/\//i.test(place);
}

/** The YAML in a file, which may be a pipe. `cache` keeps it by its path. @throws {ConfigFileError} */
export function readConfigFile(flag: string, path: string, cache?: Map<string, string>): string {
  try {
    const text = cache?.get(path) ?? yamlOf(readLimited(path));
    cache?.set(path, text);
    return text;
  } catch (cause) {
    throw new ConfigFileError(flag, path, { cause });
  }
}

/** Reads one byte more than the limit at most. */
export function readLimited(path: string, maxBytes: number = MAX_BYTES): Uint8Array {
  const file = openSync(path, 'r');
  try {
    const bytes = new Uint8Array(maxBytes + 1);
    let size = 0;
    for (let more = 1; more > 0 && size < bytes.length; size += more) {
      more = readSync(file, bytes, size, bytes.length - size, null);
    }
    return bytes.subarray(0, size);
  } finally {
    closeSync(file);
  }
}

/** Asks all URLs at once. */
export async function fetchEach(requests: readonly ProductRequest[]): Promise<readonly Fetched[]> {
  return await Promise.all(
    requests.map((request) => fetchProductConfig(request).catch((error: ConfigFileError) => error)),
  );
}

/**
 * The running configuration of a product. For a URL without a path, the routes of all products are tried. A user and
 * password in the URL are sent as basic auth.
 * @throws {ConfigFileError}
 */
export async function fetchProductConfig(request: ProductRequest): Promise<string> {
  const { url, basicAuth } = splitCredentials(request.url);
  try {
    const headers = headersOf(request, basicAuth);
    if (new URL(url).pathname !== '/') return await fetchYaml(new URL(url), headers);
    const answers: string[] = [];
    for (const route of new Set(Object.values(PRODUCTS).map((facts) => facts.configRoute))) {
      try {
        const text = await fetchYaml(new URL(route, url), headers);
        if (productIn(text) !== undefined) return text;
        answers.push(`${route}: not a product's configuration`);
      } catch (error) {
        if (!(error instanceof RangeError)) throw error;
        answers.push(`${route}: ${error.message}`);
      }
    }
    throw new RangeError(`${answers.join('; ')}. Name the HTTP port of the component`);
  } catch (cause) {
    throw new ConfigFileError('product.config', request.url, { cause });
  }
}

/** @throws {RangeError} */
function headersOf(
  { bearerTokenFile, tenant }: ProductRequest,
  basicAuth: string | undefined,
): Record<string, string> {
  if (bearerTokenFile !== undefined && basicAuth !== undefined) {
    throw new RangeError('give either a password in the URL or -product.bearer-token-file');
  }
  if (tenant !== undefined && !HEADER_VALUE.test(tenant)) {
    throw new RangeError('-product.tenant must be printable ASCII without spaces');
  }
  const authorization = bearerTokenFile === undefined ? basicAuth : bearerOf(bearerTokenFile);
  return { ...(authorization && { authorization }), ...(tenant && { 'x-scope-orgid': tenant }) };
}

/** Errors name neither the content nor the path: the token itself may have been pasted into the flag. */
function bearerOf(path: string): string {
  let token: string;
  try {
    token = withoutComments(decodeFile(readLimited(path)));
  } catch (error) {
    throw new RangeError(
      `cannot read the file of -product.bearer-token-file (${readFault(error)}); give the path of a file that holds the token`,
    );
  }
  if (HEADER_VALUE.test(token)) return `Bearer ${token}`;
  throw new RangeError('the file of -product.bearer-token-file must hold one token without spaces');
}

/** @throws {RangeError} for an answer that cannot be used; other errors if there is none */
async function fetchYaml(url: URL, headers: Record<string, string>): Promise<string> {
  const answer = await fetch(url, { headers, signal: AbortSignal.timeout(FETCH_LIMIT_MS) });
  if (!answer.ok) {
    await answer.body?.cancel();
    const hint = [401, 403].includes(answer.status)
      ? ' (a gateway may need -product.bearer-token-file, -product.tenant or user:password@ in the URL)'
      : '';
    throw new RangeError(`status ${answer.status}${hint}`);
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
