import { ConfigError } from '@ml/config';
import type { ParsedFlags } from '@ml/config/internal';
import { ConfigFileError, type Fetched, isUrl, readConfigFile } from '../config/config-source.ts';
import { redacted } from '../contract/credentials.ts';
import { chartOf, productIn } from '../products/product-file.ts';

const FLAG = 'product.config';
const MAX_SOURCES = 32;
const HEADLESS =
  'A Kubernetes Service does not answer while none of its pods is ready. For single binaries, name the headless Service instead, such as http://pyroscope-memberlist:4040';
const KEEPS_ASKING = 'A running node keeps asking';
const RESTART = 'Restart this node when it can be read';

/** The YAML of one file or URL. */
interface ProductText {
  readonly place: string;
  readonly text: string;
}

/** The files and URLs of `-product.config`. An empty value drops those before it. @throws {ConfigError} */
export function productPlaces({ texts, faults }: ParsedFlags): readonly string[] {
  // With wrong flags nothing is read: the errors in the flags come first.
  const values = faults.length > 0 ? [] : (texts.get(FLAG) ?? []);
  const places = values
    .slice(values.lastIndexOf('') + 1)
    // Any other comma may be part of a password or a file name.
    .flatMap((value) => value.split(/,\s*(?=https?:\/\/)/i));
  if (places.length <= MAX_SOURCES) return places;
  const message = `-${FLAG} takes at most ${MAX_SOURCES} sources: give one for each component, not for each pod`;
  throw new ConfigError([{ source: 'flag', flag: FLAG, message }]);
}

/**
 * Reads all sources. One that fails is only a warning while another works: an observer must start while a component is down.
 * @param fetched the answers of the URLs, in their order.
 * @throws {ConfigFileError} if none can be read
 */
export function readProductTexts(
  flags: ParsedFlags,
  fetched: readonly Fetched[],
  files: Map<string, string> | undefined,
): { readonly texts: readonly ProductText[] } & Record<'unread' | 'warnings', readonly string[]> {
  const answers = [...fetched];
  const read: ProductText[] = [];
  const errors: ConfigFileError[] = [];
  for (const place of productPlaces(flags)) {
    try {
      const text =
        (isUrl(place) ? answers.shift() : undefined) ?? readConfigFile(FLAG, place, files);
      if (typeof text === 'string') read.push({ place, text });
      else errors.push(text);
    } catch (error) {
      if (!(error instanceof ConfigFileError)) throw error;
      errors.push(error);
    }
  }
  const [error] = errors;
  if (read.length === 0 && error !== undefined) {
    if (error.isUnanswered) error.message += `. ${HEADLESS}`;
    throw error;
  }
  const texts = read.length > 1 ? ofOneProduct(read) : read;
  const unread = errors.map(
    (one) => `${one.message}. ${fetched.includes(one) ? KEEPS_ASKING : RESTART}`,
  );
  const warnings = read
    .filter((one) => !texts.includes(one))
    .map(
      ({ place }) =>
        `-${FLAG} ${JSON.stringify(redacted(place))} is skipped: it is no configuration of the same product as the others`,
    );
  return { texts, unread, warnings };
}

/** The last source that identifies a product decides. */
function ofOneProduct(texts: readonly ProductText[]): readonly ProductText[] {
  const products = texts.map(({ text }) => (chartOf(text) ? undefined : productIn(text)));
  const product = products.findLast((one) => one !== undefined);
  return texts.filter((_, at) => products[at] === product);
}
