import type { Paths } from '@ml/transport/internal/node';
import { SimNetwork } from '@ml/transport/sim';

/** The simulated network, with what only the simulator may ask of it. */
export class WorldNetwork extends SimNetwork {
  /** The declarations of `SimNetwork` leave this out. */
  declare protected readonly paths: Paths;

  /** Whether a TCP connection between two hosts can be opened. */
  connects(a: string, b: string): boolean {
    return this.paths.reaches(a, b) && this.paths.reaches(b, a);
  }

  /** Draws the time until a connection is open or refused. Infinity if its packets are dropped. */
  dialMs(from: string, to: string): number {
    return this.connects(from, to) ? this.paths.connectDelay(from, to) : Number.POSITIVE_INFINITY;
  }

  /** Sets whether the process on a host keeps persistent connections. They count as open from the start. */
  setKeepsConnections(host: string, keeps: boolean): void {
    this.paths.host(host).keepsConnections = keeps;
  }

  /** As {@link kill}, but the host stays up and refuses connections. */
  killProcess(host: string): void {
    this.kill(host);
    this.paths.host(host).up = true;
  }
}
