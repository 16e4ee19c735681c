import { expect } from 'vitest';
import { readScenario, runScenario } from '../../src/index.ts';

/** Runs a scenario, and expects each assertion to hold, or to fail with a reason that matches. */
export async function expectVerdicts(yaml, expected, source = 's', uninjected = undefined) {
  const assert = JSON.stringify(Object.keys(expected));
  const result = await runScenario(
    readScenario(source, `description: x\nassert: ${assert}\n${yaml}`),
  );
  expect(result.verdicts.map(({ text, held, found }) => [text, held || found])).toEqual(
    Object.entries({
      ...expected,
      ...(uninjected && { 'the scenario ran as written': uninjected }),
    }).map(([text, one]) => [text, one === true || expect.stringMatching(one)]),
  );
  return result;
}

/** Each outage as its first second, its end and its worst share. */
export function outagesOf({ outages }) {
  return Object.fromEntries(
    Object.entries(outages).map(([path, { periods }]) => [
      path,
      periods.map(({ fromMs, toMs, worstShare }) => [fromMs / 1000, toMs / 1000, worstShare]),
    ]),
  );
}
