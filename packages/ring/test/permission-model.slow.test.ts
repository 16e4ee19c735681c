import { spawnSync } from 'node:child_process';
import { execPath } from 'node:process';
import { expect, test } from 'vitest';

const PROGRAM = `
  import { valuesFile } from '@ml/kv/node';
  import { tokensFile } from '@ml/ring/node';
  for (const file of [valuesFile, tokensFile]) {
    try {
      file('state');
    } catch (error) {
      console.log(error.message);
    }
  }`;

test.each([
  [[], 0],
  [['--permission', '--allow-fs-read=*', '--allow-fs-write=*'], 2],
])('with the flags %j, %i of the two files that need fsync are refused', (flags, count) => {
  const args = [...flags, '--conditions=@ml/source', '--input-type=module', '--eval', PROGRAM];
  const { status, stdout } = spawnSync(execPath, args, {
    cwd: import.meta.dirname,
    encoding: 'utf8',
  });
  expect([status, stdout.split('without --permission').length - 1]).toEqual([0, count]);
});
