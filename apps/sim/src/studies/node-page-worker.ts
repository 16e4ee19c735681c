import { parentPort } from 'node:worker_threads';
import { type PageJob, pageOf } from './scenario-pages.ts';

// A rejection ends the thread, which the pool reports with the name of the scenario.
parentPort?.on('message', (job: PageJob) => {
  void pageOf(job).then((page) => parentPort?.postMessage(page));
});
