import { expect, test } from 'vitest';
import { simulate } from '../../src/test/index.ts';
import { program } from './program.ts';

/** Each result comes with the verdict of OpenSSL, which verifies and decrypts. */
const SOURCE = `
  import keys from 'node:crypto';
  import { promisify } from 'node:util';
  const { subtle, constants } = keys;
  const data = Buffer.from('héllo');
  export async function run() {
    const results = [];
    const add = (bytes, isRight) => results.push([Buffer.from(bytes).toString('hex'), isRight]);
    const signs = async (hash, key) => {
      const streamed = keys.createSign(hash).update('hé').end('llo').sign(key, 'hex');
      for (const made of [keys.sign(hash, data, key), await promisify(keys.sign)(hash, data, key), Buffer.from(streamed, 'hex')])
        add(made, keys.verify(hash, data, key, made));
    };
    for (const namedCurve of ['P-256', 'P-384', 'P-521', 'secp256k1']) {
      const { privateKey } = keys.generateKeyPairSync('ec', { namedCurve });
      await signs('sha512', privateKey.export({ type: 'pkcs8', format: 'pem' }));
      await signs('RSA-SHA256', { key: privateKey, dsaEncoding: 'ieee-p1363' });
    }
    for (const modulusLength of [1024, 1025]) {
      const { privateKey: key } = keys.generateKeyPairSync('rsa', { modulusLength });
      for (const saltLength of [undefined, constants.RSA_PSS_SALTLEN_DIGEST, 5])
        await signs('sha256', { key, padding: constants.RSA_PKCS1_PSS_PADDING, saltLength });
      for (const options of [key, { key, oaepHash: 'sha256', oaepLabel: data }]) {
        const secret = keys.publicEncrypt(options, data);
        add(secret, keys.privateDecrypt(options, secret).equals(data));
      }
      const secret = keys.publicEncrypt({ key, padding: constants.RSA_PKCS1_PADDING }, data);
      const block = keys.privateDecrypt({ key, padding: constants.RSA_NO_PADDING }, secret);
      add(secret, block.readUInt16BE() === 2 && block.subarray(block.indexOf(0, 2) + 1).equals(data));
    }
    const sizes = { hash: 'SHA-256', namedCurve: 'P-256', modulusLength: 1024, publicExponent: Uint8Array.of(1, 0, 1), saltLength: 32 };
    for (const how of ['ECDSA', 'RSA-PSS'].map((name) => ({ name, ...sizes }))) {
      const { privateKey, publicKey } = await subtle.generateKey(how, false, ['sign', 'verify']);
      const reused = Buffer.from(data);
      const [made] = await Promise.all([subtle.sign(how, privateKey, reused), reused.fill(0)]);
      add(made, await subtle.verify(how, publicKey, made, data));
    }
    const { privateKey, publicKey } = await subtle.generateKey({ name: 'RSA-OAEP', ...sizes }, false, ['encrypt', 'decrypt']);
    const secret = await subtle.encrypt('RSA-OAEP', publicKey, data);
    add(secret, data.equals(Buffer.from(await subtle.decrypt('RSA-OAEP', privateKey, secret))));
    return results;
  }
  export const rare = () => keys.sign('sha256', data, keys.generateKeyPairSync('ec', { namedCurve: 'secp224r1' }).privateKey);`;

test('signatures and RSA ciphertexts are valid, all different, and the same for a seed', async () => {
  const file = program(SOURCE);
  const run = async () => {
    const sim = await simulate({ program: file, replicas: 1 });
    return { sim, results: await sim.replica('node-0').call<[string, boolean][]>('run') };
  };
  const { sim, results } = await run();
  expect(results.map(([, isRight]) => isRight)).toEqual(Array(51).fill(true));
  expect(new Map(results).size).toBe(51);
  expect((await run()).results).toEqual(results);
  expect(sim.record().refusals).toEqual([]);
  await sim.replica('node-0').call('rare');
  expect(sim.record().refusals.at(-1)).toMatchObject({
    severity: 'warning',
    text: expect.stringContaining('signing with a key of type secp224r1'),
  });
});
