import type { MemberEvent } from '@ml/gossip';
import { SyncChannel, type SyncChannelOptions } from './channel.ts';
import { DigestExchange } from './digest-exchange.ts';
import type { SyncParts } from './parts.ts';
import { Vectors, type VectorsOptions } from './vectors.ts';

/** The protocols that a store speaks beside dskit's, with the members that announce them. K-80 */
export class Sync implements Disposable {
  readonly channel: SyncChannel;
  readonly vectors: Vectors;
  readonly digests: DigestExchange;

  constructor(options: SyncChannelOptions & VectorsOptions, parts: SyncParts) {
    this.channel = new SyncChannel(options, parts.memberlist);
    this.vectors = new Vectors(options, parts, this.channel);
    this.digests = new DigestExchange(parts, options.handOverUnknownCodecs);
  }

  onEvent(event: MemberEvent): void {
    this.vectors.onEvent(event);
  }

  [Symbol.dispose](): void {
    this.vectors[Symbol.dispose]();
  }
}
