import { serveJobs } from '../../node-worker-pool.ts';
import { type ModelRun, runModel } from './model/model.ts';

serveJobs(async (run: ModelRun) => runModel(run));
