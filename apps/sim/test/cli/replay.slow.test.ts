import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { mlSim } from '../ml-sim.ts';

const plan = fileURLToPath(new URL('../stored/plan-v1.json', import.meta.url));

test('replay warns that it ignores --out, and runs the plan as without it', async () => {
  const plain = await mlSim(['replay', plan]);
  expect(plain).toMatchObject({ code: 0, err: '' });
  expect(await mlSim(['replay', plan, '--out', 'small.json'])).toEqual({
    ...plain,
    err: expect.stringContaining('--out is ignored'),
  });
});
