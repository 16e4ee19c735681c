import type { JSX } from 'preact';
import { keyShare } from '../../src/contract/format.ts';
import type { ClusterView } from '../../src/contract/schema/cluster.ts';
import type { Coverage } from '../../src/verdicts/plan/ring-plan.ts';
import { replicaWords } from '../../src/verdicts/ring-words.ts';

/** Shares below this are traces of rounding. */
const NOTHING = 1e-9;

/** How many of the keys have all their replicas, enough, or too few. */
export function CoverageBar({
  keys: [lost, enough, all],
  rf,
  needed,
  cluster = {},
}: {
  readonly keys: Coverage;
  readonly rf: number;
  readonly needed: number;
  /** Narrows down the number of healthy replicas. */
  readonly cluster?: Partial<Pick<ClusterView, 'healthy' | 'spare'>>;
}): JSX.Element {
  const parts = [
    {
      share: all,
      level: 'all',
      text: `have ${rf} of ${rf} replicas healthy`,
    },
    {
      share: enough,
      level: 'enough',
      text: `have ${replicaWords({ rf, needed }, cluster)} replicas healthy, and need ${needed}`,
    },
    {
      share: lost,
      level: 'lost',
      text:
        needed === 1 ? 'have no healthy replica' : `have fewer than the ${needed} that they need`,
    },
  ].filter(({ share }) => share > NOTHING);
  return (
    <>
      <div class="coverage" aria-hidden="true">
        {parts.map(({ share, level }) => (
          <i key={level} data-level={level} style={{ flexGrow: share }} />
        ))}
      </div>
      <ul class="legend" aria-label="Keys by their healthy replicas">
        {parts.map(({ share, level, text }, i) => (
          <li key={level}>
            <i class="swatch" data-level={level} />
            <b>{keyShare(share)}</b> {i === 0 && 'of keys '}
            {text}
          </li>
        ))}
      </ul>
    </>
  );
}
