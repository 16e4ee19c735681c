import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { eventually } from '../harness/eventually.ts';
import { REPOSITORY_DIR } from '../harness/paths.ts';
import { runCommand } from '../harness/run-command.ts';
import { Namespace, WAIT_LIMIT_MS } from './namespace.ts';
import type { Shop } from './shop.ts';

/** Something that happens to the example service. It starts with three ready pods, and ends with all pods ready. */
export interface Scenario {
  readonly title: string;
  run(shop: Shop): Promise<void>;
}

/** The `preStop` delay of 5 s and a shutdown, with room for a slow machine. Only SIGKILL takes 35 s. */
const STOP_LIMIT_MS = 30_000;

/** Long enough for the readiness probe to notice if the last pod turned unready. */
const ALONE_MS = 10_000;

/** By the name that the command line takes. */
export const SCENARIOS: Readonly<Record<string, Scenario>> = {
  rollout: {
    title: '`rollout restart`',
    async run({ namespace }) {
      await namespace.kubectl('rollout restart deployment/shop');
      await namespace.rolledOut('deployment/shop');
      await namespace.settled(3);
    },
  },

  undo: {
    title: 'a bad image and `rollout undo`',
    async run({ namespace }) {
      // Its command is Node without a program, which ends at once.
      await namespace.kubectl('set image deployment/shop shop=product:1');
      await namespace.until('a crash loop', (pods) => pods.some(({ restarts }) => restarts > 0));
      await namespace.kubectl('rollout undo deployment/shop');
      await namespace.rolledOut('deployment/shop');
      await namespace.settled(3);
    },
  },

  scale: {
    title: 'scaling 3 → 1 → 5',
    async run(shop) {
      await shop.scale(1);
      await shop.scale(5);
    },
  },

  single: {
    title: '`rollout restart` of one replica',
    async run(shop) {
      await shop.scale(1);
      await shop.namespace.kubectl('rollout restart deployment/shop');
      await shop.namespace.rolledOut('deployment/shop');
      await shop.namespace.settled(1);
      await sleep(ALONE_MS);
    },
  },

  eviction: {
    title: 'an eviction',
    async run({ namespace }) {
      const [first, second] = await namespace.settled(3);
      const evict = (name = ''): Promise<string> => {
        const body = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name } };
        const path = `/api/v1/namespaces/${namespace.name}/pods/${name}/eviction`;
        const script = 'echo "$1" | kubectl create --raw "$2" --filename -';
        return runCommand(['sh', '-c', script, 'sh', JSON.stringify(body), path], REPOSITORY_DIR);
      };
      // The budget learns a moment later that all pods are ready.
      await eventually(() => evict(first?.name), { what: 'an eviction', withinMs: WAIT_LIMIT_MS });
      await assert.rejects(evict(second?.name), /disruption budget/);
      await namespace.settled(3);
    },
  },

  'dns-outage': {
    title: 'a minute without CoreDNS, in which a pod starts',
    async run({ namespace }) {
      const system = new Namespace('kube-system');
      await system.kubectl('scale deployment/coredns --replicas 0');
      await system.settled(0);
      await namespace.kubectl('scale deployment/shop --replicas 4');
      await sleep(60_000);
      await system.kubectl('scale deployment/coredns --replicas 1');
      await namespace.settled(4);
    },
  },

  'early-delete': {
    title: 'a pod deleted while it starts',
    async run({ namespace }) {
      const old = (await namespace.settled(3)).map(({ name }) => name);
      await namespace.kubectl('scale deployment/shop --replicas 4');
      const { name } = await namespace.until('a starting pod', (pods) =>
        pods.find((pod) => pod.isRunning && !old.includes(pod.name)),
      );
      await namespace.kubectl(`delete pod ${name} --timeout ${STOP_LIMIT_MS}ms`);
      await namespace.settled(4);
    },
  },
};
