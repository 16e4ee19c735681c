import { seededRandom } from '@ml/runtime';
import { expect, test } from 'vitest';
import { secretEntries, secretFault } from '../../src/tls/secret.ts';
import { ambiguityOf, parseSecret } from '../../src/tls/secret-text.ts';

const OLD = '6f1d0c7be2a94c58a3b07d91e45f28c6';
const NEXT = 'b83e5a19c7d2406f9e1b4c8a70d3f562';

test.each([
  '# Gossip secret. The first line is the one in use.',
  '# short',
  '#',
  '   ## Indented, and with a comma before a long second half of the line',
  '#No space after the marker, as some people write their comments',
  '#Gossip-secret-of-the-production-cluster',
  '#https://wiki.example.com/operations/gossip-secret',
  '#这是集群的密钥请不要提交到代码仓库第一行是正在使用的密钥其余各行只用于轮换',
  '#'.repeat(60),
  `# ${NEXT}`,
  '// Gossip secret. The first line is the one in use.',
  '; Gossip secret. The first line is the one in use.',
  '-- Gossip secret. The first line is the one in use.',
  '/* Gossip secret. The first line is the one in use. */',
])('%s is no secret', (comment) => {
  for (const secret of [
    `${comment}\n${OLD}\n`,
    `\uFEFF${comment}\r\n\r\n${OLD}\r\n${comment}\r\n`,
    `${OLD}, ${comment}`,
    [comment, OLD],
  ]) {
    expect(secretEntries(secret)).toEqual([OLD]);
    expect(secretFault(secret)).toBeUndefined();
  }
});

test('a template that nobody has filled in is refused', () => {
  expect(secretFault('# Put the secret of the cluster on the next line.\n')).toMatch(
    /only a comment/,
  );
  expect(secretFault('CHANGE_ME # replace this with the output of openssl')).toMatch(
    /shorter than 32 characters without its comment/,
  );
});

test('generated passwords that begin with a comment marker stay secrets', () => {
  const random = seededRandom(1);
  const character = () => String.fromCharCode(33 + random.int(94)).replace(',', 'x');
  for (let round = 0; round < 2000; round++) {
    const secret = ['#', ';', '//'][round % 3] + Array.from({ length: 32 }, character).join('');
    expect(secretEntries(secret)).toEqual([secret]);
    expect(secretEntries(`# The secrets\n${secret}\n${NEXT}`)).toEqual([secret, NEXT]);
  }
});

test('an entry that may be meant as a comment is used as before, with a warning', () => {
  for (const secret of ['#1 passphrase of our little cluster', `#${OLD},${NEXT}`, `${OLD} # new`]) {
    expect(secretEntries(secret)).toEqual(secret.split(','));
    expect(ambiguityOf(secretEntries(secret))).toMatch(/comment/);
  }
  expect(ambiguityOf([`#${OLD}`])).toBeUndefined();
});

test('a sentence beside a secret gets a warning, and a passphrase alone does not', () => {
  const sentence = 'Paste the secret of the cluster on the next line';
  for (const marker of ['', 'REM ', '% ', "' "]) {
    expect(ambiguityOf(secretEntries(`${marker}${sentence}\n${OLD}`))).toMatch(/several words/);
  }
  expect(ambiguityOf([sentence])).toBeUndefined();
});

test('what follows a comma in a comment after a secret is no entry', () => {
  const rest = 'and rotated by the platform team each year';
  expect(parseSecret(`${OLD} # in use, ${rest}`)).toEqual({
    entries: [`${OLD} # in use`],
    comments: [rest],
  });
});
