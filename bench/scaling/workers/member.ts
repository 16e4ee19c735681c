/** An idle cluster in one process: `member.js SHAPE COUNT`. Prints a line when it has formed. */
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import type { MemberlistKv } from '@ml/kv';
import { portOf } from '@ml/kv/internal';
import { joinKv } from '@ml/kv/node';
import { joinRing, ringCodec } from '@ml/ring';

const VALUES = 5000;
const [, , shape = '', count] = process.argv;

async function fill(kv: MemberlistKv): Promise<void> {
  for (let at = 0; at < VALUES; at++) {
    const name = `users/${randomUUID()}`;
    await kv.values().set(name, { quota: at, token: randomUUID() });
    if (shape === 'deletes' && at % 2 === 0) await kv.values().delete(name);
  }
}

const members: MemberlistKv[] = [];
while (members.length < Number(count)) {
  const [name, join] = [`member-${members.length}`, members[0]?.identity.addr];
  const kv = await joinKv({
    name,
    join,
    host: '127.0.0.1',
    port: 0,
    codecs: [ringCodec],
    log: false,
  });
  if (members.length === 0 && ['values', 'deletes', 'observed'].includes(shape)) await fill(kv);
  if (members.length === 1 && shape === 'observed') portOf(kv).observe();
  members.push(kv);
}
while (members.some(({ memberlist }) => memberlist?.memberCount !== members.length))
  await sleep(100);
for (const kv of shape === 'ring' ? members : []) {
  await joinRing({ kv, name: 'workers' });
  // Real instances do not beat in step.
  await sleep(170);
}
console.log('joined');
