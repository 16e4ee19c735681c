import { ConfigError } from '@ml/config';
import type { ProductName } from './facts.ts';

type Environment = Readonly<Record<string, string | undefined>>;

/** Replaces variables as the product does under `-config.expand-env`. @throws {ConfigError} */
export function expandAs(product: ProductName, text: string, env: Environment): string {
  return product === 'mimir' ? expandAsMimir(text, env) : new Envsubst(text, env).scan('', 0);
}

/** Go's `os.Expand`, where all after the first colon is the default. */
function expandAsMimir(text: string, env: Environment): string {
  return text.replace(
    /\$(?:\{([^}]*)\}|([*#$@!?\d-]|\w+)|\{)/g,
    (_all, braced: string | undefined, bare: string | undefined) => {
      const [name = '', ...fallback] = (braced ?? bare ?? '').split(':');
      return (variable(env, name) || fallback.join(':')).replace(/[\r\n]/g, '');
    },
  );
}

function variable(env: Environment, name: string): string {
  return (Object.hasOwn(env, name) && env[name]) || '';
}

const MAX_DEPTH = 16;
const HEAD = /(#?)(\w+)(:[-=?+]|=|:|\^\^?|,,?|##?|%%?|\/[/#%]?|(?=\}))/y;

/** The library drone/envsubst, which Pyroscope, Loki and Tempo use. */
class Envsubst {
  readonly #text: string;
  readonly #env: Environment;
  #at = 0;

  constructor(text: string, env: Environment) {
    this.#text = text;
    this.#env = env;
  }

  /** Reads up to one of the characters of `stops`, or to the end. */
  scan(stops: string, depth: number): string {
    let out = '';
    while (this.#at < this.#text.length) {
      const char = this.#text.charAt(this.#at);
      if (stops.includes(char)) break;
      this.#at++;
      if (char === '$' && this.#skip('{')) out += this.#variable(depth + 1);
      else {
        if (char === '$') this.#skip('$');
        out += char;
      }
    }
    return out;
  }

  #variable(depth: number): string {
    const start = this.#at;
    HEAD.lastIndex = start;
    const [head, length, name = '', operator = ''] = HEAD.exec(this.#text) ?? [];
    if (head === undefined || depth > MAX_DEPTH) throw this.#validationError(start);
    this.#at += head.length;
    const separator = operator === ':' ? ':' : operator.startsWith('/') ? '/' : '}';
    const first = this.scan(`${separator}}`, depth);
    const second = separator !== '}' && this.#skip(separator) ? this.scan('}', depth) : undefined;
    if (!this.#skip('}')) throw this.#validationError(start);
    const value = variable(this.#env, name);
    return length === '#' ? `${Buffer.byteLength(value)}` : apply(value, operator, first, second);
  }

  #skip(char: string): boolean {
    const isNext = this.#text[this.#at] === char;
    if (isNext) this.#at++;
    return isNext;
  }

  #validationError(at: number): ConfigError {
    const line = this.#text.slice(0, at).split('\n').length;
    const message = `line ${line}: the product cannot expand this variable either; write \${NAME} or \${NAME:-default}, and $$ for a dollar sign`;
    return new ConfigError([{ source: 'yaml', line, message }]);
  }
}

function apply(value: string, operator: string, first: string, second: string | undefined): string {
  const replacement = second ?? '';
  switch (operator) {
    case '':
      return value;
    case ':':
      return substring(value, first, second);
    case '^^':
      return value.toUpperCase();
    case ',,':
      return value.toLowerCase();
    case '^':
      return value.charAt(0).toUpperCase() + value.slice(1);
    case ',':
      return value.charAt(0).toLowerCase() + value.slice(1);
    case '#':
    case '##':
    case '%':
    case '%%':
      return trimmed(value, operator, first);
    case '/':
      return value.replace(first, () => replacement);
    case '//':
      return value.replaceAll(first, () => replacement);
    case '/#':
      return value.startsWith(first) ? replacement + value.slice(first.length) : value;
    case '/%':
      return value.endsWith(first)
        ? value.slice(0, value.length - first.length) + replacement
        : value;
    default:
      return value || first;
  }
}

/** A position that is no number leaves the value whole: `${VAR:text}` is not a default. */
function substring(value: string, position: string, length: string | undefined): string {
  if (![position, length ?? '0'].every((text) => /^[+-]?\d+$/.test(text))) return value;
  return value.slice(Number(position)).slice(0, length === undefined ? undefined : Number(length));
}

/** Without the shortest, or with a doubled operator the longest, prefix (`#`) or suffix (`%`) that matches. */
function trimmed(value: string, operator: string, glob: string): string {
  const source = glob
    .replace(/[\\^$.+(){}|[\]]/g, '\\$&')
    .replace(/\*+/g, '.*')
    .replaceAll('?', '.');
  const pattern = new RegExp(`^${source}$`, 's');
  const lengths = Array.from({ length: value.length }, (_, i) => i + 1);
  for (const length of operator.length === 2 ? lengths.reverse() : lengths) {
    if (operator.startsWith('#')) {
      if (pattern.test(value.slice(0, length))) return value.slice(length);
    } else if (pattern.test(value.slice(-length))) return value.slice(0, -length);
  }
  return value;
}
