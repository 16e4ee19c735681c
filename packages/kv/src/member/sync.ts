import type { MemberEvent } from '@ml/gossip';
import { HeldShares } from '../counters/held-shares.ts';
import { BlindRelays } from '../sync/blind-relays.ts';
import { SyncChannel, type SyncChannelOptions } from '../sync/channel.ts';
import { DigestExchange } from '../sync/digest-exchange.ts';
import type { SyncParts } from '../sync/parts.ts';
import { Vectors, type VectorsOptions } from '../sync/vectors.ts';
import { type OpenTaskChannel, openTaskChannel } from '../tasks/task-channel.ts';

/** The protocols that a store speaks beside dskit's, with the members that announce them. K-80 */
export class Sync implements Disposable {
  readonly channel: SyncChannel;
  readonly vectors: Vectors;
  readonly blindRelays: BlindRelays;
  readonly digests: DigestExchange;
  readonly tasks: OpenTaskChannel;
  readonly shares: HeldShares;

  constructor(options: SyncChannelOptions & VectorsOptions, parts: SyncParts) {
    this.channel = new SyncChannel(options, parts);
    this.vectors = new Vectors(options, parts, this.channel);
    this.blindRelays = new BlindRelays(options, parts, this.channel);
    this.digests = new DigestExchange(options.runtime, parts, options.handOverUnknownCodecs);
    this.tasks = openTaskChannel(options.runtime, parts, this.channel);
    this.shares = new HeldShares(options.runtime, parts, this.channel);
  }

  onEvent(event: MemberEvent): void {
    if (event.type === 'left') this.tasks.onLeft(event.member);
    this.vectors.onEvent(event);
    this.blindRelays.invalidate();
    this.digests.onEvent(event);
    this.shares.onEvent(event);
  }

  [Symbol.dispose](): void {
    this.vectors[Symbol.dispose]();
    this.blindRelays[Symbol.dispose]();
    this.tasks[Symbol.dispose]();
  }
}
