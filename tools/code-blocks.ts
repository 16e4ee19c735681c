/** Reads the manual's code blocks. `test/code-blocks.test.ts` fails on one that nothing runs or checks. */

/** A fenced block of a Markdown page. */
export interface CodeBlock {
  readonly language: string;
  /** Without the indentation of a surrounding list. */
  readonly code: string;
  readonly line: number;
}

export function codeBlocks(page: string): readonly CodeBlock[] {
  const markdown = page.replaceAll('\r\n', '\n');
  return [...markdown.matchAll(/^( *)```(.*)\n((?:.*\n)*?) *```$/gm)].map((match) => {
    const [, indent = '', language = '', code = ''] = match;
    return {
      language,
      code: code.replace(new RegExp(`^${indent}`, 'gm'), ''),
      line: markdown.slice(0, match.index).split('\n').length,
    };
  });
}

/** The lines of a shell block, without comments. */
export function linesOf({ code }: CodeBlock): readonly string[] {
  return code
    .replace(/ +# .*/g, '')
    .split('\n')
    .filter(Boolean);
}

/** The lines of all shell blocks of a page. */
export function commandsOf(markdown: string): readonly string[] {
  return codeBlocks(markdown)
    .filter(({ language }) => language === 'sh')
    .flatMap(linesOf);
}

/** The packages that a command installs from the registry. `try-packages.ts` installs them too. */
export function installedBy(command: string): readonly string[] {
  return /^npm install (\w[\w.@/ -]*)$/.exec(command)?.[1]?.split(' ') ?? [];
}

/** The guides that continue the READMEs of the single packages. */
const TYPED_GUIDES = /^docs\/guides\/(assemble|tasks|codecs|troubleshooting)\.md$/;

/** Whether the `js` blocks that `try-packages.ts` runs from `page` must also pass strict TypeScript. */
export function isTypeChecked(page: string): boolean {
  return page.startsWith('packages/') || TYPED_GUIDES.test(page);
}

/** Whether `try-packages.ts` runs this block of `page`, a path from the repository's root. */
export function isTriedAsPublished(page: string, { language, code }: CodeBlock): boolean {
  if (!['js', 'ts', 'sh'].includes(language) || code.startsWith('npm install')) return false;
  if (/^(packages|apps)\/[^/]+\/README\.md$/.test(page)) return true;
  // Their other blocks are excerpts, which import nothing.
  if (TYPED_GUIDES.test(page)) return code.startsWith('import ');
  // Elsewhere only complete programs that stay on loopback.
  const isGuide = /^(README|docs\/(guides|cluster)\/[^/]+)\.md$/.test(page);
  return isGuide && /^import \{ joinCluster \}.*host: '127/s.test(code);
}
