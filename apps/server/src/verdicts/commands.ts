import { portOf } from '@ml/kv/internal';
import { withoutSuffix } from '../member/member-name.ts';
import { isProducts } from '../member/shared-settings.ts';
import type { ClusterWatch } from '../watch/cluster-watch.ts';
import { httpPorts } from '../watch/http-ports.ts';
import { readyUrl } from '../watch/ready-probe.ts';
import { urlWord } from './ring-words.ts';

/** Names come from gossip, and an operator pastes them into a shell. */
const PLAIN = /^\w[\w.:/@-]*$/;

/** What to find out about a pod, and how Kubernetes tells. */
const KUBECTL = {
  stop: 'describe pod',
  settings: 'describe pod',
  log: 'logs --tail=50',
  crash: 'logs --previous',
  machine: 'get pod --output=wide',
  port: undefined,
} as const;

/** Undefined if a shell or the program could take one of the words for more than a name. */
export function commandOf(start: string, words: readonly string[]): string | undefined {
  return words.every((word) => PLAIN.test(word)) ? [start, ...words].join(' ') : undefined;
}

/** A command that examines the first of a product's pods. Outside Kubernetes, it is unknown what runs them. */
export function podCommand(
  watch: ClusterWatch,
  question: keyof typeof KUBECTL,
  [pod]: readonly string[],
): string | undefined {
  const { knowledge } = watch;
  const { product, isOnKubernetes, httpPort } = knowledge;
  if (product === undefined || pod === undefined) return undefined;
  const members = watch.members.filter(({ name }) => name === pod || withoutSuffix(name) === pod);
  const host =
    (members.find(({ state }) => state === 'alive') ?? members.at(-1))?.address.host ??
    watch.services.flatMap(({ pods }) => pods).find(({ id }) => id === pod)?.ip;
  if (isOnKubernetes && KUBECTL[question] && pod !== host) {
    const namespace = /\.([a-z\d-]+)\.svc\b/.exec(
      portOf(watch.kv).joining.seeds.entries.join(),
    )?.[1];
    return commandOf(
      `kubectl ${namespace ? `--namespace=${namespace} ` : ''}${KUBECTL[question]}`,
      [pod],
    );
  }
  if (host === undefined || question === 'settings') return undefined;
  if (question === 'machine') return commandOf('ping -c 3', [host]);
  const httpPortOf = httpPorts(knowledge, watch.rings);
  const urlOf = (id: string): string =>
    readyUrl(product.http, host, httpPort ?? httpPortOf(id, host));
  // On a shared host, a port that is only a guess may be that of a neighbour, which would answer "ready".
  const isNeighbours = watch.members.some(
    (other) =>
      other.state === 'alive' &&
      other.address.host === host &&
      isProducts(other) &&
      members.every(({ name }) => name !== other.name) &&
      urlOf(withoutSuffix(other.name)) === urlOf(pod),
  );
  return isNeighbours ? undefined : `curl --max-time 10 ${urlWord(urlOf(pod))}`;
}
