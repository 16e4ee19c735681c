import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { beforeAll, describe, expect, test } from 'vitest';
import { Browser } from '../harness/browser.ts';
import { portableSamples, type Samples } from '../harness/portable-samples.ts';

const SUBJECTS = [
  'rings',
  'partition rings',
  'replicas of keys',
  'keys of texts',
  'values of the store',
  'gossip packets',
];

let inNode: Samples;
let inBrowser: Samples;

/** One script with everything that the samples import. Fails if any of it needs a module of Node.js. */
async function bundle(): Promise<string> {
  const { outputFiles } = await build({
    entryPoints: [fileURLToPath(new URL('../harness/portable-samples.ts', import.meta.url))],
    bundle: true,
    write: false,
    platform: 'browser',
    conditions: ['@ml/source'],
    format: 'iife',
    globalName: 'bundled',
  });
  return outputFiles[0]?.text ?? expect.fail('esbuild has written nothing');
}

beforeAll(async () => {
  const script = await bundle();
  const browser = await Browser.start();
  try {
    const { page } = await browser.open();
    await page.addScriptTag({ content: script });
    inBrowser = await page.evaluate<Samples>('bundled.portableSamples()');
  } finally {
    await browser[Symbol.asyncDispose]();
  }
  inNode = await portableSamples();
});

describe('a browser', () => {
  test.each(SUBJECTS)('gives the same answers as Node.js about %s', (subject) => {
    expect(inNode[subject]?.length).toBeGreaterThan(0);
    expect(inBrowser[subject]).toEqual(inNode[subject]);
  });
});
