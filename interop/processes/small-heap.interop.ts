import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { ManagedProcess } from '../harness/managed-process.ts';
import { INTEROP_DIR } from '../harness/paths.ts';
import { freePort } from '../harness/ports.ts';

test('with a heap of 128 MB and ten times the data that fits, all replicas keep what was accepted', async () => {
  const ports = [await freePort(), await freePort(), await freePort()];
  const program = join(INTEROP_DIR, 'processes/small-heap/flood.mjs');
  const replicas = await Promise.all(
    ports.map(async (port) => {
      const args = ['--max-old-space-size=128', program, `${port}`, ...ports.map(String)];
      const replica = await ManagedProcess.start({
        name: `${port}`,
        command: process.execPath,
        args,
      });
      onTestFinished(() => replica[Symbol.asyncDispose]());
      return replica;
    }),
  );
  const reports = await Promise.all(replicas.map((replica) => replica.firstJson(490_000)));
  const accepted = reports.reduce((sum, report) => sum + report.accepted, 0);
  const offered = reports.reduce((sum, report) => sum + report.offered, 0);
  expect(accepted * 2000).toBeGreaterThan(25e6);
  expect(offered).toBeGreaterThan(10 * accepted);
  expect(reports.map(({ held }) => held)).toEqual([accepted, accepted, accepted]);
}, 500_000);
