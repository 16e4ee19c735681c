import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { mlSim } from '../ml-sim.ts';

const plan = fileURLToPath(new URL('../stored/plan-v1.json', import.meta.url));

test('replay refuses --out, because it writes no file', async () => {
  expect(await mlSim(['replay', plan])).toMatchObject({ code: 0, err: '' });
  expect(await mlSim(['replay', plan, '--out', 'small.json'])).toMatchObject({
    code: 2,
    err: expect.stringContaining('--out'),
  });
});
