import { MlError } from '@ml/runtime';
import type { Cluster } from '../api.ts';
import { type FeatureContext, findContext } from '../peers/context.ts';

/**
 * As long as a save waits for a silent member. It does not grow under load, because one blocked member must not delay
 * every login.
 */
const TIMEOUT_MS = 250;

/** Resolves when the regenerations that have won over this one have arrived. Never rejects. */
export type AwaitRivals = (id: string, generation: string) => Promise<unknown>;

/**
 * Returns a function that waits for *rivals*: concurrent regenerations of the same session at other members. A peer can
 * acknowledge our regeneration while its own is still queued, and then both would succeed. So a member asks its peers
 * after the commit. By then they know that the old generation has ended, and start no new rival.
 *
 * @param commitWinner commits the regeneration that has won over this one at this member, if any
 */
export function rivalsOf(
  cluster: Cluster,
  name: string,
  commitWinner: (id: string, generation: string) => unknown,
): AwaitRivals | undefined {
  const context = findContext<FeatureContext>(cluster);
  if (context === undefined) return undefined;
  const { members, messages } = context;
  const topic = `@ml/sessions/rivals/${name}`;
  try {
    messages.handle(topic, async (data) => {
      if (Array.isArray(data)) await commitWinner(String(data[0]), String(data[1]));
    });
  } catch (error) {
    // Another store of this name answers for both.
    if (!MlError.is(error, 'ML_CLUSTER_HANDLER_EXISTS')) throw error;
  }
  return (id, generation) =>
    Promise.allSettled(
      members.members
        .filter((member) => member.id !== members.id)
        .map((peer) => messages.request(peer, topic, [id, generation], { timeoutMs: TIMEOUT_MS })),
    );
}
