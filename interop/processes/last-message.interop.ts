import { join } from 'node:path';
import { expect, test } from 'vitest';

import { runCommand } from '../harness/run-command.ts';
import { WAYS } from './last-message/ways.mjs';

const CASES = Object.entries(WAYS).flatMap(([way, { stops }]) => stops.map((stop) => [way, stop]));

test.each(CASES)('with a secret and a delayed link, %s just before %s arrives', async (...args) => {
  const output = await runCommand(
    ['unshare', '--net', process.execPath, 'main.mjs', ...args],
    join(import.meta.dirname, 'last-message'),
  );
  const { sent, arrived } = JSON.parse(output);
  expect(arrived).toEqual(sent);
});
