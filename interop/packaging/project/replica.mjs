// Run by the simulator, under Jest.
import { createServer } from 'node:http';
import { joinCluster } from '@ml/cluster';

const cluster = await joinCluster({
  join: 'dns+shop.internal:7946',
  secret: process.env.CLUSTER_SECRET,
});
createServer((_request, response) => {
  response.end(JSON.stringify({ members: cluster.members.length }));
}).listen(3000);

export const crash = () => void Promise.reject(new Error('on purpose'));
