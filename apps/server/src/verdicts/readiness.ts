import type { InstanceDesc } from '@ml/ring';
import { httpPorts, type PortOf, ringAddress } from '../watch/http-ports.ts';
import { type AskReady, readyUrl } from '../watch/ready-probe.ts';
import type { RingRules } from '../watch/ring-rules.ts';
import { unreadyWords } from './evidence.ts';
import type { ClusterSnapshot } from './snapshot.ts';

/** What an instance's `/ready` says. `text` continues a sentence that begins with its name. */
export type Readiness =
  { readonly type: 'ready' } | { readonly type: 'notReady' | 'unknown'; readonly text: string };

type Process = Pick<InstanceDesc, 'id' | 'addr'>;
type Endpoints = Pick<RingRules, 'http' | 'hasHttpAddress'> & { readonly portOf: PortOf };

/** Asks `/ready` of some instances of a ring, all at once. */
export async function askReadiness(
  { watch, ring, observed }: ClusterSnapshot,
  instances: readonly InstanceDesc[],
  askReady: AskReady,
): Promise<ReadonlyMap<string, Readiness>> {
  const endpoints = { portOf: httpPorts(watch.knowledge, watch.rings), ...ring.rules };
  return await askEach(endpoints, observed.inspection.instances, instances, askReady);
}

/** Asks `/ready` of some of `all` processes. */
export async function askEach(
  rules: Endpoints,
  all: readonly Process[],
  instances: readonly Process[],
  askReady: AskReady,
): Promise<ReadonlyMap<string, Readiness>> {
  const byUrl = Map.groupBy(all, (one) => urlOf(one, rules, false) ?? '');
  const readinessOf = async (instance: Process): Promise<Readiness> => {
    const configured = urlOf(instance, rules, false);
    if (configured === undefined) return { type: 'unknown', text: 'has no known HTTP address' };
    // Instances on one host cannot all have the configured port, and one must not answer for another.
    const isShared = (byUrl.get(configured)?.length ?? 0) > 1;
    const url =
      isShared && rules.hasHttpAddress === true ? urlOf(instance, rules, true) : configured;
    if (url === undefined || (isShared && rules.hasHttpAddress !== true)) {
      return { type: 'unknown', text: `shares ${configured} with another instance` };
    }
    const { answer, body } = await askReady(url);
    if (answer === 200) return { type: 'ready' };
    if (typeof answer === 'string')
      return { type: 'unknown', text: `does not answer at ${url} (${answer})` };
    return answer >= 500
      ? { type: 'notReady', text: unreadyWords({ answer, body }) }
      : { type: 'unknown', text: `answers ${url} with status ${answer}` };
  };
  return new Map(
    await Promise.all(instances.map(async (one) => [one.id, await readinessOf(one)] as const)),
  );
}

function urlOf(
  { id, addr }: Process,
  { http, portOf }: Endpoints,
  atRingPort: boolean,
): string | undefined {
  const address = ringAddress(addr);
  if (http === undefined || address === undefined) return undefined;
  const { host, port } = address;
  return readyUrl(http, host, atRingPort ? port : (portOf(id, host) ?? http.port ?? port));
}
