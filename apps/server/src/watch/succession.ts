/** A Deployment starts a new pod up to this long before the old one stops. */
export const SURGE_MS = 120_000;
/** A process that has left gracefully and has no successor after this time was scaled down. */
export const RESTART_MS = 180_000;

/** The name of a Deployment's pod: the Deployment, the hash of the pod template, and five random characters. */
const DEPLOYMENT_POD = /^(.+)-([a-z0-9]{6,10})-[a-z0-9]{5}$/;

/**
 * Whether a process can be the replacement of one that has crashed. A process that ran beside the crashed one is only
 * its peer, unless their names show a rollout, which starts the new pod first.
 */
export function canReplace(
  next: { readonly name: string; readonly startedUnixMs: number },
  crashed: { readonly name: string; readonly lastSeenUnixMs: number },
): boolean {
  const [, deployment, template] = DEPLOYMENT_POD.exec(crashed.name) ?? [];
  const [, nextDeployment, nextTemplate] = DEPLOYMENT_POD.exec(next.name) ?? [];
  const isRollout = deployment === nextDeployment && template !== nextTemplate;
  return next.startedUnixMs > crashed.lastSeenUnixMs - (isRollout ? SURGE_MS : 0);
}
