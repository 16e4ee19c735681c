import { setTimeout } from 'node:timers/promises';
import type { MemberlistKv, Values } from '@ml/kv';
import { type JoinedRing, joinRing, type KeyTasks } from '@ml/ring';
import { runDaily } from './daily.ts';
import {
  type Check,
  checkSchema,
  type Notice,
  type State,
  stateAfter,
  stateSchema,
} from './model.ts';

/** The monitor's effects, which tests replace. */
export interface World {
  isUp(url: string, signal: AbortSignal): Promise<boolean>;
  notify(notice: Notice): Promise<void>;
}

export interface Monitor {
  readonly kv: MemberlistKv;
  readonly ring: JoinedRing;
  /** By `tenant/name`. */
  readonly checks: Values<Check>;
  readonly states: Values<State>;
  readonly tasks: KeyTasks;
}

/** Probes this process's share of the checks, and counts the probes of each tenant. */
export async function startMonitor(kv: MemberlistKv, world: World): Promise<Monitor> {
  const checks = kv.values({ prefix: 'checks/', schema: checkSchema });
  const states = kv.values({ prefix: 'states/', schema: stateSchema });
  const ring = await joinRing({ kv, name: 'probers' });

  const tasks = ring.runPerKey(
    checks,
    async (key, { value: check, signal, checkpoint, commit }) => {
      const usage = kv.counter(`usage/${key.split('/')[0]}`);
      for (let state = checkpoint; ;) {
        // A new owner keeps its predecessor's rhythm, so a deploy causes no extra probe.
        const dueUnixMs = state ? state.probedUnixMs + check.everyMs : Date.now();
        await setTimeout(Math.max(0, dueUnixMs - Date.now()), undefined, { signal });
        const isUp = await world.isUp(check.url, signal);
        await usage.add(1);
        const next = stateAfter(state, check, isUp);
        if (next.incidentUnixMs !== state?.incidentUnixMs) {
          const text = `${key} is ${isUp ? 'up' : 'down'}`;
          await world.notify({
            id: `${text}, ${next.incidentUnixMs ?? state?.incidentUnixMs}`,
            text,
          });
        }
        await commit(next);
        state = next;
      }
    },
    { checkpoints: states, balance: true, handover: { name: 'checks' } },
  );

  runDaily(kv, ring, async (day) => {
    const open = (await states.list()).filter(({ value }) => value.incidentUnixMs !== undefined);
    await world.notify({ id: `digest ${day}`, text: `open incidents: ${open.length}` });
  });

  return { kv, ring, checks, states, tasks };
}
