import { ringCodec } from '@ml/ring';
import { forgetInstance } from '@ml/ring/lifecycle';
import { MlError } from '@ml/runtime';
import { ringKeyOf } from '@ml/server/internal/flags';
import { withTombstone } from '../world/product/lifecycler.ts';
import type { SimCluster } from '../world/servers/cluster.ts';
import type { SimNode } from '../world/servers/member.ts';
import { runsProduct } from '../world/servers/world.ts';
import { SELECT_OTHERS, type Warn } from './fault-warnings.ts';
import { isDraw } from './select.ts';

interface Context {
  readonly cluster: SimCluster;
  readonly impossible: (reason: string) => void;
  readonly warn: Warn;
}

/** Takes an instance out of the ring on the page of another node, as an operator does. */
export async function forget(
  instance: SimNode,
  by: string | undefined,
  { cluster, impossible, warn }: Context,
): Promise<void> {
  const others = cluster.live.filter((node) => {
    return node !== instance && node.spec.cluster === instance.spec.cluster;
  });
  const page = by === undefined ? others[0] : cluster.node(by);
  if (page?.ring === undefined || page.kv === undefined) {
    const reason = page === undefined ? 'no other node is up' : `${page.name} is not up`;
    impossible(`nobody can forget ${instance.name}: ${reason}`);
    return;
  }
  const { name } = instance;
  let hadEntry = false;
  try {
    const client = page.kv.client(ringCodec);
    const { runtime } = page.kv;
    const keys = instance.spec.product?.memberships.map(({ ring }) => ring.key);
    for (const key of keys ?? [ringKeyOf((page.spec.product ? instance : page).spec.config.ring)]) {
      if (runsProduct(page.spec)) {
        await client.cas(key, (ring) => {
          hadEntry ||= (ring?.get(name)?.state ?? 'LEFT') !== 'LEFT';
          return ring && withTombstone(ring, name, runtime);
        });
      } else {
        await forgetInstance(client, key, name);
        hadEntry = true;
      }
    }
  } catch (error) {
    // The page would show the same error to the operator.
    if (!MlError.is(error)) throw error;
    cluster.note(`${page.name} could not forget ${name}: ${error.message}`);
    if (!MlError.is(error, 'ML_RING_UNKNOWN_INSTANCE'))
      return warn(`skipped ${name} (${error.message})`, 'forget it later, or "by" another node');
  }
  if (!hadEntry) warn(`skipped ${name} (${page.name} had no ring entry of it)`, SELECT_OTHERS);
}

/** A random selector skips a node that registers in no ring. Other selectors keep such a node, which may have left an entry under an earlier configuration. */
export function ifDrawnFromNoRing({ spec }: SimNode, text: string): string | undefined {
  const registers = runsProduct(spec)
    ? spec.product.memberships.length > 0
    : spec.config.ring.mode === 'member';
  return registers || !isDraw(text) ? undefined : 'it registers in no ring';
}
