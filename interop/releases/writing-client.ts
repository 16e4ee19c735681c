import { setTimeout as sleep } from 'node:timers/promises';

import type { TsNode } from '../harness/ts-node.ts';

/** Writes new keys as through a load balancer: each write goes to the next server that is not being replaced, and must succeed. */
export class WritingClient {
  readonly written: { key: string; value: number }[] = [];
  readonly #nodes: TsNode[];
  #replaced: number | undefined;
  #request: Promise<unknown> = Promise.resolve();
  #isWriting: boolean = false;

  constructor(nodes: TsNode[]) {
    this.#nodes = nodes;
  }

  async during(work: () => Promise<void>): Promise<void> {
    this.#isWriting = true;
    await Promise.all([this.#write(), work().finally(() => (this.#isWriting = false))]);
  }

  /** Drains and stops a server, and puts its successor in its place. */
  async replace(at: number, start: () => Promise<TsNode>): Promise<void> {
    this.#replaced = at;
    await this.#request;
    await this.#nodes[at]?.stop();
    this.#nodes[at] = await start();
    this.#replaced = undefined;
  }

  async #write(): Promise<void> {
    for (let value = 0; this.#isWriting; value++) {
      const at = value % this.#nodes.length;
      const node = this.#nodes[at];
      if (node === undefined || at === this.#replaced) continue;
      const key = `k${String(value).padStart(6, '0')}`;
      const init = { method: 'PUT', body: String(value) };
      this.#request = node.http.text(`/api/v1/kv/${key}`, init);
      await this.#request;
      this.written.push({ key, value });
      await sleep(50);
    }
  }
}
