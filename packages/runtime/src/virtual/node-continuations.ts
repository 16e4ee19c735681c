/** Node drains the microtask queue between two immediates, so one turn of the event loop can serve this many waits. */
const BATCH = 32;

const waiting: (() => void)[] = [];
let scheduled = 0;

/** Resolves when all pending microtasks have run, and those that they queue. */
export function continuationsDone(): Promise<void> {
  return new Promise((resolve) => {
    if (waiting.push(resolve) <= scheduled) return;
    scheduled += BATCH;
    for (let count = 0; count < BATCH; count++) setImmediate(resumeOne);
  });
}

function resumeOne(): void {
  scheduled--;
  waiting.shift()?.();
}
