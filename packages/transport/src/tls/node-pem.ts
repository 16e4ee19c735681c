import { X509Certificate } from 'node:crypto';

/** Matches a PEM block. A BEGIN marker must start its line: a marker after other text, such as `#`, is commented out. */
const BLOCK = /^-----BEGIN ([A-Z\d ]+)-----\n(?:(?!-----).*\n)*-----END \1-----/gm;
/** What remains of a block that lacks its beginning or its end, or was cut within its first line. */
const FRAGMENT = /(?:^|\n)(?:-----(?:BEGIN|END)|-{1,5}[BEGI]*$)/;

/** The certificates of a PEM file. */
export interface Bundle {
  /** Each certificate with its PEM block. The block may have OpenSSL trust settings that the parsed certificate lacks. */
  readonly blocks: ReadonlyMap<X509Certificate, string>;
  /** Whether a block is incomplete or malformed. */
  readonly isDamaged: boolean;
}

/** The text of a PEM file as OpenSSL wants it, however it was indented or concatenated. */
export function decodePem(bytes: Buffer): string {
  return bytes
    .toString()
    .replace(/(?<=-----)\ufeff?(?=-----BEGIN)/g, '\n')
    .split(/[\r\n]/)
    .map((line) => line.trim())
    .filter((line) => line !== '')
    .join('\n');
}

/** Skips duplicates, other blocks and the text between blocks. As in Go, a damaged block does not hide those after it. */
export function parseBundle(text: string): Bundle {
  const blocks = new Map<X509Certificate, string>();
  let isDamaged = FRAGMENT.test(text.replace(BLOCK, ''));
  for (const block of new Set(text.match(BLOCK))) {
    if (!block.endsWith('CERTIFICATE-----')) continue;
    try {
      blocks.set(new X509Certificate(block), `${block}\n`);
    } catch (_malformed) {
      isDamaged = true;
    }
  }
  return { blocks, isDamaged };
}
