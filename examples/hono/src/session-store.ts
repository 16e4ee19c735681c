import { promisify } from 'node:util';
import type { SessionStore } from '@ml/cluster/express-session';
import type { SessionData, Store } from 'hono-sessions';

/** Gives a session store the interface of hono-sessions. */
export function forHono(store: SessionStore<SessionData>): Store {
  const [get, set] = [promisify(store.get.bind(store)), promisify(store.set.bind(store))];
  return {
    getSessionById: (id = '') => get(id),
    createSession: set,
    // Only if it still exists: a slower request must not undo a logout.
    persistSessionData: (id, session) =>
      get(id).then((old) => (old ? set(id, session) : undefined)),
    deleteSession: promisify(store.destroy.bind(store)),
  };
}
