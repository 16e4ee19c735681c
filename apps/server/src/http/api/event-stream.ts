import type { Readable } from 'node:stream';
import type { FastifyReply } from 'fastify';

/** Answers with server-sent events. Without the last header, nginx holds them back until its buffer is full. */
export async function sendEvents(reply: FastifyReply, events: Readable): Promise<void> {
  await reply
    .type('text/event-stream')
    .header('cache-control', 'no-store')
    .header('x-accel-buffering', 'no')
    .send(events);
}
