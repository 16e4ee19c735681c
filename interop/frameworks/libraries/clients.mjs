// The libraries' own clients, as the test uses them.
import { HocuspocusProvider, HocuspocusProviderWebsocket } from '@hocuspocus/provider';
import { createClient } from 'graphql-ws';
import WebSocket from 'ws';
import { applyUpdate, Doc } from 'yjs';

/** Appends lines to a shared document, and moves its cursor. */
export class Editor {
  #socket;
  #provider;

  constructor(name, port) {
    this.#socket = new HocuspocusProviderWebsocket({
      url: `ws://127.0.0.1:${port}`,
      WebSocketPolyfill: WebSocket,
      delay: 100,
      minDelay: 100,
    });
    this.#provider = new HocuspocusProvider({ websocketProvider: this.#socket, name: 'notes' });
    this.#provider.attach();
    this.#provider.setAwarenessField('name', name);
  }

  /** Chooses the replica for the next connection, as a load balancer would. */
  reconnectTo(port) {
    this.#socket.setConfiguration({ url: `ws://127.0.0.1:${port}` });
  }

  append(line) {
    this.#provider.document.getArray('lines').push([line]);
    this.#provider.setAwarenessField('cursor', line);
  }

  get lines() {
    return this.#provider.document.getArray('lines').toArray();
  }

  get present() {
    return new Set([...this.#provider.awareness.getStates().values()].map(({ name }) => name));
  }

  close() {
    this.#provider.destroy();
    this.#socket.destroy();
  }
}

export function linesOf(stored) {
  const document = new Doc();
  applyUpdate(document, stored);
  return document.getArray('lines').toArray();
}

/** Subscribes to the posts at one replica, and posts through it. */
export function graphqlClient(port) {
  const url = `ws://127.0.0.1:${port}`;
  const client = createClient({ url, webSocketImpl: WebSocket, retryAttempts: 0 });
  const received = [];
  client.subscribe(
    { query: 'subscription { posted }' },
    {
      next: ({ data }) => received.push(data.posted),
      error: (error) => received.push(error),
      complete() {},
    },
  );
  const query = 'mutation ($text: String!) { post(text: $text) }';
  return {
    received,
    async post(text) {
      for await (const { errors } of client.iterate({ query, variables: { text } })) {
        if (errors) throw new Error(JSON.stringify(errors));
      }
    },
    close: () => client.dispose(),
  };
}
