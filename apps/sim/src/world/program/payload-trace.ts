import { seconds } from '../../format.ts';
import { Sha256 } from '../node-sha256.ts';

interface TraceEvent {
  readonly atMs: number;
  readonly what: string;
  /** One character for each byte. */
  readonly data: string;
}

/** Of later events only a hash is kept. */
const MAX_BYTES = 128 * 2 ** 20;
const EVENT_BYTES = 100;
const CONTEXT_BYTES = 40;

/** Everything that the processes of a run put out, with its bytes: for comparing two runs of one seed. */
export class PayloadTrace {
  readonly #now: () => number;
  readonly #events: TraceEvent[] = [];
  readonly #rest = new Sha256();
  #bytes = 0;

  constructor(now: () => number) {
    this.#now = now;
  }

  add(what: string, payload: Buffer | string = ''): void {
    const bytes = typeof payload === 'string' ? Buffer.from(payload) : payload;
    const atMs = this.#now();
    this.#bytes += bytes.length + EVENT_BYTES;
    if (this.#bytes <= MAX_BYTES) this.#events.push({ atMs, what, data: bytes.toString('latin1') });
    else this.#rest.update(Buffer.concat([Buffer.from(`${atMs} ${what} `), bytes]));
  }

  /** Describes the first event in which another run differs; undefined if none does. */
  firstDifference(other: PayloadTrace): string | undefined {
    const count = Math.max(this.#events.length, other.#events.length);
    for (let index = 0; index < count; index++) {
      const [a, b] = [this.#events[index], other.#events[index]];
      if (a?.atMs === b?.atMs && a?.what === b?.what && a?.data === b?.data) continue;
      let offset = 0;
      while (offset < (a?.data.length ?? 0) && a?.data[offset] === b?.data[offset]) offset++;
      return `the runs first differ in event ${index + 1}:\n  first:  ${described(a, offset)}\n  second: ${described(b, offset)}`;
    }
    if (this.#rest.hex() === other.#rest.hex()) return undefined;
    return `the runs differ after ${seconds(this.#events.at(-1)?.atMs ?? 0)}, where the trace was full; repeat a shorter run`;
  }
}

function described(event: TraceEvent | undefined, offset: number): string {
  if (event === undefined) return 'nothing more happens';
  const { atMs, what, data } = event;
  const [from, to] = [Math.max(0, offset - CONTEXT_BYTES), offset + CONTEXT_BYTES];
  const text = Buffer.from(data.slice(from, to), 'latin1').toString();
  const excerpt = `${from > 0 ? '…' : ''}${JSON.stringify(text)}${to < data.length ? '…' : ''}`;
  return `at ${(atMs / 1000).toFixed(6)}s ${what}${data === '' ? '' : ` ${excerpt}`}`;
}
