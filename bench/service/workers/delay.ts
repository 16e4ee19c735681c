/** A TCP proxy that delays each direction by 1 ms, the shortest timer. Answers each port that it is sent with a port that leads there. */
import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';

function forward(from: Socket, to: Socket): void {
  from.on('data', (chunk) => setTimeout(() => to.write(chunk), 1));
  from.on('close', () => setTimeout(() => to.end(), 1));
  from.on('error', () => to.destroy());
}

async function open(port: number): Promise<void> {
  const server = createServer({ noDelay: true }, (client) => {
    const target = connect({ host: '127.0.0.1', port, noDelay: true });
    forward(client, target);
    forward(target, client);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  process.send?.(Object(server.address()).port);
}

process.on('message', (port: number) => void open(port));
process.on('disconnect', () => process.exit());
