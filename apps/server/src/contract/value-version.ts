import { fnv1aOfText } from '@ml/wire/internal';

/**
 * The version of a JSON value, which is the same on every node because it depends only on the content.
 * @param json as `JSON.stringify()` writes it; `undefined` if the key has no value.
 */
export function valueVersion(json: string | undefined): string {
  return json === undefined ? 'none' : `${json.length}-${fnv1aOfText(json).toString(16)}`;
}
