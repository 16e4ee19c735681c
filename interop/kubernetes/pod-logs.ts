import { closeSync, openSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const PODS_DIR = '/var/log/pods';

/** The logs of all pods of a namespace. The kubelet removes those of a deleted pod, so the files are held open. */
export class PodLogs implements Disposable {
  readonly #namespace: string;
  readonly #files = new Map<string, { readonly fd: number; text: string }>();
  readonly #timer: NodeJS.Timeout;

  constructor(namespace: string) {
    this.#namespace = namespace;
    this.#timer = setInterval(() => this.#openNew(), 250);
  }

  /** Each as `time pod text`, in order. */
  lines(): readonly string[] {
    this.#openNew();
    const lines = [...this.#files].flatMap(([path, file]) => {
      file.text += readFileSync(file.fd, 'utf8');
      const pod = path.split('_')[1];
      return file.text.split('\n').map((line) => line.replace(/ std(out|err) [FP] /, ` ${pod} `));
    });
    return lines.filter(Boolean).sort();
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
    for (const { fd } of this.#files.values()) closeSync(fd);
  }

  #openNew(): void {
    try {
      for (const path of readdirSync(PODS_DIR, { recursive: true, encoding: 'utf8' })) {
        const isOurs = path.startsWith(`${this.#namespace}_`) && path.endsWith('.log');
        if (!isOurs || this.#files.has(path)) continue;
        this.#files.set(path, { fd: openSync(join(PODS_DIR, path), 'r'), text: '' });
      }
    } catch (error) {
      // A pod was removed meanwhile.
      if (Object(error).code !== 'ENOENT') throw error;
    }
  }
}
