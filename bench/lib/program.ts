import { type ChildProcess, spawn } from 'node:child_process';
import { on } from 'node:events';
import { createInterface } from 'node:readline';

/** A prefix for a command: it gets a network namespace, whose loopback carries nothing else. The pid is still the command's. */
export const IN_NAMESPACE = [
  'unshare',
  '--net',
  'sh',
  '-c',
  'ip link set lo up && exec "$@"',
  'sh',
] as const;

const running = new Set<ChildProcess>();
process.once('exit', () => {
  for (const child of running) child.kill('SIGKILL');
});

/** A child process in any language that reads and prints lines of JSON. Its standard error goes to ours, and it ends with us. */
export class Program<Request = never, Answer = unknown> implements Disposable {
  readonly pid: number;
  readonly #child: ChildProcess;
  readonly #lines: AsyncIterator<string[]>;
  #latest: string | undefined;

  constructor([command = '', ...args]: readonly string[], env: NodeJS.ProcessEnv = {}) {
    const child = spawn(command, args, {
      stdio: ['pipe', 'pipe', 'inherit'],
      env: { ...process.env, ...env },
    });
    const lines = createInterface(child.stdout).on('line', (line) => {
      this.#latest = line;
    });
    this.pid = child.pid ?? 0;
    this.#child = child;
    // Readline's own iterator would pause the program after 1,024 unread lines.
    this.#lines = on(lines, 'line', { close: ['close'] });
    running.add(child);
  }

  tell(request: Request): void {
    this.#child.stdin?.write(`${JSON.stringify(request)}\n`);
  }

  /** @throws {TypeError} if the answer has an `error` */
  async ask(request: Request): Promise<Answer> {
    this.tell(request);
    const answer = JSON.parse(await this.nextLine());
    if (answer.error) throw new TypeError(`${this.#child.spawnargs.join(' ')}: ${answer.error}`);
    return answer;
  }

  async nextLine(): Promise<string> {
    const line = await this.#lines.next();
    if (line.done) throw new TypeError(`${this.#child.spawnargs.join(' ')} has ended`);
    return line.value[0] ?? '';
  }

  /** For a program that prints without being asked. Waits only for its first line. */
  async latest<T = Answer>(): Promise<T> {
    return JSON.parse(this.#latest ?? (await this.nextLine()));
  }

  [Symbol.dispose](): void {
    running.delete(this.#child);
    this.#child.kill('SIGKILL');
  }
}
