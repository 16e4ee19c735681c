import { createServer } from 'node:http';
import { Server } from 'socket.io';
import { io } from 'socket.io-client';

const server = createServer(async (_req, res) => {
  const client = io(`http://127.0.0.1:${process.env.PORT}`);
  res.end(await client.emitWithAck('greet', 'Ada'));
  client.close();
});
new Server(server).on('connection', (socket) => socket.on('greet', (name, reply) => reply(`Hello ${name}`)));
server.listen(process.env.PORT);
