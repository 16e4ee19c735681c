/** One statement of a text, without the comments before it and the semicolon after it. */
export interface Statement {
  readonly text: string;
  /** Its offset in the whole text. */
  readonly at: number;
}

/** An identifier, quoted or not, as a group of a regular expression. */
export const IDENTIFIER = '("(?:[^"]|"")+"|[\\w$\\u0080-\\uffff]+)';

/** A comment, a string, a quoted identifier, the start of a dollar quote, a word, or any other character. */
const TOKEN =
  /--.*|\/\*|[eE]'(?:[^'\\]+|\\[\s\S]|'')*'?|'[^']*'?|"[^"]*"?|\$(?:[a-zA-Z_]\w*)?\$|[\w\u0080-\uffff][\w$\u0080-\uffff]*|\S/g;

/** Splits SQL at the semicolons that end a statement, as psql does. */
export function statementsOf(sql: string): readonly Statement[] {
  const statements: Statement[] = [];
  const tokens = new RegExp(TOKEN);
  let start: number | undefined;
  // Parentheses, and the body of a function that has BEGIN ATOMIC.
  let [parentheses, blocks] = [0, 0];
  let previous = '';
  for (let found = tokens.exec(sql); found !== null; found = tokens.exec(sql)) {
    const token = found[0].toLowerCase();
    if (token === '/*') tokens.lastIndex = commentEnd(sql, found.index);
    if (token === '/*' || token.startsWith('--')) continue;
    if (token === ';' && parentheses <= 0 && blocks === 0) {
      if (start !== undefined) statements.push({ text: sql.slice(start, found.index), at: start });
      start = undefined;
      continue;
    }
    start ??= found.index;
    if (token === '(') parentheses++;
    else if (token === ')') parentheses--;
    else if ((token === 'atomic' && previous === 'begin') || (token === 'case' && blocks > 0))
      blocks++;
    else if (token === 'end' && blocks > 0) blocks--;
    else if (token.length > 1 && token.startsWith('$')) {
      const end = sql.indexOf(found[0], tokens.lastIndex);
      tokens.lastIndex = end < 0 ? sql.length : end + token.length;
    }
    previous = token;
  }
  if (start !== undefined) statements.push({ text: sql.slice(start), at: start });
  return statements;
}

/** The name that an identifier stands for. */
export function nameOf(identifier: string): string {
  if (!identifier.startsWith('"')) return identifier.toLowerCase();
  return identifier.slice(1, -1).replaceAll('""', '"');
}

export function quoteName(name: string): string {
  return `"${name.replaceAll('"', '""')}"`;
}

/** A string constant, whatever `standard_conforming_strings` is. */
export function literal(text: string): string {
  return `E'${text.replace(/['\\]/g, '$&$&')}'`;
}

/** Block comments nest. */
function commentEnd(sql: string, from: number): number {
  const marks = /\/\*|\*\//g;
  marks.lastIndex = from;
  let depth = 0;
  for (let mark = marks.exec(sql); mark !== null; mark = marks.exec(sql)) {
    depth += mark[0] === '/*' ? 1 : -1;
    if (depth === 0) return marks.lastIndex;
  }
  return sql.length;
}
