import type { Cluster } from '@ml/cluster';
import type { SessionData, Store } from 'hono-sessions';

/** A store for hono-sessions that keeps each session in every replica, for `ttlMs` after its last save. */
export function sessionStore(cluster: Cluster, ttlMs: number): Store {
  const sessions = cluster.map<SessionData>('sessions');
  // A slower request saves its session again after the logout. An entry here hides that copy.
  const ended = cluster.map<true>('sessions:ended');
  const save = (id: string, session: SessionData): Promise<void> =>
    sessions.set(id, session, { ttlMs, waitForReplicas: true });

  return {
    getSessionById: async (id = '') => ((await ended.has(id)) ? null : sessions.get(id)),
    createSession: save,
    persistSessionData: save,
    async deleteSession(id) {
      await ended.set(id, true, { ttlMs: 2 * ttlMs, waitForReplicas: true });
      await sessions.delete(id);
    },
  };
}
