import { DnsQueryError, isDynamic, joinEntries, type Resolver } from '@ml/dns-discovery';
import type { Runtime } from '@ml/runtime';
import { parseIp } from '@ml/transport';
import { hostOf, syntaxFault } from './address.ts';
import { type SeedLookups, seedLookups } from './seeds.ts';

interface GivenLookups {
  readonly resolver?: Resolver | undefined;
  readonly dns?: SeedLookups['dns'] | undefined;
  readonly resolveHost?: SeedLookups['resolveHost'] | undefined;
}

const needsResolver = (name: string): string =>
  `${JSON.stringify(name)} needs the option resolver, such as nodeResolver() of @ml/dns-discovery/node`;
const refuse = (name: string): Promise<never> =>
  Promise.reject(new DnsQueryError(name, needsResolver(name)));
const NO_RESOLVER: Resolver = { lookupAddresses: refuse, lookupSrv: refuse };

/** The lookups that a program gives to a `create…` function, and the missing ones on top of its resolver. */
export function memberLookups(given: GivenLookups, runtime: Runtime): SeedLookups {
  const own = seedLookups({ resolver: given.resolver ?? NO_RESOLVER, runtime });
  return { dns: given.dns ?? own.dns, resolveHost: given.resolveHost ?? own.resolveHost };
}

/**
 * Names a seed that is malformed, or that these lookups can never resolve. Without this check, the member would run alone and
 * keep trying.
 */
export function seedFault(
  { resolver, dns, resolveHost }: GivenLookups,
  seeds: string | readonly string[],
): string | undefined {
  const malformed = syntaxFault(seeds);
  if (malformed !== undefined || resolver) return malformed;
  const name = joinEntries(seeds).find((entry) =>
    isDynamic(entry) ? !dns : !resolveHost && parseIp(hostOf(entry)) === undefined,
  );
  return name && `the seed ${needsResolver(name)}`;
}
