import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { workerFile } from './compile.ts';
import type { MemberAnswer, MemberRequest } from './workers/member.ts';

/** A process with a member of a cluster in it. It ends with its parent. */
export class MemberProcess {
  readonly id: string;
  readonly host: string;
  readonly address: string;
  readonly #child: ChildProcess;

  private constructor(child: ChildProcess, host: string, { id, address }: MemberAnswer) {
    this.#child = child;
    this.host = host;
    this.id = id;
    this.address = address;
  }

  /** Resolves when it has joined `others`. */
  static async start(host: string, others: readonly MemberProcess[]): Promise<MemberProcess> {
    const child = fork(
      workerFile('lib/workers/member'),
      [host, ...others.map(({ address }) => address)],
      {
        execArgv: [],
      },
    );
    const [answer] = await once(child, 'message');
    return new MemberProcess(child, host, answer);
  }

  get pid(): number {
    return this.#child.pid ?? 0;
  }

  async ask(request: MemberRequest): Promise<MemberAnswer> {
    this.#child.send(request);
    const [answer] = await once(this.#child, 'message');
    return answer;
  }

  kill(signal: NodeJS.Signals): void {
    this.#child.kill(signal);
  }
}

/** Resolves when all of them are one cluster. */
export async function untilTogether(members: readonly MemberProcess[]): Promise<void> {
  await Promise.all(members.map((member) => member.ask({ members: members.length })));
}
