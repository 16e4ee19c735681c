import type { MemberlistKv } from '@ml/kv';
import { type JoinedRing, joinRing, ringCodec } from '@ml/ring';
import type { InstanceIdentity, TokensStore } from '@ml/ring/lifecycle';
import { sleep } from '@ml/runtime';
import { CheckedInstance } from '@ml/server/internal';
import { ownRingOf } from '@ml/server/internal/flags';
import type { SimConfig } from './config.ts';

const READINESS_PROBE_MS = 1000;

interface SidecarOptions {
  readonly config: SimConfig;
  readonly kv: MemberlistKv;
  readonly instance: InstanceIdentity;
  readonly tokensStore: TokensStore | undefined;
  readonly isHealthy: () => boolean;
}

/** Whether a node with this configuration is in its ring only while its service is healthy. */
export function hasHealthCheck({ healthCheck, ring }: SimConfig): boolean {
  return healthCheck.url !== '' && ring.mode === 'member';
}

/** ml-server's own health check, of a simulated service that answers at once. */
export class Sidecar {
  readonly checked: CheckedInstance;
  readonly #kv: MemberlistKv;
  #joined: JoinedRing | undefined;

  constructor({ config, kv, instance, tokensStore, isHealthy }: SidecarOptions) {
    const own = ownRingOf(config.ring);
    this.#kv = kv;
    this.checked = new CheckedInstance({
      config: config.healthCheck,
      probe: async () => (isHealthy() ? undefined : 'status 503'),
      runtime: kv.runtime,
      identity: instance,
      key: own.key,
      client: kv.port.ungatedClient(ringCodec),
      tokensStore,
      join: async (tokens, signal) => {
        this.#joined = await joinRing({ ...own, kv, instance, tokensStore: tokens, signal });
        return this.#joined;
      },
    });
  }

  /** Resolves when `/ready` first succeeds. Rejects when the signal aborts. */
  async ready(signal: AbortSignal): Promise<void> {
    while ((this.checked.waitingFor ?? (await this.#joined?.waitingFor())) !== undefined)
      await sleep(this.#kv.runtime, READINESS_PROBE_MS, { signal });
  }

  async leave(): Promise<void> {
    await this.checked.stop();
    await this.#joined?.leave();
  }
}
