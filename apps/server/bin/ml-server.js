#!/usr/bin/env node
import { constants } from 'node:os';

// The kernel drops a signal for process 1 unless it has a handler, and the commands install theirs only after loading.
for (const signal of process.pid === 1 ? ['SIGTERM', 'SIGINT'] : []) {
  process.on(signal, () => {
    if (process.listenerCount(signal) === 1) process.exit(128 + constants.signals[signal]);
  });
}

await import('../dist/main.js');
