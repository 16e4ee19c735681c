import {
  type ClientRequest,
  type IncomingMessage,
  type InformationEvent,
  type ServerResponse,
  STATUS_CODES,
} from 'node:http';
import { endToEnd, framing, hasBody, pairs } from './node-fields.ts';

/** RFC 9112, 4. Node's parser accepts more than its writer. */
const REASON_PHRASE = /^[\t\x20-\x7e\x80-\xff]*$/;

/** Sends a request to its owner. Resolves with the head of the response; rejects if none comes. */
export function exchange(
  request: IncomingMessage,
  response: ServerResponse,
  upstream: ClientRequest,
): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    let isAnswered = false;
    upstream.on('error', reject).on('information', (interim) => passInterim(interim, response));
    upstream.on('response', (answer) => {
      isAnswered = true;
      resolve(answer);
    });
    upstream.on('close', () => {
      // After an early response, discard the rest of the body, because the client's next request follows it on the
      // connection.
      request.unpipe().resume();
      if (!isAnswered) reject(new RangeError('the connection closed before a response'));
    });
    if (hasBody(request)) passBody(request, upstream);
    else upstream.end();
  });
}

/** Streams the owner's response to the client. @throws when Node refuses to write its head; nothing was sent then */
export function passResponse(answer: IncomingMessage, response: ServerResponse): void {
  const { statusCode = 0, statusMessage = '' } = answer;
  if (statusCode < 200) throw new RangeError(`${statusCode} is not a final status`);
  const isEmpty = response.req.method === 'HEAD' || statusCode === 204 || statusCode === 304;
  const fields = Object.assign(endToEnd(answer), framing(answer, !isEmpty && isHttp11(response)));
  response.writeHead(statusCode, REASON_PHRASE.test(statusMessage) ? statusMessage : '', fields);
  passBody(answer, response);
}

/** Answers with an error status, or cuts the connection if the response has begun. */
export function refuse(response: ServerResponse, status: number, reason: string): void {
  if (response.headersSent) response.destroy();
  else
    response
      .writeHead(status, STATUS_CODES[status], { 'content-type': 'text/plain' })
      .end(`${reason}\n`);
}

/** Streams a body and its trailers. A body that breaks off must not look complete, so it cuts the other connection. */
function passBody(from: IncomingMessage, to: ClientRequest | ServerResponse): void {
  from.on('error', () => to.destroy());
  // Most bodies have arrived whole, and leave in one write with their head.
  if (from.complete) {
    for (let chunk = from.read(); chunk !== null; chunk = from.read()) to.write(chunk);
    endBody(from, to);
    return;
  }
  // A head must not wait for its body. `flushHeaders()` would write its Latin-1 bytes as UTF-8.
  if (from.readableLength === 0) to.write('', 'latin1');
  from.pipe(to, { end: false });
  from.once('end', () => endBody(from, to));
}

function endBody(from: IncomingMessage, to: ClientRequest | ServerResponse): void {
  try {
    if (from.rawTrailers.length > 0) to.addTrailers(pairs(from.rawTrailers));
    to.end();
  } catch (_invalidTrailer) {
    to.destroy();
  }
}

/** Passes on the 1xx responses that Node can write (RFC 9110, 15.2). */
function passInterim({ statusCode, headers }: InformationEvent, response: ServerResponse): void {
  if (!isHttp11(response) || response.headersSent) return;
  try {
    if (statusCode === 102) response.writeProcessing();
    if (statusCode === 103)
      response.writeEarlyHints({ link: String(headers['link']).split(/,\s*(?=<)/) });
  } catch (_invalidLink) {
    // A hint is optional.
  }
}

function isHttp11({ req }: ServerResponse): boolean {
  return req.httpVersion === '1.1';
}
