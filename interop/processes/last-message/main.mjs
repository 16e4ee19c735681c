// `main.mjs WAY STOP` forks a sender for each size, and prints what was sent and what arrived.
import { fork } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { setTimeout as delay } from 'node:timers/promises';
import { openDelayedLink } from './delayed-link.mjs';
import { WAYS } from './ways.mjs';

const LOST_AFTER_MS = 10_000;

const [program, name, stop, order] = process.argv.slice(1);
const way = WAYS[name];

async function sendAndStop({ to, size }) {
  const sender = await way.connect(to);
  await way.send(sender, to, randomBytes(size));
  if (stop !== 'exit') await sender[Symbol[stop] ?? stop](way.stopOptions);
}

async function receive(size) {
  let onArrival;
  const arrival = new Promise((resolve) => {
    onArrival = resolve;
  });
  const { receiver, to } = await way.serve(onArrival);
  const [code] = await once(fork(program, [name, stop, JSON.stringify({ to, size })]), 'exit');
  const arrived = await Promise.race([arrival, delay(LOST_AFTER_MS, 'nothing')]);
  await receiver.close();
  return code === 0 ? arrived : `the sender exited with code ${code}`;
}

if (order === undefined) {
  openDelayedLink();
  const sent = [1000, 50_000, 500_000, way.maxBytes].filter((size) => size <= way.maxBytes);
  const arrived = [];
  for (const size of sent) arrived.push(await receive(size));
  console.log(JSON.stringify({ sent, arrived }));
} else {
  await sendAndStop(JSON.parse(order));
}
process.exit();
