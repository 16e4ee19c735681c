// The options whose absence means something else than their default written out.

import type { Section } from '@ml/config';
import { describeOptions } from '@ml/config/internal';

/** What every member of the product's cluster shares. Addresses and names are those of one process. */
export const INHERITED: RegExp = /^memberlist\.(join$|cluster-label|tls-)/;
/** With other values, an observer would time out sooner than the product, or keep other tombstones. */
export const INHERITED_DURATIONS: RegExp = /^memberlist\.(stream|left-ingesters)-timeout$/;
/** Options that an observer uses. Any other `-ring.*` option asks for a member. */
export const OF_OBSERVERS: RegExp =
  /^ring\.(prefix|heartbeat-timeout|partition-rings|observe|replication-factor|zone-awareness-enabled|excluded-zones)$/;
/** Those of them that do not speak of a ring of our own: Pyroscope and Loki have the first two for their ingesters. */
export const OF_PRODUCTS: RegExp = /^ring\.(prefix|heartbeat-timeout|partition-rings)$/;

/** What not setting an option means, by the first pattern that matches its flag. `DEFAULT` stands for its default. */
const MEANINGS: readonly (readonly [RegExp, string | undefined])[] = [
  [/^ring\.(partition-rings|observe)$/, undefined],
  [/^ring\.mode$/, 'DEFAULT; beside a product it is observer, unless a flag implies member'],
  [/^ring\.key$/, "DEFAULT, or the product's main ring"],
  [/^memberlist\.join$/, "the product's, else the hosts of its URLs"],
  [/^ring\.lifecycler$/, 'DEFAULT, or classic with -ring.join-foreign'],
  [/^ring\.replication-factor$/, "DEFAULT, or in an observer the observed ring's, else 1"],
  [/^ring\.heartbeat-timeout$/, "DEFAULT, or in an observer the observed ring's, else 1m0s"],
  [/^cluster\.rejoin-interval$/, 'DEFAULT, or in an observer 1m0s'],
  [OF_OBSERVERS, "the observed ring's, else DEFAULT"],
  [INHERITED, "the product's, else DEFAULT"],
  [INHERITED_DURATIONS, "the product's, else DEFAULT"],
  [/^ring\./, 'DEFAULT'],
  [
    /^(server\.http-listen|memberlist\.bind)-port$/,
    "DEFAULT, or in a product's observer the next free port",
  ],
  [/^memberlist\.advertise-port$/, 'DEFAULT; setting it also pins -memberlist.bind-port'],
];

/** Undefined: leaving the option out is the same as writing its default. */
export function unsetMeaning(
  option: Readonly<Record<'flag' | 'default', string>>,
): string | undefined {
  const meaning = MEANINGS.find(([flags]) => flags.test(option.flag))?.[1];
  return ['', '[]'].includes(option.default)
    ? meaning?.replace(', else DEFAULT', '').replace('DEFAULT', 'empty')
    : meaning?.replace('DEFAULT', option.default);
}

/** A section for help and reference, in which the default of such an option is "not set" and its meaning. */
export function withUnsetMeanings(section: Section): Section {
  const entries = Object.entries(section).map(([key, entry]) => {
    if (entry.kind === 'mount')
      return [key, { ...entry, section: withUnsetMeanings(entry.section) }];
    const [meaning] = describeOptions({ entry }).map(unsetMeaning);
    return [key, meaning === undefined ? entry : { ...entry, defaultText: `not set: ${meaning}` }];
  });
  return Object.fromEntries(entries);
}
