import { ConfigError } from './errors.ts';

/**
 * Decodes a configuration file, however it was saved: as UTF-8, or as UTF-16 by Windows PowerShell; with the line endings
 * of any system; and with the no-break spaces of text that was copied from a web page, which become spaces.
 * @throws {ConfigError} if the file has another encoding
 */
export function decodeFile(content: Uint8Array): string {
  const given: unknown = content;
  const bytes = typeof given === 'string' ? new TextEncoder().encode(given) : content;
  const encoding = bytes[0] === 0xff && bytes[1] === 0xfe ? 'utf-16le' : 'utf-8';
  const text = new TextDecoder(encoding).decode(bytes).replace(/\r\n?/g, '\n');
  const wrong = text.indexOf('\ufffd');
  if (wrong >= 0) {
    const line = text.slice(0, wrong).split('\n').length;
    const message = `line ${line}: a character is not UTF-8; save the file as UTF-8`;
    throw new ConfigError([{ source: 'yaml', line, message }]);
  }
  return text.replace(/[\u00a0\u202f]/g, ' ');
}
