import type { Resolver } from '@ml/dns-discovery';
import { nodeResolver } from '@ml/dns-discovery/node';
import { gossipPresets } from '@ml/gossip';
import { createMemberlistKv, type MemberlistKv } from '@ml/kv';
import { registererOf } from '@ml/metrics';
import { type JoinedRing, joinRing } from '@ml/ring';
import { loggerOf, type Runtime } from '@ml/runtime';
import { nodeRuntime } from '@ml/runtime/node';
import type { Transport } from '@ml/transport';
import { type ListenOptions, listen } from '@ml/transport/node';
import { Registry } from 'prom-client';

const label = 'workers';

export async function assemble(
  { name, join, ...listening }: { name: string; join: string[] } & ListenOptions,
  parts: { runtime?: Runtime; resolver?: Resolver; transport?: Transport } = {},
): Promise<{ kv: MemberlistKv; ring: JoinedRing; registry: Registry }> {
  const runtime = parts.runtime ?? nodeRuntime({ log: loggerOf() });
  const registry = new Registry();
  const metrics = registererOf(registry, label);
  const resolver = parts.resolver ?? nodeResolver({ random: runtime.random });
  const transport = parts.transport ?? (await listen({ ...listening, runtime, metrics }));
  const gossip = { ...gossipPresets.dskit, label };
  const kv = await createMemberlistKv({
    name,
    join,
    runtime,
    resolver,
    transport,
    gossip,
    metrics,
  });
  try {
    const ring = await joinRing({ kv, name: 'workers' });
    await ring.ready();
    return { kv, ring, registry };
  } catch (error) {
    await kv.shutdown();
    throw error;
  }
}
