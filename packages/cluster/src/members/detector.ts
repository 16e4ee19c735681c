import type { GossipConfig } from '@ml/gossip';

/**
 * How fast a cluster notices that a member has crashed.
 *
 * - `fast`: at once when its process has ended and its machine lives, else within 3 seconds. A program can stand
 *   still for 1.5 seconds and is not declared dead. Only for clusters whose members all use this package.
 * - `grafana`: the pace of Grafana's dskit, about half a minute. For clusters with members written in Go, such as
 *   Pyroscope: they would take too long to refute a suspicion.
 */
export type Detector = 'fast' | 'grafana';

/**
 * With `fast`, each member is probed every 0.7 s. A probe waits 0.26 s for its answer, and the suspicion after it takes
 * 1.56 s, whoever confirms it. So a member that stood still for 1.5 s has 0.3 s left to refute it, and a lost machine
 * is known after 2.5 s. Suspicions take longer with more than ten members: with twenty, a lost machine is known after
 * 3.2 s.
 */
export const detectors: Readonly<Record<Detector, Partial<GossipConfig>>> = {
  fast: {
    probeIntervalMs: 260,
    neighbourProbeIntervalMs: 700,
    probeTimeoutMs: 100,
    suspicionMult: 6,
    suspicionMaxTimeoutMult: 1,
    pauseGraceMs: 500,
    // With 12 members and 40 writes a second, 99 of 100 members know a write after 10 ms. With 100 ms, one of twenty does,
    // and somebody who has just logged in is unknown to the next server. It costs no more bytes.
    gossipIntervalMs: 10,
    // Packets are small, and compressing one takes longer than all else that is done to send it.
    compression: false,
  },
  // The store starts from the settings of dskit.
  grafana: {},
};
