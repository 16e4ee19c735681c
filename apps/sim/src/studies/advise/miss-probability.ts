import type { Conditions } from './conditions.ts';
import { type Settings, valuesOf } from './knobs.ts';

/**
 * The probability that gossip does not bring a heartbeat to a member. Each of the others sends it to a fixed number of
 * random members, who differ within a round. `ml-server` also sends it along a fixed order, which leaves nobody out.
 */
export function missProbability({ nodes, grafana }: Conditions, settings: Settings): number {
  if (!grafana) return 0;
  const { fanout, retransmitFactor } = valuesOf(settings);
  const others = nodes - 1;
  const limit = retransmitFactor * Math.ceil(Math.log10(nodes + 1));
  const perRound = Math.min(fanout, others);
  const bySender =
    (1 - perRound / others) ** Math.floor(limit / perRound) * (1 - (limit % perRound) / others);
  return bySender ** others;
}
