import { assert, type Random } from '@ml/runtime';
import type { Transport } from '@ml/transport';
import { concatBytes } from '@ml/wire/internal';
import { bytesFrame, FRAME, valueFrame } from '../src/connections/frames.ts';
import { handshakeFrame } from '../src/connections/handshake.ts';
import { decodeMemberData, encodeMemberData } from '../src/members/member-data.ts';
import { type Process, World } from '../test/support/world.ts';

/** One frame of each kind, and the data of a member. */
export const messageSeeds: readonly Uint8Array[] = [
  bytesFrame(FRAME.packet, Uint8Array.of(2, 6, 131, 164)),
  bytesFrame(FRAME.check, new Uint8Array(0)),
  valueFrame(FRAME.message, ['topic', { list: [1, 'two', new Uint8Array(3), new Date(4)] }]),
  valueFrame(FRAME.request, [1, 'topic', [null]]),
  valueFrame(FRAME.answer, [1, 'answer']),
  valueFrame(FRAME.failure, [1, 'why']),
  encodeMemberData({ http: 3000 }),
];

const attackerAddress = { host: '10.0.0.99', port: 7946 };

interface Attack {
  readonly world: World;
  readonly victim: Process;
  readonly attacker: Transport;
}

let started: Promise<Attack> | undefined;

async function begin(): Promise<Attack> {
  const world = new World();
  const [victim] = await world.start(['victim']);
  victim.cluster.handle('topic', (data) => data);
  return { world, victim, attacker: world.network.transport(attackerAddress) };
}

/** A member takes any bytes on a connection for messages, with a right greeting before them or without. */
export async function fuzzMessages(input: Uint8Array, random: Random): Promise<void> {
  decodeMemberData(input);
  started ??= begin();
  const { world, victim, attacker } = await started;
  const from = { name: 'attacker', address: attackerAddress, meta: input.subarray(0, 512) };
  const greeting = handshakeFrame({ label: '', to: victim.cluster.self.id, from });
  const to = { host: victim.host, port: 7946 };
  const stream = await world.runtime.settle(
    attacker.dial(to, { type: 'messages', timeoutMs: 1000 }),
  );
  const isGreeted = random.int(4) > 0;
  // The victim may close the connection before it has all.
  stream.write(isGreeted ? concatBytes([greeting, input]) : input).catch(() => {});
  await world.runtime.runFor(random.int(20));
  void stream[Symbol.asyncDispose]();
  assert(victim.cluster.members.length === 1, 'the attacker is no member');
}
