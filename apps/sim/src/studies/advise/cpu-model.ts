import type { TrafficRates } from '../sweep/heartbeat-watch.ts';

/**
 * A model of the CPU time and the bandwidth of a node. The simulator counts packets and bytes. What each of them
 * costs was measured on real processes with bench/cluster/main.ts (Node.js 20 on an AMD EPYC): 20 nodes with
 * heartbeats of 15 s took 0.27 s of CPU time per node and minute at 10.9 packets/s and 14.0 kB/s; 50 nodes took
 * 0.318 s at 13.2 packets/s and 27.2 kB/s; idle nodes took 0.031 to 0.037 s. Another CPU changes all figures by
 * the same factor.
 */

/** Fraction of a core that an idle node takes. */
const IDLE_SHARE = 0.0004;
/** Seconds of a core for each packet that is sent or received. Each is a TCP connection, as in dskit. */
const PACKET_S = 0.00014;
/** Seconds of a core for each byte that is sent or received: compression, checksum, decoding, merging. */
const BYTE_S = 25e-9;
/** Bytes of TCP and IP headers for each packet, with those of opening and closing its connection. */
const PACKET_OVERHEAD_BYTES = 450;

/** Fraction of one core that a node takes: 0.005 is half a percent. */
export function cpuShare(rates: TrafficRates): number {
  const packets = rates.sentPacketsS + rates.receivedPacketsS + 2 * rates.dialsS;
  return IDLE_SHARE + packets * PACKET_S + (rates.sentBytesS + rates.receivedBytesS) * BYTE_S;
}

/** Bytes per second that a node sends, with the headers of packets and streams. */
export function wireBytesS(rates: TrafficRates): number {
  return rates.sentBytesS + (rates.sentPacketsS + rates.dialsS) * PACKET_OVERHEAD_BYTES;
}

/** A description of the model for reports. */
export const CPU_MODEL: string =
  `${IDLE_SHARE * 100} % of a core idle, ${PACKET_S * 1e6} µs a packet and ${BYTE_S * 1e9} ns a byte, sent or received; ` +
  `${PACKET_OVERHEAD_BYTES} bytes of TCP and IP headers a packet (measured on an AMD EPYC)`;
