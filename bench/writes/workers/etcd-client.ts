import { Etcd3 } from 'etcd3';
import { keyOf, VALUES, valueAt } from '../data.ts';

/** As many writes overlap as the servers get connections. */
const WRITERS = 128;
const STRIDE = 7919;

let client: Etcd3;
let revision = 0;

export function start(url: string): void {
  client = new Etcd3({ hosts: url });
}

export async function write(count: number): Promise<void> {
  const last = revision + count;
  const writer = async (): Promise<void> => {
    while (revision < last) {
      revision += 1;
      await client
        .put(keyOf((revision * STRIDE) % VALUES))
        .value(JSON.stringify(valueAt(revision)));
    }
  };
  await Promise.all(Array.from({ length: WRITERS }, writer));
}
