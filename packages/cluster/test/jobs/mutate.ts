// Switches off each safety rule in turn, and fails unless a test notices. It edits the source and restores it.
//   npx tsx packages/cluster/test/jobs/mutate.ts [part of a rule's name]
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import process from 'node:process';

/** By file: the rule, the code that enforces it, and what to put in its place. */
const RULES: Readonly<Record<string, readonly (readonly [string, string, string])[]>> = {
  'consensus/core/raft.ts': [
    ['one vote a term', 'this.#votedFor !== undefined && this.#votedFor !== from', 'false'],
    ['no vote for an older document', 'compare(position, document.position) < 0', 'false'],
    ['no pre-vote under a leader', 'if (this.#leaderId !== undefined) return;', ''],
    ['a pre-vote is no vote', 'this.#campaign?.isPreVote === message.isPreVote', 'true'],
    ['older terms are rejected', 'message.term < this.#term', 'false'],
    ['no entry after a gap', 'compare(document.position, previous) !== 0', 'false'],
    ['no commit after a gap', ' && position.index >= index', ''],
    ['no commit across terms', 'position?.term === this.#term &&', 'position &&'],
    ['no older snapshot', 'compare(snapshot, this.#own.position) < 0', 'false'],
    [
      'votes of another incarnation',
      'votes.get(voter.id) === voter.incarnation',
      'votes.has(voter.id)',
    ],
    ['step down', 'this.#leader?.hasLostQuorum === true', 'false'],
    ['no renewal when late', '!late.includes(this.#context.options.id)', 'true'],
  ],
  'consensus/core/leader.ts': [
    ['commit needs a majority', 'this.#followers.matchIndexOf(voter) === index', 'true'],
    ['commit in the own term', 'this.#append({ payload: application.combine([]) }, true);', ''],
    ['one entry in flight', 'this.#commit() &&', '(this.#commit() || true) &&'],
    [
      'the minimum of voters holds a grant',
      'held[minimumOf(this.#context.options) - 1]',
      'held[0]',
    ],
    ['a forming group grants nothing', "stage !== 'forming' &&", ''],
    ['the state of joiners is merged', 'past?.payload ?? []', '[]'],
  ],
  'consensus/core/followers.ts': [
    [
      'acks of another incarnation',
      'follower?.member.incarnation !== incarnation',
      'follower === undefined',
    ],
    ['a lease holder is not quiescent', '&& !leaseHolders.has(member.id)', ''],
    [
      'nobody is quiescent whom commits need',
      '|| minimumOf(this.#context.options) > majority(voters)',
      '',
    ],
    ['nobody is quiescent while a voter is wanted', 'voters < MAX_VOTERS ||', ''],
  ],
  'consensus/core/voters.ts': [
    ['one voter at a time', 'each !== gone', '!isUnwanted(each)'],
    ['new voters can commit', 'isQuorum(next, isResponsive)', 'true'],
    ['voters come from the zones in turn', 'a.turn - b.turn', '0'],
    ['no zone has half of the voters', 'sizes.size >= 3', 'false'],
  ],
  'consensus/core/reconfiguration.ts': [
    ['founders outnumber the outsiders', 'count > addresses.size', 'count >= addresses.size'],
    ['founders reach the minimum', 'count >= minimumOf(options)', 'true'],
    ['proven needs no outsiders', 'all.length === 0 &&', ''],
    ['proven needs two at a cold start', '&& established &&', '&&'],
    ['proven from now on', 'provenFrom: context.time.unixMs + CLOCK_SKEW_MS', 'provenFrom: 0'],
    ['companions are outsiders', '...pasts.flatMap(peersOf)', ''],
  ],
  'consensus/core/peer-table.ts': [
    ['a refusal is no proof', "'refused') this.markRefusing(id)", "'refused') this.markDead(id)"],
    ['a later incarnation is an outsider', ' && each.incarnation >= incarnation', ''],
    ['listed addresses count', ', ...this.outsidersAmong(addresses, members)', ''],
  ],
  'consensus/core/bootstrap.ts': [
    ['former peers are outsiders', '...outsidersOf(this.#peers.former, true), ', ''],
    ['recovery waits', 'leaderlessMs >= this.#waitMs(outsiders) - CONFIRM_MS', 'true'],
    ['a useless group is not founded', 'isProven && outsiders.length > 0', 'false'],
    ['a proven group is kept', "own.stage === 'proven' && stage !== 'proven'", 'false'],
  ],
  'jobs/core/grants.ts': [
    ['one grant a run', "known.state !== 'interrupted' || atMostOnce", 'false'],
    ['the floor', 'if (refusal !== undefined) return refusal;', ''],
    ['atMostOnce needs a proven group', 'atMostOnce && !isProven(configuration, at)', 'false'],
    ['the lease', 'run.leaseMs + LEASE_MARGIN_MS', '5000'],
    ['noOverlap', 'return noOverlap &&', 'return false &&'],
    ['noOverlap at a restart', 'if (this.#overlaps(claim)) return undefined;', ''],
  ],
  'jobs/core/run.ts': [
    ['attempts are limited', 'run.attempt >= run.maxAttempts', 'false'],
    ['atMostOnce is not restarted', 'run.atMostOnce ||', ''],
    ['a superseded failure is ignored', "'failed' && !isActive(run)", "'failed'"],
  ],
  'jobs/core/requests.ts': [
    ['no grant while a report is pending', '|| this.reports.has(key)', ''],
    ['no grant without a claim', 'wasWanted && mayStart', 'mayStart'],
  ],
  'jobs/core/core.ts': [
    ['runs start after the commit', 'if (index > commitIndex) continue;', ''],
    ['no inherited atMostOnce grant', '!run.atMostOnce ||', 'true ||'],
    ['a pause ends a lease', 'members.length !== 1', 'members.length < 0'],
    ['combined entries hold current records', 'table.get(run) === run', 'run'],
  ],
  'jobs/core/request-sender.ts': [
    ['an early atMostOnce claim waits', 'Math.max(0, claim.at - unixMs)', '0'],
  ],
  'members/pauses.ts': [['pauses are not silence', 'JITTER_MS = 100', 'JITTER_MS = Infinity']],
  'jobs/switchover.ts': [
    ['upgrade: announced runs', '|| this.#bridge?.isAnnounced(run)', ''],
    ['upgrade: unknown runs', 'run.at < this.#unknownBeforeUnixMs', 'false'],
    ['upgrade: claims wait', 'this.#isStarting || this.isYielding', 'false'],
  ],
  'jobs/runner.ts': [
    [
      'upgrade: open claims are judged again',
      'if (entry.waiting !== undefined) this.#submit(entry);',
      '{}',
    ],
  ],
};

const [only = ''] = process.argv.slice(2);
for (const [file, rules] of Object.entries(RULES)) {
  const path = new URL(`../../src/${file}`, import.meta.url);
  const source = readFileSync(path, 'utf8');
  const tests = file.includes('core/')
    ? ['cluster/test/jobs/core/']
    : ['cluster/test/jobs/upgrade', 'cluster/test/pauses'];
  for (const [rule, code, without] of rules.filter(([name]) => name.includes(only))) {
    if (!source.includes(code)) throw new RangeError(`${file} no longer holds: ${code}`);
    try {
      writeFileSync(path, source.replace(code, without));
      const args = ['vitest', 'run', '--project', 'unit', '--bail', '1', ...tests];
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
