import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';

import type { Random } from '@ml/runtime';

import { HarnessError } from '../../harness/errors.ts';
import { FaultSites } from '../../harness/faultnet.ts';
import { BUILD_DIR } from '../../harness/paths.ts';
import { type MemberPlace, type RunningMember, startGoMember, startTsMember } from './members.ts';
import { SmallDisk } from './small-disk.ts';

const GOSSIP_PORT = 7946;
/** Each member writes this many items, one after the other, again and again. */
const ITEMS_PER_MEMBER = 20;
/** What a member of ours accepted this short before a kill may be lost with it. */
const LOST_WITH_A_KILL_MS = 1000;

/** One place in the cluster, whose member can be killed and started again. */
export class ChaosMember {
  readonly place: MemberPlace;
  readonly kind: 'go' | 'ts';
  readonly disk: SmallDisk;
  /** The newest version of each item that the member accepted. */
  readonly accepted = new Map<string, number>();
  running: RunningMember;
  #writes = 0;
  #recent: { readonly atMs: number; readonly id: string; readonly before: number }[] = [];

  constructor(place: MemberPlace, kind: 'go' | 'ts', disk: SmallDisk, running: RunningMember) {
    this.place = place;
    this.kind = kind;
    this.disk = disk;
    this.running = running;
  }

  /** Writes the next item. Returns whether the member accepted it. */
  async write(): Promise<boolean> {
    const version = ++this.#writes;
    const id = `${this.place.name}-${version % ITEMS_PER_MEMBER}`;
    const { running } = this;
    try {
      await running.write({ id, version });
    } catch (_killedOrFrozen) {
      return false;
    }
    if (running.process.end !== undefined) return false;
    const atMs = performance.now();
    this.#recent = this.#recent.filter((write) => atMs - write.atMs < LOST_WITH_A_KILL_MS);
    this.#recent.push({ atMs, id, before: this.accepted.get(id) ?? 0 });
    this.accepted.set(id, version);
    return true;
  }

  /** Kills the process, as `kill -9` does, and gives up the writes that may be lost with it. */
  async kill(members: readonly ChaosMember[]): Promise<void> {
    const killedAtMs = performance.now();
    await this.running.process.kill();
    for (const { atMs, id, before } of this.#recent.reverse()) {
      if (killedAtMs - atMs < LOST_WITH_A_KILL_MS) this.accepted.set(id, before);
    }
    this.#recent = [];
    if (this.kind === 'go') await this.#keepOnlyHeldBy(members.filter((other) => other !== this));
  }

  /**
   * No time bounds what a Go member takes with it: on a slow network dskit drops packets that wait for one of its three
   * writers, and some writes take seconds to reach anybody. What has reached a survivor must stay.
   */
  async #keepOnlyHeldBy(survivors: readonly ChaosMember[]): Promise<void> {
    const views = await Promise.all(survivors.map(({ running }) => running.view()));
    for (const [id, version] of this.accepted) {
      const held = Math.max(...views.map(({ items }) => items[id] ?? 0));
      this.accepted.set(id, Math.min(version, held));
    }
  }

  async start(): Promise<void> {
    this.running = await startMember(this.kind, this.place);
  }
}

/** Members of dskit and of ours as processes on a network with faults. */
export class ChaosCluster implements AsyncDisposable {
  readonly sites: FaultSites;
  readonly members: readonly ChaosMember[];
  readonly random: Random;
  readonly #cleanup: AsyncDisposableStack;

  private constructor(
    sites: FaultSites,
    members: readonly ChaosMember[],
    random: Random,
    cleanup: AsyncDisposableStack,
  ) {
    this.sites = sites;
    this.members = members;
    this.random = random;
    this.#cleanup = cleanup;
  }

  /** `perKind` members of each kind. */
  static async start(perKind: number, random: Random): Promise<ChaosCluster> {
    const cleanup = new AsyncDisposableStack();
    const members: ChaosMember[] = [];
    try {
      const sites = cleanup.use(await FaultSites.create(2 * perKind, random.int(2 ** 31)));
      for (const [index, site] of sites.sites.entries()) {
        const kind = index < perKind ? 'go' : 'ts';
        const name = `${kind}-${index % perKind}`;
        const disk = cleanup.use(await SmallDisk.mount(name));
        const seeds = sites.sites.filter((other) => other !== site).slice(0, 3);
        const place = {
          name,
          site,
          join: index === 0 ? [] : seeds.map(({ address }) => `${address}:${GOSSIP_PORT}`),
          tokensFile: disk.path('tokens'),
        };
        const member = new ChaosMember(place, kind, disk, await startMember(kind, place));
        cleanup.defer(async () => {
          await member.running.process.kill();
          // To explain a run that failed.
          const lines = member.running.process.lines();
          await writeFile(join(BUILD_DIR, 'chaos', `${name}.log`), lines.join('\n'));
        });
        members.push(member);
      }
      return new ChaosCluster(sites, members, random, cleanup);
    } catch (error) {
      await cleanup[Symbol.asyncDispose]();
      throw error;
    }
  }

  /** One of `members` at random. */
  pick(members: readonly ChaosMember[] = this.members): ChaosMember {
    const member = members[this.random.int(members.length)];
    if (member === undefined) throw new HarnessError('there is no member to pick');
    return member;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#cleanup[Symbol.asyncDispose]();
  }
}

async function startMember(kind: 'go' | 'ts', place: MemberPlace): Promise<RunningMember> {
  return kind === 'go' ? await startGoMember(place) : await startTsMember(place);
}
