import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { deserialize, serialize } from 'node:v8';
import { REWRITER_URL, rewriteModule } from './esm-syntax.ts';

type Rewritten = ReturnType<typeof rewriteModule>;

const DIGEST_BYTES = 32;

let rewriterDigest: Buffer | undefined;

/** As {@link rewriteModule}, with a file in `folder` for each path. Parsing modules takes a tenth of a short run. */
export function rewriteCached(folder: string, path: string, code: string): Rewritten {
  const file = join(folder, createHash('sha256').update(path).digest('hex'));
  try {
    const stored = readFileSync(file);
    const entry = stored.subarray(DIGEST_BYTES);
    if (digest(code, entry).equals(stored.subarray(0, DIGEST_BYTES))) return deserialize(entry);
  } catch {
    // The entry is missing, or a later Node has written it.
  }
  const rewritten = rewriteModule(code);
  try {
    const entry = serialize(rewritten);
    mkdirSync(folder, { recursive: true });
    writeFileSync(file, Buffer.concat([digest(code, entry), entry]));
  } catch {
    // A read-only installation works without a cache.
  }
  return rewritten;
}

/** It covers the entry too, so one that another process has half written is a miss. */
function digest(code: string, entry: Buffer): Buffer {
  rewriterDigest ??= createHash('sha256')
    .update(readFileSync(fileURLToPath(REWRITER_URL)))
    .digest();
  return createHash('sha256').update(rewriterDigest).update(code).update(entry).digest();
}
