import { hashKey, joinRing, Read, WriteNoExtend } from '@ml/ring';
import { doBatch, doUntilQuorum } from '@ml/ring/request';
import { addr, linesAt, urlOf } from '../../../examples/small-services/src/log-store.ts';
import { kv } from '../../../examples/small-services/src/member.ts';

const config = { zoneAwarenessEnabled: true, unregisterOnShutdown: false };
const instance = { addr, zone: process.env.ZONE };
const { ring } = await joinRing({ kv, name: 'logs', instance, config });

export async function append(stream, body) {
  const target = { ring: ring.shuffleShard('', 0), operation: WriteNoExtend };
  await doBatch(target, [hashKey(stream)], async (to, _, { signal }) => {
    const { ok, status } = await fetch(urlOf(to, stream), { method: 'POST', body, signal });
    if (!ok) throw new RangeError(`status ${status}`);
  });
}

export async function read(stream) {
  const ask = (to, { signal }) => linesAt(to, stream, signal);
  const answers = await doUntilQuorum(ring.replicationSetFor(Read), ask, { runtime: kv.runtime });
  return [...new Set(answers.flat())];
}
