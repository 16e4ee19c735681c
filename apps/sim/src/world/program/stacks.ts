import { SourceMap } from 'node:module';

/** The file name of a bundle in stack traces. */
export const SCRIPT_NAME = 'simulated-program';

const FRAME = /^ +at (?:(.*) \()?(.*?)(?::(\d+):(\d+))?\)?( \{)?$/;
const OWN_FRAME = new RegExp(`${SCRIPT_NAME}:(\\d+)`);
/** The package of a path; the innermost, since pnpm nests them. */
const PACKAGE = /^.*node_modules\/((?:@[^/]+\/)?[^/]+)/;

/** Reads the stack traces of one bundle. */
export class Stacks {
  readonly #lines: readonly string[];
  readonly #json: string;
  #map: SourceMap | undefined;

  constructor(code: string, sourceMap: string) {
    this.#lines = code.split('\n');
    this.#json = sourceMap;
  }

  /** The npm package whose code is calling now; undefined for the program's own code and ours. */
  caller(): string | undefined {
    const line = this.#indexOf(OWN_FRAME.exec(new Error().stack ?? '')?.[1] ?? '1');
    // esbuild puts the path of each module in a comment above its code, which is quicker to read than the source map.
    let at = line;
    while (at > 0 && !this.#lines[at]?.startsWith('// ')) at--;
    const name = PACKAGE.exec(this.#lines[at] ?? '')?.[1];
    return name?.startsWith('@ml/') ? undefined : name;
  }

  /**
   * A line of output, pointing at the source file if it is a stack frame. Undefined for a frame of Node or the simulator,
   * which would differ from one machine to the next.
   */
  mapLine(text: string): string | undefined {
    const [, name, file, line, column, brace] = FRAME.exec(text) ?? [];
    if (file === undefined) return text;
    if (file !== SCRIPT_NAME) {
      const isFrame = line !== undefined || name !== undefined;
      return isFrame ? brace?.padStart(5) : text;
    }
    this.#map ??= new SourceMap(JSON.parse(this.#json));
    const entry = this.#map.findEntry(this.#indexOf(line), Number(column) - 1);
    if (!('originalSource' in entry) || /^(<stdin>|\w+:)/.test(entry.originalSource)) {
      return brace?.padStart(5);
    }
    const source = entry.originalSource.replace(/^.*node_modules\//, '');
    const place = `${source}:${entry.originalLine + 1}:${entry.originalColumn + 1}`;
    return `    at ${name === undefined ? place : `${name} (${place})`}${brace ?? ''}`;
  }

  /** {@link mapLine} for each line. */
  mapText(text: string): string {
    return text
      .split('\n')
      .flatMap((line) => this.mapLine(line) ?? [])
      .join('\n');
  }

  /** The script has every line twice: once in its shared part, and once in that of a process. */
  #indexOf(line: string | undefined): number {
    return (Number(line) - 1) % this.#lines.length;
  }
}
