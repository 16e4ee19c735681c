// Switches off each safety rule in turn, and fails unless a test notices. It edits the source and restores it.
//   npx tsx packages/cluster/test/jobs/mutate.ts [part of a rule's name]
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import process from 'node:process';

/** By file: the rule, the code that enforces it, and what to put in its place. */
const RULES: Readonly<Record<string, readonly (readonly [string, string, string])[]>> = {
  'core/replica.ts': [
    ['one vote a term', 'this.#votedFor !== undefined && this.#votedFor !== from', 'false'],
    ['no vote for an older document', 'compare(position, document.position) < 0', 'false'],
    ['no pre-vote under a leader', 'if (this.#leaderId !== undefined) return;', ''],
    ['a pre-vote is no vote', 'this.#campaign?.isTrial === message.isTrial', 'true'],
    ['older terms are rejected', 'message.term < this.#term', 'false'],
    ['no change after a gap', 'compare(document.position, base) !== 0', 'false'],
    ['nothing settles after a gap', ' && position.version >= version', ''],
    ['nothing settles across terms', 'position?.term === this.#term &&', 'position &&'],
    ['no older snapshot', 'compare(snapshot, this.#own.position) < 0', 'false'],
    ['votes of another life', 'votes.get(voter.id) === voter.life', 'votes.has(voter.id)'],
    ['step down', 'this.#leader?.hasLostQuorum === true', 'false'],
    ['no renewal when late', '!late.includes(this.#context.options.id)', 'true'],
  ],
  'core/leader.ts': [
    ['commit needs a majority', 'this.#followers.versionOf(voter) === version', 'true'],
    ['commit in the own term', 'this.#publish({ runs: [], pruned: [], floor: 0 });', ''],
    ['one version in flight', 'this.#commit() &&', '(this.#commit() || true) &&'],
    ['the minimum of voters holds a grant', 'held[minimumOf(this.#context) - 1]', 'held[0]'],
    ['a forming group starts nothing', "roll.stage === 'forming' ||", ''],
    ['records of joiners are merged', 'records ? this.#grants.merge(records) : []', '[]'],
  ],
  'core/followers.ts': [
    ['acks of another life', 'follower?.member.life !== life', 'follower === undefined'],
    ['a runner does not rest', '&& !runners.has(member.id)', ''],
    ['nobody rests whom grants need', '|| minimumOf(this.#context) > majority(voters)', ''],
    ['nobody rests while a voter is wanted', 'voters < MAX_VOTERS ||', ''],
    ['merged changes hold current records', 'table.get(run) === run', 'run'],
  ],
  'core/seating.ts': [
    ['one voter at a time', 'each !== gone', '!isUnwanted(each)'],
    ['new voters can commit', 'isQuorum(next, isResponsive)', 'true'],
    ['founders outnumber the missing', 'count > addresses.size', 'count >= addresses.size'],
    ['founders reach the minimum', 'count >= majority(options.voters ?? 1)', 'true'],
    ['proven needs everyone accounted for', 'absent.length === 0 &&', ''],
    ['proven needs two at a cold start', '&& established &&', '&&'],
    ['proven from now on', 'context.time.unixMs + CLOCK_SKEW_MS', '0'],
    ['companions are unproven', '...pasts.flatMap(legacyOf)', ''],
  ],
  'core/census.ts': [
    ['a refusal is no proof', "'refused') this.refuse(id)", "'refused') this.bury(id)"],
    ['a later life is unproven', ' && life >= seat.life', ''],
    ['listed addresses count', ', ...this.unaccounted(addresses, present)', ''],
  ],
  'core/founding.ts': [
    ['vanished peers are unproven', '...vanished, ', ''],
    ['recovery waits', 'leaderlessMs >= this.#waitMs(absent) - CONFIRM_MS', 'true'],
    ['a useless group is not founded', 'isProven && absent.length > 0', 'false'],
    ['a proven group is kept', "own.stage === 'proven' && stage !== 'proven'", 'false'],
  ],
  'core/grants.ts': [
    ['one grant a run', "known.state !== 'interrupted' || atMostOnce", 'false'],
    ['the floor', 'if (refusal !== undefined) return refusal;', ''],
    ['atMostOnce needs a proven group', 'atMostOnce && !isProven(roll, at)', 'false'],
    ['the lease', 'run.leaseMs + LEASE_MARGIN_MS', '5000'],
    ['noOverlap', 'return noOverlap &&', 'return false &&'],
    ['noOverlap at a restart', 'if (this.#overlaps(claim)) return undefined;', ''],
  ],
  'core/run.ts': [
    ['attempts are limited', 'run.attempt >= run.maxAttempts', 'false'],
    ['atMostOnce is not restarted', 'run.atMostOnce ||', ''],
    ['a superseded failure is ignored', "'failed' && !isActive(run)", "'failed'"],
  ],
  'core/requests.ts': [
    ['no grant while a report is pending', '|| this.reports.has(key)', ''],
    ['no grant without a claim', 'wasWanted && mayStart', 'mayStart'],
  ],
  'core/core.ts': [
    ['runs start after the commit', 'if (version > settled) continue;', ''],
    ['no inherited atMostOnce grant', '!run.atMostOnce ||', 'true ||'],
    ['a pause ends a lease', 'members.length !== 1', 'members.length < 0'],
    ['pauses are not silence', 'MAX_DELAY_MS = 100', 'MAX_DELAY_MS = Infinity'],
  ],
  'core/outbox.ts': [['an early atMostOnce claim waits', 'Math.max(0, claim.at - unixMs)', '0']],
  'peers.ts': [
    ['upgrade: announced runs', '|| this.#upgrade.isAnnounced(run)', ''],
    ['upgrade: unknown runs', 'this.#upgrade.isUnknown(run)', 'false'],
    ['upgrade: claims wait', 'this.#isIntroducing || this.isUpgrading', 'false'],
  ],
};

const [only = ''] = process.argv.slice(2);
for (const [file, rules] of Object.entries(RULES)) {
  const path = new URL(`../../src/jobs/${file}`, import.meta.url);
  const source = readFileSync(path, 'utf8');
  const tests = `cluster/test/jobs/${file.startsWith('core/') ? 'core/' : 'upgrade'}`;
  for (const [rule, code, without] of rules.filter(([name]) => name.includes(only))) {
    if (!source.includes(code)) throw new RangeError(`${file} no longer holds: ${code}`);
    try {
      writeFileSync(path, source.replace(code, without));
      const args = ['vitest', 'run', '--project', 'unit', '--bail', '1', tests];
      const env = { ...process.env, NO_COLOR: '1' };
      const { stderr } = spawnSync('npx', args, { encoding: 'utf8', env });
      const [, failed] = /FAIL.*\.test\.ts > (.*)/.exec(stderr) ?? [];
      if (failed === undefined) process.exitCode = 1;
      process.stdout.write(`${rule}: ${failed ?? 'NO TEST FAILS'}\n`);
    } finally {
      writeFileSync(path, source);
    }
  }
}
