/** Runs worker.mjs through random schedules, with options that the seed draws, and judges every guarantee at every sample. */
import {
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { seededRandom } from '@ml/runtime';
import { Explorer } from '../../../apps/sim/src/swarm/program/explore.ts';
import { RING_RULES } from '../../../apps/sim/src/swarm/program/guarantees/ring-rules.ts';
import {
  ORDER_RULE,
  TASK_RULES,
} from '../../../apps/sim/src/swarm/program/guarantees/task-rules.ts';
import { GuaranteeWatch } from '../../../apps/sim/src/swarm/program/guarantees/watch.ts';
import { overlappingSteps } from '../../../apps/sim/src/swarm/program/schedule.ts';
import { prepareSimulation } from '../../../apps/sim/src/world/program/simulate.ts';
import { builtRelease, PREVIOUS_RELEASE } from '../../harness/releases.ts';
import { costRule } from './cost-rule.ts';
import { CutOff, drawCutOff } from './cut-off.ts';
import { MEMBER_RULES } from './member-rules.ts';
import { OPTION_RULES } from './option-rules.ts';
import { drawSoleSeed, RESTART_RULE, restartInTurn } from './sole-seed.ts';

const THIS_CHECKOUT = fileURLToPath(new URL('../../..', import.meta.url));
const RULES = [...RING_RULES, ...MEMBER_RULES, ...TASK_RULES, ORDER_RULE, ...OPTION_RULES];
/** Long enough for the guarantees to be due again after the last fault. */
const SETTLE_MS = 40_000;
/** Lower seeds have only instances of this checkout, so that those which have found a fault keep their meaning. */
export const FIRST_MIXED_SEED = 100_000;
/** From here on, seeds also draw the options of `runPerKey()`. */
export const FIRST_TASK_SEED = 200_000;
/** From here on, seeds also draw tasks that drain, a deploy, a sole seed, and a member that is cut off from its start. */
export const FIRST_DEPLOY_SEED = 300_000;
/** The roles that a cluster draws from, see worker.mjs. `r` is an instance of the previous release. */
const MIXES = ['i', 'i', 'i', 'iio', 'iis', 'iiosn', 'iiir', 'iiiosnr'];
const MAIN = `await import(process.env.ROLE === 'r' ? './previous/worker.mjs' : './current/worker.mjs');`;

/** The options of a seed. Large clusters are rare, as they take long. */
export function setupOf(seed: number) {
  const random = seededRandom(seed).fork('setup');
  const pick = <T>(items: readonly T[]) => items[random.int(items.length)] as T;
  const replicas = random.int(25) === 0 ? 8 + random.int(13) : pick([2, 2, 3, 3, 3, 4, 5]);
  const KIND = pick(['kv', 'kv', 'kv', 'kv', 'cluster', 'memberlist']);
  const env = {
    KIND,
    JOIN: pick(['dns+workers.internal:7946', 'dns+workers.internal:7946', 'workers.internal:7946']),
    STOP: pick(['leave', 'close']),
    SECRET: pick(['', '', '', 'a-secret-that-only-this-simulation-has-0123456789']),
    PERSISTENT: String(random.int(8) > 0 || KIND === 'cluster'),
  };
  if (seed < FIRST_MIXED_SEED)
    return { replicas, env: { ...env, ROLES: 'i', WRITE_MS: '3000' }, calmMs: 5000 };
  const mix = [...pick(MIXES)];
  // Replica n has role n, and the roles repeat. So those of a role come and go with the schedule.
  const ROLES = `i${Array.from({ length: 9 }, () => pick(mix)).join('')}`;
  const isLarge = random.int(200) === 0;
  // Frequent writes would find broken connections before the heartbeats do.
  const WRITE_MS = isLarge ? '40000' : pick(['3000', '40000', '40000']);
  const tasks = seed >= FIRST_TASK_SEED && {
    KEYS: pick(['list', 'values']),
    BALANCE: pick(['', 'even', 'weighted']),
    MAX_TASKS: pick(['', '', '6', '14']),
    ...(seed >= FIRST_DEPLOY_SEED && {
      DRAIN_MS: pick(['', '0', '200', '2500']),
    }),
  };
  const start =
    seed >= FIRST_DEPLOY_SEED &&
    (drawSoleSeed(seed) ?? (KIND !== 'memberlist' && drawCutOff(seed)));
  // By then, heartbeats travel in vectors.
  return {
    replicas: isLarge ? 50 : replicas,
    env: {
      ...env,
      ROLES,
      WRITE_MS,
      ...tasks,
      ...start,
    },
    calmMs: 18_000,
  };
}

/**
 * An explorer whose property throws the violations of a run, a line for each, with the rule in brackets.
 * @param checkout a built checkout whose packages the worker imports.
 */
export async function guaranteeSearch(
  options: { firstSeed: number; seeds: number },
  checkout = THIS_CHECKOUT,
) {
  const folder = mkdtempSync(join(realpathSync(tmpdir()), 'ml-guarantees-'));
  const program = join(folder, 'main.mjs');
  writeFileSync(program, MAIN);
  const lastSeed = options.firstSeed + options.seeds - 1;
  const checkouts = {
    current: checkout,
    previous: lastSeed >= FIRST_MIXED_SEED ? await builtRelease(PREVIOUS_RELEASE) : checkout,
  };
  for (const [name, root] of Object.entries(checkouts)) {
    mkdirSync(join(folder, name));
    copyFileSync(new URL('worker.mjs', import.meta.url), join(folder, name, 'worker.mjs'));
    symlinkSync(
      join(root, 'apps/sim/node_modules'),
      join(folder, name, 'node_modules'),
      'junction',
    );
  }
  const explorer = new Explorer(
    { steps: 1, settle: SETTLE_MS, ...options },
    async ({ seed, live }) => {
      const { replicas, env, calmMs } = setupOf(seed);
      const roleOf = (index: number) => env.ROLES.charAt(index % env.ROLES.length);
      const { sim, started } = await prepareSimulation({
        program,
        seed,
        replicas,
        env: ({ index }) => ({
          ...env,
          INDEX: String(index),
          ROLE: roleOf(index),
          SECRET: env.SECRET || 'plaintext',
        }),
      });
      const cutOff = new CutOff();
      const starts = 'FIRST_PORT' in env ? [RESTART_RULE] : cutOff.rules;
      const rules = [...RULES, costRule(Number(env.WRITE_MS)), ...starts];
      const { violations } = new GuaranteeWatch(sim, rules, false);
      await started;
      await sim.advance(calmMs);
      if ('FIRST_PORT' in env) await restartInTurn(sim, seed);
      // The schedule's changes all fall into faults, which excuse an overlap of tasks.
      else if (env.DRAIN_MS && replicas <= 5) await sim.deploy().then(() => sim.advance(calmMs));
      await live(sim);
      if ('CUT_OFF' in env)
        await cutOff.run(
          sim,
          (name) => roleOf(Number(name.slice('node-'.length))) === 'i',
          SETTLE_MS,
        );
      const lines = [...violations].map(([rule, { text }]) => `[${rule.text}] ${text}`);
      if (lines.length > 0) throw new Error(lines.join('\n'));
    },
    (sim, seed) =>
      'FIRST_PORT' in setupOf(seed).env
        ? []
        : overlappingSteps(sim, seed).map((step, at) => ({ number: at + 1, ...step })),
  );
  return { explorer, [Symbol.dispose]: () => rmSync(folder, { recursive: true }) };
}
