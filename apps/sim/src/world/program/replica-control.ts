import { SimUsageError } from '../../errors.ts';
import { restartBackoffMs } from '../restart-backoff.ts';
import { type Fleet, graceOf, type ReplicaRef, type StopOptions } from './fleet.ts';
import { checkOptions, type Duration, integer, milliseconds } from './options.ts';
import type { World } from './world.ts';

/** Ends and starts single replicas, and records it in the journal. `Simulation` documents the methods. */
export class ReplicaControl {
  readonly #world: World;
  readonly #fleet: Fleet;

  constructor(world: World, fleet: Fleet) {
    this.#world = world;
    this.#fleet = fleet;
  }

  kill(replica: ReplicaRef): void {
    const { owner } = this.#fleet.find(replica);
    this.#world.journal.begin(`kill ${owner.name}`, [owner.name])();
    owner.signal('SIGKILL');
  }

  async replaceMachine(replica: ReplicaRef, options: { readonly after?: Duration }): Promise<void> {
    checkOptions('replaceMachine', options, { after: 0 });
    const afterMs = milliseconds('after', options.after ?? '5s');
    const lost = this.#fleet.find(replica);
    if (lost.removed) throw new SimUsageError(`the machine of ${lost.name} is gone already`);
    const end = this.#world.journal.begin(`replace the machine of ${lost.name}`, [lost.name]);
    lost.remove();
    await this.#world.scheduler.sleep(afterMs);
    await this.#fleet.add(1);
    end();
  }

  async stop(replica: ReplicaRef, options: StopOptions): Promise<void> {
    checkOptions('stop', options, { grace: 0 });
    const graceMs = graceOf(options);
    const found = this.#fleet.find(replica);
    const end = this.#world.journal.begin(`stop ${found.owner.name}`, [found.name], {
      isGraceful: true,
    });
    await found.stop(graceMs);
    end();
  }

  async start(replica: ReplicaRef): Promise<void> {
    const found = this.#fleet.find(replica);
    if (found.removed) throw new SimUsageError(`the machine of ${found.name} is gone`);
    if (found.state !== 'down') throw new SimUsageError(`${found.name} is ${found.state} already`);
    await found.start();
  }

  async crashLoop(
    replica: ReplicaRef,
    options: { readonly times?: number; readonly upFor?: Duration },
  ): Promise<void> {
    checkOptions('crashLoop', options, { times: 0, upFor: 0 });
    const times = integer('times', options.times ?? 3, 1, 1000);
    const upMs = milliseconds('upFor', options.upFor ?? '5s');
    const found = this.#fleet.find(replica);
    const end = this.#world.journal.begin(`crash loop of ${found.owner.name}`, [found.name]);
    for (let crash = 0; crash < times; crash++) {
      if (crash > 0) await this.#world.scheduler.sleep(upMs);
      if (found.state !== 'down') found.owner.signal('SIGKILL');
      await this.#world.scheduler.sleep(restartBackoffMs(crash));
      if (found.state === 'down' && !found.removed) await found.start();
    }
    end();
  }
}
