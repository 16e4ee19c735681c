/**
 * bare [TLS]: only accepts and dials, with Node's own sockets. It prints its port. Each line of its input has a port, and how
 * many packets to send there each second.
 */
import { readFileSync } from 'node:fs';
import * as net from 'node:net';
import { createInterface } from 'node:readline';
import * as tls from 'node:tls';

/** One instruction. `resumes`: whether to resume TLS sessions, as we do and dskit does not. */
export interface Load {
  readonly port: number;
  readonly perS: number;
  readonly resumes: boolean;
}

const PACKET = new Uint8Array(2000);
const paths: Readonly<Record<'certPath' | 'keyPath' | 'caPath', string>> | undefined = process
  .argv[2]
  ? JSON.parse(process.argv[2])
  : undefined;
const files = paths && {
  cert: readFileSync(paths.certPath),
  key: readFileSync(paths.keyPath),
  ca: readFileSync(paths.caPath),
};
const secureContext = files && tls.createSecureContext(files);
let session: Buffer | undefined;

function drain(socket: net.Socket): net.Socket {
  return socket.on('error', () => {}).resume();
}

function send({ port, resumes }: Load): void {
  const to = { host: '127.0.0.1', port };
  const socket = secureContext ? tls.connect({ secureContext, session, ...to }) : net.connect(to);
  if (resumes && session === undefined) {
    socket.once('session', (ticket: Buffer) => {
      session = ticket;
    });
  }
  drain(socket).end(PACKET);
}

const server = files ? tls.createServer(files, drain) : net.createServer(drain);
server.listen(0, '127.0.0.1', () => console.log(JSON.stringify(server.address())));
let timer: NodeJS.Timeout | undefined;
for await (const line of createInterface(process.stdin)) {
  const load: Load = JSON.parse(line);
  clearInterval(timer);
  if (load.perS > 0) timer = setInterval(() => send(load), 1000 / load.perS);
}
