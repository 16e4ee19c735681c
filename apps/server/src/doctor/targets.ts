import type { DnsProvider } from '@ml/dns-discovery';
import { isDynamic } from '@ml/dns-discovery/internal';
import { parseJoinAddress } from '@ml/gossip/internal';
import { errorMessage } from '@ml/runtime';
import type { Address } from '@ml/transport';
import { parseIp } from '@ml/transport/internal';
import { described, type Problem, problems } from './problems.ts';

/** Addresses of one join entry that are looked at. */
const MAX_TARGETS = 16;

/** Resolves names. */
export type Names = Pick<DnsProvider, 'resolve' | 'lookupHost'>;

/** Where a join entry leads to, or why it leads nowhere. */
export type Targets =
  | { readonly type: 'found'; readonly addresses: readonly Address[]; readonly isName: boolean }
  | { readonly type: 'failed'; readonly problem: Problem };

/** Resolves a join entry as a joining node does. */
export async function targetsOf(
  entry: string,
  { names, defaultPort }: { readonly names: Names; readonly defaultPort: number },
): Promise<Targets> {
  if (/^[a-z]+:\/\//i.test(entry)) return { type: 'failed', problem: problems.url(entry) };
  const { addresses, failures } = isDynamic(entry)
    ? await names.resolve([entry])
    : { addresses: [entry], failures: [] };
  const [failure] = failures;
  if (failure !== undefined) return failed('dns', failure.message);
  const found: Address[] = [];
  let isName = isDynamic(entry);
  for (const text of addresses) {
    let host: string;
    let port: number;
    try {
      ({ host, port } = parseJoinAddress(text, defaultPort));
    } catch (error) {
      return failed('address', errorMessage(error));
    }
    if (parseIp(host) !== undefined) {
      found.push({ host, port });
      continue;
    }
    isName = true;
    try {
      for (const ip of await names.lookupHost(host)) found.push({ host: ip, port });
    } catch (error) {
      return failed('dns', `cannot look up ${host}: ${errorMessage(error)}`);
    }
  }
  if (found.length === 0) return { type: 'failed', problem: problems.noAddress(entry) };
  return { type: 'found', addresses: found.slice(0, MAX_TARGETS), isName };
}

function failed(type: 'address' | 'dns', cause: string): Targets {
  return { type: 'failed', problem: described(type, cause) };
}
