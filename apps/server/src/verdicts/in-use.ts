import type { ClusterWatch } from '../watch/cluster-watch.ts';
import { SHARES_HOST } from '../watch/member-probes.ts';
import { currentLast } from '../watch/member-snapshots.ts';
import { isRunning, podOf } from './components.ts';
import type { Readiness } from './readiness.ts';
import type { ClusterSnapshot } from './snapshot.ts';

/** For the kubelet's next probe, and for DNS caches. */
const MARGIN_MS = 5000;

/**
 * Why the clients of a component may not know a ready pod yet: they look its pods up only from time to time. It continues a
 * sentence that begins with the pod's name. Undefined once they do.
 * @param sinceUnixMs since when this node has seen it ready.
 */
export function notInUse(
  { knowledge, kv }: ClusterWatch,
  component: string | undefined,
  sinceUnixMs: number | undefined,
): string | undefined {
  const lookupMs = knowledge.product?.lookupMs[component ?? ''];
  if (!lookupMs) return undefined;
  const unixMs = kv.runtime.clock.unixMs();
  if (unixMs - (sinceUnixMs ?? unixMs) >= lookupMs + MARGIN_MS) return undefined;
  return `may not be in use yet (this node has seen it ready for under ${(lookupMs + MARGIN_MS) / 1000} s, and its clients look pods up every ${lookupMs / 1000} s)`;
}

/** The answers of gossiping pods, in which a pod is ready only once it is in use. */
export function onlyInUse(
  { watch, everyone, members }: ClusterSnapshot,
  component: string | undefined,
  answers: ReadonlyMap<string, Readiness>,
): ReadonlyMap<string, Readiness> {
  if (!watch.knowledge.product?.lookupMs[component ?? '']) return answers;
  const byPod = new Map(
    everyone
      .filter(isRunning)
      .sort(currentLast)
      .map((one) => [podOf(one), one]),
  );
  return new Map(
    [...answers].map(([id, answer]): [string, Readiness] => {
      const { probe, sinceUnixMs = watch.startUnixMs } = byPod.get(id) ?? members.get(id) ?? {};
      // Without probes, the time at which it joined must do.
      const readySince = probe?.answer === 200 ? probe.sinceUnixMs : undefined;
      const since = probe === undefined || probe.answer === SHARES_HOST ? sinceUnixMs : readySince;
      const text = answer.type === 'ready' ? notInUse(watch, component, since) : undefined;
      return [id, text === undefined ? answer : { type: 'notReady', text }];
    }),
  );
}
