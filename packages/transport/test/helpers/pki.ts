// Issues X.509 certificates (RFC 5280), including wrong ones, with Node.js alone.
import {
  createHash,
  generateKeyPairSync,
  type KeyObject,
  sign,
  X509Certificate,
} from 'node:crypto';
import { mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseIp } from '../../src/ip.ts';

const KEYS = {
  'P-256': () => generateKeyPairSync('ec', { namedCurve: 'P-256' }),
  'P-384': () => generateKeyPairSync('ec', { namedCurve: 'P-384' }),
  'P-521': () => generateKeyPairSync('ec', { namedCurve: 'P-521' }),
  RSA: () => generateKeyPairSync('rsa', { modulusLength: 2048 }),
  Ed25519: () => generateKeyPairSync('ed25519'),
};
export const KEY_TYPES = Object.keys(KEYS) as (keyof typeof KEYS)[];

/** In DER: ecdsa-with-SHA256, sha256WithRSAEncryption and Ed25519. */
const ALGORITHMS = {
  ec: '300a06082a8648ce3d040302',
  rsa: '300d06092a864886f70d01010b0500',
  ed25519: '300506032b6570',
};
const USAGES = { serverAuth: '2b06010505070301', clientAuth: '2b06010505070302', any: '551d2500' };
const KEY_USAGES = { digitalSignature: '0780', keyCertSign: '0204' };
/** The last arc below 2.5.29. */
const EXTENSIONS = {
  keyId: 14,
  keyUsage: 15,
  altNames: 17,
  basicConstraints: 19,
  nameConstraints: 30,
  issuerKeyId: 35,
  extendedKeyUsage: 37,
};

export interface Issued {
  readonly name: string;
  readonly cert: string;
  readonly key: string;
  readonly pair: { readonly publicKey: KeyObject; readonly privateKey: KeyObject };
}

export interface Request {
  /** Default: self-signed. */
  readonly issuer?: Issued;
  readonly keyType?: keyof typeof KEYS;
  /** To renew or cross-sign. */
  readonly pair?: Issued['pair'];
  /** Validity, in days from now. */
  readonly days?: readonly [number, number];
  readonly names?: readonly string[];
  readonly usages?: readonly (keyof typeof USAGES)[];
  readonly keyUsage?: keyof typeof KEY_USAGES;
  readonly isCa?: boolean;
  readonly pathLength?: number;
  readonly permittedDomain?: string;
  readonly hasKeyIds?: boolean;
}

export type Files = Readonly<Record<'cert' | 'key' | 'ca', string | Buffer>>;

export function authority(name: string, request: Request = {}): Issued {
  return issue(name, { isCa: true, keyUsage: 'keyCertSign', ...request });
}

export function leaf(issuer: Issued | undefined, request: Request = {}): Issued {
  return issue('member', {
    issuer,
    names: ['member.test', '127.0.0.1', '::1'],
    usages: ['serverAuth', 'clientAuth'],
    keyUsage: 'digitalSignature',
    ...request,
  });
}

/** The files of a member that presents `chain`, leaf first. */
export function filesOf(chain: readonly Issued[], trusted: readonly Issued[]) {
  const bundle = (all: readonly Issued[]) => all.map(({ cert }) => cert).join('');
  return { cert: bundle(chain), key: chain[0].key, ca: bundle(trusted) };
}

/** Saves the files in a folder, which is removed on disposal. */
export function saved(files: Files) {
  const folder = mkdtempSync(join(tmpdir(), 'ml-tls-'));
  const path = (file: string) => join(folder, `${file}.pem`);
  const replace = (changed: Partial<Files>) => {
    for (const [file, content] of Object.entries(changed)) {
      writeFileSync(path('next'), content);
      renameSync(path('next'), path(file));
    }
  };
  replace(files);
  const [certPath, keyPath, caPath] = ['cert', 'key', 'ca'].map(path);
  return {
    replace,
    paths: { certPath, keyPath, caPath },
    settings: {
      tlsEnabled: true,
      tlsCertPath: certPath,
      tlsKeyPath: keyPath,
      tlsCaPath: caPath,
      requireClientCertificate: true,
    },
    flags: {
      'memberlist.tls-enabled': true,
      'memberlist.tls-cert-path': certPath,
      'memberlist.tls-key-path': keyPath,
      'memberlist.tls-ca-path': caPath,
    },
    [Symbol.dispose]: () => rmSync(folder, { recursive: true }),
  };
}

