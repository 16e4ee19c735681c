import { joinCluster } from '@ml/cluster';
import { socketIoAdapter } from '@ml/cluster/socket.io';
import { Server } from 'socket.io';

const secret = process.env.CLUSTER_SECRET;
const cluster = await joinCluster({ label: 'chat', join: 'dns+chat:7946', secret });
const io = new Server(3000, { adapter: socketIoAdapter(cluster) });

io.on('connection', (socket) => {
  socket.on('say', (text) => io.emit('said', text));
});
