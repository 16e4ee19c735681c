import { DnsSpecError } from '../errors.ts';
import { hasDnsPrefix } from '../spec.ts';

export {
  type LookupOptions,
  type LookupResult,
  /** @deprecated Use `DnsProvider.resolve`. */
  lookup,
  MAX_RECORDS,
} from '../lookup.ts';
export type { LookupType } from '../spec.ts';

/** @deprecated Use {@link hasDnsPrefix}. */
export function refuseDnsPrefix(value: string, where: string): void {
  if (!hasDnsPrefix(value)) return;
  throw new DnsSpecError(
    value,
    `${where} is ${JSON.stringify(value)}, but DNS discovery prefixes work only in -memberlist.join and -memberlist.rejoin-seed-nodes: give ${where} without ${value.split('+')[0]}+`,
  );
}
