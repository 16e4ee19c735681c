import type { Member } from '@ml/gossip';
import type { Logger } from '@ml/runtime';
import type { Address } from '@ml/transport';
import { formatAddress } from '@ml/transport/internal';
import type { KeyValuePair } from '../../codecs/key-value-pair.ts';
import { mayHaveOwnCodecs } from '../../sync/protocol.ts';
import { isPrivateCodec } from '../private-codecs.ts';

/**
 * Keeps the data of programs out of a member with `refusesValues`, because anybody could connect to that member and
 * read the data. K-88
 */
export class ValuesRefusal {
  readonly #log: Logger;
  #hasMetProgram: boolean = false;
  #hasWarned: boolean = false;

  constructor(log: Logger) {
    this.#log = log;
  }

  /**
   * Whether this member has met a member that may have codecs of its own. A value of an unknown codec can then be a
   * program's private data, and not that of a Grafana product, so it must not be kept or passed on. This stays true
   * after that member has gone, because its values can still be in the cluster.
   */
  get hasMetProgram(): boolean {
    return this.#hasMetProgram;
  }

  onPeer(peer: Member): void {
    this.#hasMetProgram ||= mayHaveOwnCodecs(peer);
  }

  /** Whether to drop a pair that has arrived. Logs the first one. */
  drops({ codec }: KeyValuePair, from: Address): boolean {
    if (!isPrivateCodec(codec)) return false;
    if (!this.#hasWarned) {
      const fix = 'give all members a secret, or this one the secret "plaintext"';
      const text = 'strangers can reach this member, so it holds no values and no counters';
      this.#log.warn({ from: formatAddress(from), fix }, text);
    }
    this.#hasWarned = true;
    return true;
  }
}
