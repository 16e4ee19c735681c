import type { GossipConfig } from '@ml/gossip';
import { MAX_HANG_TIMEOUT_MS } from '../liveness/core/timing.ts';

/**
 * The failure detector's preset.
 *
 * - `fast`: at once if its host refuses connections, else after about 3 seconds in a small cluster.
 *   Only for clusters whose members all use this package.
 * - `grafana`: the timing of Grafana's dskit, about half a minute. For clusters with members written in Go, such as
 *   Pyroscope: they would take too long to refute a suspicion.
 */
export type Detector = 'fast' | 'grafana';

/**
 * With `fast`, each member is probed every 0.7 s. A probe waits 0.26 s for its answer, and the suspicion after it takes
 * 1.56 s, whoever confirms it. So a lost machine is known after 2.5 s. Suspicions take longer with more than ten members:
 * with twenty, it is known after 3.2 s.
 */
export const detectors: Readonly<Record<Detector, Partial<GossipConfig>>> = {
  fast: {
    probeIntervalMs: 260,
    neighbourProbeIntervalMs: 700,
    probeTimeoutMs: 100,
    suspicionMult: 6,
    suspicionMaxTimeoutMult: 1,
    pauseGraceMs: 500,
    // A newcomer that gave up on busy members would serve alone. The TCP connection still has to stand within 2 s.
    streamTimeoutMs: MAX_HANG_TIMEOUT_MS,
    // With 12 members and 40 KV writes a second, a write spreads in 10 ms at p99, for no more bytes than at 100 ms.
    gossipIntervalMs: 10,
    // Packets are small, and compressing one takes longer than all else that is done to send it.
    compression: false,
  },
  // The store starts from the settings of dskit.
  grafana: {},
};
