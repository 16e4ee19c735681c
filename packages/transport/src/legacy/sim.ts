import type { VirtualRuntime } from '@ml/runtime/virtual';
import type { Paths, PathUser } from '../sim/paths.ts';
import type { HostTransport } from '../sim/sim-host.ts';
import type { Address } from '../transport.ts';

/** The deprecated members of `SimNetwork`. */
export abstract class DeprecatedNetworkMembers {
  protected abstract readonly paths: Paths;

  /** @deprecated Keep the option that you passed. */
  get runtime(): VirtualRuntime {
    return this.paths.runtime;
  }

  /** @deprecated Keep the option that you passed. */
  get streamTimeoutMs(): number {
    return this.paths.streamTimeoutMs;
  }

  /** @deprecated Internal to the simulated transport. */
  sendPacket(from: HostTransport, to: Address, bytes: Uint8Array): void {
    this.paths.sendPacket(from, to, bytes);
  }

  /** @deprecated Internal to the simulated transport. */
  listener(at: Address): HostTransport | undefined {
    return this.paths.listener(at);
  }

  /** @deprecated Internal to the simulated transport. */
  reaches(from: string, to: string): boolean {
    return this.paths.reaches(from, to);
  }

  /** @deprecated Internal to the simulated transport. */
  segmentDelay(from: string, to: string, bytes: number): number {
    return this.paths.segmentDelay(from, to, bytes);
  }

  /** @deprecated Internal to the simulated transport. */
  connectDelay(from: string, to: string): number {
    return this.paths.connectDelay(from, to);
  }

  /** @deprecated Internal to the simulated transport. */
  opened(connection: PathUser): void {
    this.paths.opened(connection);
  }

  /** @deprecated Internal to the simulated transport. */
  closed(connection: PathUser): void {
    this.paths.closed(connection);
  }
}
