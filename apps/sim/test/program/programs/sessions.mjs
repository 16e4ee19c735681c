// Sessions in a map that all replicas share.
import { joinCluster } from '@ml/cluster';

const cluster = await joinCluster({
  secret: 'plaintext',
  label: 'shop',
  join: 'dns+shop.internal:7946',
});
const sessions = cluster.map('sessions');

export const logIn = (id) => sessions.set(id, true);
export const logOut = (id) => sessions.delete(id);
export const list = async () => [...(await sessions.entries()).keys()];

process.once('SIGTERM', async () => {
  await cluster.leave();
  process.exit();
});
