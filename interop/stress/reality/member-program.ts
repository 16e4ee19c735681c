// A program that is a cluster member. It writes when it is told to, and records when it sees the writes of others. Its
// argument is the IP to listen on for commands. It prints their URL as one line of JSON.

import { createServer, type IncomingMessage } from 'node:http';
import { errorMessage } from '@ml/runtime';

import { RecordedMember } from './recorded-member.ts';

const host = process.argv[2];
let node: RecordedMember | undefined;

async function handle(path: string, body: string): Promise<unknown> {
  switch (path) {
    case '/stop':
      await node?.close();
      node = undefined;
      return {};
    case '/start':
      node = await RecordedMember.start(JSON.parse(body));
      return {};
    case '/writes':
      running().plan(JSON.parse(body));
      return {};
    case '/view':
      return running().view();
    case '/recording':
      return running().recording();
    default:
      throw new RangeError(`there is nothing at ${path}`);
  }
}

function running(): RecordedMember {
  if (node === undefined) throw new RangeError('no node was started: post to /start first');
  return node;
}

async function textOf(request: IncomingMessage): Promise<string> {
  const chunks: Buffer[] = [];
  for await (const chunk of request) chunks.push(chunk);
  return Buffer.concat(chunks).toString();
}

const server = createServer((request, response) => {
  textOf(request)
    .then((body) => handle(request.url ?? '', body))
    .then(
      (answer) => response.end(JSON.stringify(answer)),
      (error: unknown) => {
        response.statusCode = 400;
        response.end(errorMessage(error));
      },
    );
});
server.listen(0, host, () => {
  const address = server.address();
  const port = typeof address === 'object' ? address?.port : undefined;
  console.log(JSON.stringify({ controlUrl: `http://${host}:${port}` }));
});
