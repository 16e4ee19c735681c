import { once } from 'node:events';
import { createServer } from 'node:http';
import WebSocket, { WebSocketServer } from 'ws';

const server = createServer(async (_req, res) => {
  const client = new WebSocket(`ws://127.0.0.1:${process.env.PORT}`);
  await once(client, 'open');
  client.send('ping '.repeat(500));
  const [answer] = await once(client, 'message');
  client.close();
  res.end(`${client.extensions} ${answer}`);
}).listen(process.env.PORT);
new WebSocketServer({ server, perMessageDeflate: true }).on('connection', (socket) => {
  socket.on('message', (data) => socket.send(`${data.length} bytes`));
});
