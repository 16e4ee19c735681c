import { PubSubEngine } from 'graphql-subscriptions';

/** A replacement for graphql-subscriptions' `PubSub` that reaches the subscribers of all replicas. */
export class ClusterPubSub extends PubSubEngine {
  #cluster;
  #subscriptions = new Map();
  #lastId = 0;

  constructor(cluster) {
    super();
    this.#cluster = cluster;
  }

  async publish(trigger, payload) {
    this.#cluster.publish(`graphql:${trigger}`, payload);
  }

  async subscribe(trigger, onMessage) {
    const id = ++this.#lastId;
    const listener = (payload) => onMessage(payload);
    this.#subscriptions.set(id, await this.#cluster.subscribe(`graphql:${trigger}`, listener));
    return id;
  }

  unsubscribe(id) {
    this.#subscriptions.get(id)?.unsubscribe();
    this.#subscriptions.delete(id);
  }
}
