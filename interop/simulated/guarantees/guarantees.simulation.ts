import { errorMessage } from '@ml/runtime';
import { expect, test } from 'vitest';
import { FIRST_DEPLOY_SEED, FIRST_MIXED_SEED, FIRST_TASK_SEED, guaranteeSearch } from './search.ts';

/** Seeds that have found a fault, each with the situation that it needs. */
const REGRESSIONS = [
  7001, // a clock is stepped back while another member's last heartbeat ages
  20_001, // a link heals, and then half of the members vanish
  20_004, // a newcomer finds a hung instance whose last heartbeat is in the future
  20_058, // a blocked member wakes up in a partition
  20_066, // most members vanish, without persistent connections
  20_140, // a member of joinCluster() closes on a silent connection
  21_241, // most members vanish, and a link among the rest breaks
  21_289, // the neighbour hangs, after a crash loop has left dead members behind
  21_303, // the only other member that runs is a suspect
  23_020, // an asymmetric partition
  24_101, // TCP delivers old heartbeats of stopped instances twice, long after a partition
  25_142, // the same, a few seconds apart
  26_773, // an unreachable member lists earlier processes at its own address
  30_450, // an instance with stamps in the future returns to its ring
  50_606, // a peer wakes, and reaches an unreachable member on that member's own connection
  51_476, // a member wakes, and nobody can connect to it
  51_551, // a member wakes, and brings back the predecessors of one that has restarted
  51_595, // members leave just after another one's connections have gone silent
  62_324, // after a crash loop, most listed members have the newcomer's own address
  63_723, // a member of joinCluster() closes while silent connections make its peer seem busy
  65_121, // a write just after 19 of 21 members have vanished, before any packet has failed
  100_151, // a machine is lost just before a short partition heals
  102_314, // an observer has closed its ring, and its store takes seconds to close
  200_004, // a newcomer joins just after a clock has stepped forward
  300_029, // the members of a sole seed close without leaving, which delays a handover
  300_034, // a sole seed on loopback stops, and returns at a port of its own choice
  300_154, // gossip announces a sole seed that has crashed and restarted, before it has any state
  9_140_009, // the same once they are dead, since gossip also goes to dead members
  9_140_047, // after a crash loop in a partition, a member gets the gossip for its listed predecessors
  9_140_088, // the same after two restarts
  1_798_874_078, // the only peer of a newcomer hangs
  1_799_182_362, // only one member accepts connections, and all others can still send to it
  1_799_404_441, // two of 21 members accept connections, so the others get no answer to their vectors
  1_799_404_610, // members close without leaving, and their processes end 2 s later
  1_799_415_070, // a handover is the first use of a connection that went silent 3 s earlier
  1_799_416_480, // a newcomer lacks an entry that only its unreachable instance and an observer have
  1_799_416_699, // an observer has dropped the entry of an unreachable instance
  1_799_500_546, // two of 13 members accept connections, and get all copies of the others' writes
  1_799_500_883, // a crashed instance's last heartbeat arrives late, and the new owner cannot ask one member
];
const SEEDS = new Set([
  ...Array.from({ length: 16 }, (_, at) => at + 1),
  ...Array.from({ length: 8 }, (_, at) => FIRST_MIXED_SEED + at),
  ...Array.from({ length: 8 }, (_, at) => FIRST_TASK_SEED + at),
  ...Array.from({ length: 8 }, (_, at) => FIRST_DEPLOY_SEED + at),
  ...REGRESSIONS,
]);
/** It ends with an instance that is cut off from its start. */
const CUT_OFF_SEED = 300_002;
/** For CI's quick level: two of {@link REGRESSIONS} for each kind of seed, as far as there are two. */
const SAMPLE = [20_058, 51_551, 100_151, 102_314, 200_004, 300_029, 300_154, 1_798_874_078];
const seeds = process.env.ML_SAMPLE ? [...SAMPLE, CUT_OFF_SEED] : [...SEEDS];

test.each(seeds)('members, the store and rings keep their guarantees: seed %i', async (seed) => {
  using search = await guaranteeSearch({ firstSeed: seed, seeds: 1 });
  const found = await search.explorer.run(search.explorer.whole(seed));
  expect(found && errorMessage(found.error)).toBeUndefined();
});