let serial = 0x1000;

function issue(name: string, request: Request): Issued {
  const { keyType = 'P-256', pair = KEYS[keyType](), days = [-9, 90] } = request;
  const issuer = request.issuer ?? { name, pair };
  const type = issuer.pair.privateKey.asymmetricKeyType;
  const extensions = Object.entries(extensionsOf(request, pair, issuer.pair))
    .filter(([, value]) => value)
    .map(([id, value]) => sequence(der(6, [0x55, 0x1d, EXTENSIONS[id]]), der(4, value)));
  const body = sequence(
    der(0xa0, der(2, [2])),
    der(2, hex((serial++).toString(16))),
    hex(ALGORITHMS[type]),
    commonName(issuer.name),
    sequence(...days.map(utcTime)),
    commonName(name),
    spki(pair),
    der(0xa3, sequence(...extensions)),
  );
  const signature = sign(type === 'ed25519' ? null : 'sha256', body, issuer.pair.privateKey);
  const cert = new X509Certificate(sequence(body, hex(ALGORITHMS[type]), der(3, [0], signature)));
  const key = pair.privateKey.export({ format: 'pem', type: 'pkcs8' }).toString();
  return { name, pair, key, cert: cert.toString() };
}

function extensionsOf(request: Request, own: Issued['pair'], issuers: Issued['pair']) {
  const { names, usages, keyUsage, isCa, pathLength, permittedDomain, hasKeyIds = true } = request;
  const idOf = (pair) => createHash('sha1').update(spki(pair)).digest();
  return {
    keyId: hasKeyIds && der(4, idOf(own)),
    issuerKeyId: hasKeyIds && sequence(der(0x80, idOf(issuers))),
    keyUsage: keyUsage && der(3, hex(KEY_USAGES[keyUsage])),
    altNames: names && sequence(...names.map(generalName)),
    basicConstraints:
      isCa && sequence(der(1, [0xff]), pathLength === undefined ? [] : der(2, [pathLength])),
    nameConstraints: permittedDomain && sequence(der(0xa0, sequence(generalName(permittedDomain)))),
    extendedKeyUsage: usages && sequence(...usages.map((usage) => der(6, hex(USAGES[usage])))),
  };
}

const hex = (text: string) => Buffer.from(text, 'hex');
const sequence = (...parts) => der(0x30, ...parts);
const spki = ({ publicKey }) => publicKey.export({ format: 'der', type: 'spki' });
const commonName = (name: string) =>
  sequence(der(0x31, sequence(der(6, hex('550403')), der(0x0c, name))));

function generalName(name: string): Buffer {
  const ip = parseIp(name);
  return ip === undefined ? der(0x82, name) : der(0x87, ip.slice(name.includes(':') ? 0 : -4));
}

function utcTime(daysFromNow: number): Buffer {
  const iso = new Date(Date.now() + daysFromNow * 86_400_000).toISOString();
  return der(0x17, `${iso.replace(/\D/g, '').slice(2, 14)}Z`);
}

function der(tag: number, ...parts): Buffer {
  const content = Buffer.concat(parts.map((part) => Buffer.from(part)));
  const size = content.length;
  const long = size < 0x100 ? [0x81, size] : [0x82, size >> 8, size & 0xff];
  return Buffer.from([tag, ...(size < 0x80 ? [size] : long), ...content]);
}
