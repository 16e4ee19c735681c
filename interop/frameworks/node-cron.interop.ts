// The runs that node-cron drops without telling its coordinator, in each version that drops them differently.
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
import { joinCluster } from '@ml/cluster';
import newest from 'node-cron';
import oldest from 'node-cron-4.4';
import middle from 'node-cron-4.6';
import { describe, test } from 'vitest';

const required = createRequire(import.meta.url)('node-cron');
const BACKGROUND = fileURLToPath(new URL('node-cron/background-task.mjs', import.meta.url));
const SOON = { timeout: 20_000 };
/** The longest timer, so that no delay ends during a test. */
const FOREVER_MS = 2 ** 31 - 1;

/** Two members, of which the first has the task. Resolves when its first run is granted. */
async function started({ expect, onTestFinished }, cron, body, options = {}) {
  const common = { host: '127.0.0.1', port: 0, log: false, detector: 'grafana' } as const;
  const a = await joinCluster(common);
  const b = await joinCluster({ ...common, join: a.address });
  onTestFinished(() => Promise.all([a.close(), b.close()]));
  const reruns: string[] = [];
  const [here, there] = Object.entries({ a, b }).map(([name, cluster]) =>
    cluster.once({
      noOverlap: options.noOverlap ?? true,
      rerun: (job) => reruns.push(`${job} in ${name}`),
    }),
  );
  await expect.poll(() => here.run('probe', new Date(), () => {}), SOON).toBe(true);

  const name = `backup ${a.address}`;
  const settings = { name, distributed: true, noOverlap: true, runCoordinator: here, ...options };
  const task = cron.createTask('* * * * * *', body, { logger: SILENT, ...settings });
  const granted = new Promise((resolve) => task.once('execution:started', resolve));
  await task.start();
  const child = task.forkProcess;
  onTestFinished(() => {
    child?.kill();
    return child ? undefined : task.destroy();
  });
  await granted;
  // node-cron sets the timer of the delay after the event.
  await new Promise(setImmediate);
  return {
    task,
    child,
    here,
    reruns,
    rerunThere: [`${name} in b`],
    outcome: async () => (await here.history(name)).at(-1)?.outcome,
    runsThere: () => there.run(name, new Date(), () => {}),
  };
}

const SILENT = { info() {}, warn() {}, error() {}, debug() {} };

describe.concurrent('an inline task', () => {
  test.for([
    ['stop', 'import', newest],
    ['destroy', 'require', required],
    ['stop', '4.6', middle],
  ])('after %s() in its delay, another process runs it (%s)', async ([method, , cron], context) => {
    const { expect } = context;
    const run = await started(context, cron, () => {}, { maxRandomDelay: FOREVER_MS });
    run.task[method]();
    await expect.poll(run.outcome, SOON).toBe('succeeded');
    expect(run.reruns).toEqual(run.rerunThere);
    expect(await run.runsThere()).toBe(true);
    await run.here.drain();
  });

  test('after stop() in the delays of two runs, another process runs both', async (context) => {
    const options = { maxRandomDelay: FOREVER_MS, noOverlap: false };
    const run = await started(context, newest, () => {}, options);
    await new Promise((resolve) => run.task.once('execution:started', resolve));
    await new Promise(setImmediate);
    run.task.stop();
    await context.expect
      .poll(() => run.reruns, SOON)
      .toEqual([...run.rerunThere, ...run.rerunThere]);
  });

  test.for([
    ['4.7, after its delay', newest, 0],
    ['4.4, which does not cancel its delay', oldest, 1000],
  ])('keeps its run when it is stopped: %s', async ([, cron, maxRandomDelay], context) => {
    const { expect } = context;
    let finish = () => {};
    const finished = new Promise<void>((resolve) => {
      finish = resolve;
    });
    const run = await started(context, cron, () => finished, { maxRandomDelay });
    run.task.stop();
    expect(await run.runsThere()).toBe(false);
    finish();
    await run.here.drain();
    await expect.poll(run.outcome, SOON).toBe('finished');
    expect(run.reruns).toEqual([]);
  });
});

test.concurrent.for([
  ['4.4', oldest],
  ['4.7', newest],
])(
  'without rerun, node-cron %s restarts the interrupted task with its due time',
  async ([, cron], { expect, onTestFinished }) => {
    const errors = [];
    const logger = { ...SILENT, error: (...line) => errors.push(line.join()) };
    const common = { host: '127.0.0.1', port: 0, log: false, detector: 'grafana' } as const;
    const a = await joinCluster(common);
    const b = await joinCluster({ ...common, join: a.address });
    onTestFinished(() => Promise.all([a.close(), b.close()]));
    const [here, there] = [a.once(), b.once()];
    await expect.poll(() => here.run('probe', new Date(), () => {}), SOON).toBe(true);
    const runs = [];
    const schedule = (name: string, when: string) => {
      const options = {
        name,
        distributed: true,
        runCoordinator: there,
        logger,
        missedExecutionTolerance: 20_000,
      };
      const task = cron.schedule(when, ({ date }) => runs.push([name, date]), options);
      onTestFinished(() => task.destroy());
      return task;
    };

    // The first member claims the run just before it is due, and never ends it.
    const due = new Date(Math.ceil(Date.now() / 1000) * 1000 + 3000);
    schedule('yearly', '0 3 29 2 *');
    const invoice = schedule('invoice', `${due.getSeconds()} ${due.getMinutes()} * * * *`);
    const skipped = new Promise((resolve) => invoice.once('execution:skipped', resolve));
    await expect.poll(() => due - Date.now(), SOON).toBeLessThan(1400);
    void here.run('invoice', due, () => new Promise(() => {}));
    await skipped;
    await expect.poll(() => Date.now() - due, SOON).toBeGreaterThan(1000);
    expect(runs).toEqual([]);
    await a.leave();
    await expect.poll(() => runs, SOON).toEqual([['invoice', due]]);

    expect(errors.join()).not.toContain('another job of that name');
    for (let count = 0; count < 2; count += 1) schedule('twin', '* * * * * *');
    await expect.poll(() => errors.join(), SOON).toContain('another job of that name');
  },
);

describe.concurrent.for([
  ['4.4', oldest],
  ['4.7', newest],
])('a background task of node-cron %s', ([, cron]) => {
  test('blocks nothing after stop() in its delay', async (context) => {
    const run = await started(context, cron, BACKGROUND, { maxRandomDelay: FOREVER_MS });
    await run.task.stop();
    await run.here.drain();
    await context.expect.poll(run.runsThere, SOON).toBe(true);
  });

  test('runs in another process when its child is killed', async (context) => {
    const run = await started(context, cron, BACKGROUND);
    run.child.kill('SIGKILL');
    await context.expect.poll(run.outcome, SOON).toBe('succeeded');
    context.expect(run.reruns).toEqual(run.rerunThere);
  });
});
