/** Reads the manual's code blocks. `test/code-blocks.test.ts` fails on one that nothing runs or checks. */

/** A fenced block of a Markdown page. */
export interface CodeBlock {
  readonly language: string;
  /** Without the indentation of a surrounding list. */
  readonly code: string;
  readonly line: number;
}

export function codeBlocks(markdown: string): readonly CodeBlock[] {
  return [...markdown.matchAll(/^( *)```(.*)\n((?:.*\n)*?) *```$/gm)].map((match) => {
    const [, indent = '', language = '', code = ''] = match;
    return {
      language,
      code: code.replace(new RegExp(`^${indent}`, 'gm'), ''),
      line: markdown.slice(0, match.index).split('\n').length,
    };
  });
}

/** Whether `try-packages.ts` runs this block of `page`, a path from the repository's root. */
export function isTriedAsPublished(page: string, { language, code }: CodeBlock): boolean {
  if (!['js', 'ts', 'sh'].includes(language) || code.startsWith('npm install')) return false;
  if (/^(packages|apps)\/[^/]+\/README\.md$/.test(page)) return true;
  // Elsewhere only complete programs that stay on loopback.
  const isGuide = /^(README|docs\/guides\/[^/]+)\.md$/.test(page);
  return isGuide && /^import \{ joinCluster \}.*host: '127/s.test(code);
}
