import type { Outages } from '../checks/outages.ts';
import { counted, percent, seconds } from '../format.ts';
import { sum } from '../mean.ts';
import type { RunResult } from '../scenario/result.ts';

/** What failed for users during a run, whatever it asserts, as a clause for a headline. Undefined if nothing did. */
export function outageText({ outages = {}, program }: RunResult): string | undefined {
  const failed = program?.traffic?.failed ?? 0;
  const parts = [
    ...ringOutages(outages),
    ...(failed > 0 ? [`${counted(failed, 'request')} failed`] : []),
  ];
  return parts.length === 0 ? undefined : parts.join(', and ');
}

function ringOutages(outages: Outages): readonly string[] {
  return Object.entries(outages).flatMap(([path, { periods }]) => {
    if (periods.length === 0) return [];
    const share = Math.max(...periods.map(({ worstShare = 1 }) => worstShare));
    const lengthMs = sum(periods.map((period) => period.lengthMs));
    return `up to ${percent(share)} of ${path} failed for ${seconds(lengthMs)}`;
  });
}
