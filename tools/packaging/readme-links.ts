import { readFileSync, writeFileSync } from 'node:fs';
import { posix } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';

const BLOCK_BYTES = 512;
/** Where a tar header has its fields. */
const SIZE_AT = 124;
const CHECKSUM_AT = 148;
const README = 'package/README.md\0';

/**
 * A README as a tarball needs it: links to other parts of the repository would lead nowhere there. They point to the
 * repository's host, or without one become plain text that names the file.
 * @param folder of the package, from the repository's root
 */
export function standaloneReadme(markdown: string, folder: string, host?: string): string {
  const rewrite = (link: string, text?: string, target = ''): string => {
    if (text === undefined || /^(\w+:|#)/.test(target)) return link;
    const path = posix.join(folder, target);
    if (host !== undefined)
      return `${link.startsWith('!') ? '!' : ''}[${text}](${host}/blob/HEAD/${path})`;
    return `${text} (\`${path}\` in the repository)`;
  };
  // Code is matched too, so that nothing in it is taken for a link.
  return markdown.replace(/```[\s\S]*?```|`[^`\n]*`|!?\[([^\]]+)\]\(([^)\s]+)\)/g, rewrite);
}

/** Replaces the README in a tarball. pnpm has no hook for that, and `tar` would put the time of day into the archive. */
export function editReadme(tarball: string, edit: (markdown: string) => string): void {
  const tar = gunzipSync(readFileSync(tarball));
  for (let at = 0; tar[at];) {
    const header = tar.subarray(at, at + BLOCK_BYTES);
    const size = Number.parseInt(header.toString('ascii', SIZE_AT, SIZE_AT + 12), 8);
    const start = at + BLOCK_BYTES;
    at = start + padded(size);
    if (header.toString('ascii', 0, README.length) !== README) continue;
    const text = Buffer.from(edit(tar.toString('utf8', start, start + size)));
    header.write(text.length.toString(8).padStart(11, '0'), SIZE_AT);
    header.fill(' ', CHECKSUM_AT, CHECKSUM_AT + 8);
    const checksum = header.reduce((sum, byte) => sum + byte, 0);
    header.write(`${checksum.toString(8).padStart(6, '0')}\0`, CHECKSUM_AT);
    const body = Buffer.concat([text], padded(text.length));
    writeFileSync(
      tarball,
      gzipSync(Buffer.concat([tar.subarray(0, start), body, tar.subarray(at)])),
    );
    return;
  }
  throw new RangeError(`${tarball} has no README.md`);
}

function padded(size: number): number {
  return Math.ceil(size / BLOCK_BYTES) * BLOCK_BYTES;
}
