import { connect } from 'node:net';
import { createInterface } from 'node:readline';
import type { RunCoordinator } from 'node-cron';

const PORT = 6379;
const TIMEOUT_MS = 4000;

/** The usual way to run jobs once: the process that first sets a key in Redis runs the job. */
export function redisLock(host: string): RunCoordinator {
  const socket = connect({ host, port: PORT });
  const waiting: ((answer: string) => void)[] = [];
  createInterface({ input: socket }).on('line', (line) => waiting.shift()?.(line));
  return {
    shouldRun: async (key, ttlMs) => {
      const answer = await new Promise<string>((resolve, reject) => {
        waiting.push(resolve);
        setTimeout(() => reject(new Error('no answer from Redis')), TIMEOUT_MS);
        socket.write(`SET ${key} 1 NX PX ${ttlMs}\r\n`);
      });
      return answer === '+OK';
    },
  };
}
