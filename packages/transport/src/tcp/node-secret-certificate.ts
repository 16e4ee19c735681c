import { createPrivateKey, createPublicKey, hkdfSync, sign, X509Certificate } from 'node:crypto';
import { AsnConvert, OctetString } from '@peculiar/asn1-schema';
import * as x509 from '@peculiar/asn1-x509';

const HKDF_INFO = 'ml cluster tls v1';
/** What precedes the 32 bytes of an Ed25519 private key in PKCS #8 (RFC 8410, section 7). */
const PKCS8_PREFIX = Buffer.from('302e020100300506032b657004220420', 'hex');
const ED25519 = '1.3.101.112';
const COMMON_NAME = '2.5.4.3';

/** A private key and its self-signed certificate, as PEM. */
export interface Identity {
  readonly key: string;
  readonly cert: string;
}

/**
 * Derives the identity that all holders of a secret share. Peers compare certificates byte for byte, so the output must
 * never change. Ed25519 makes that possible: its signatures are deterministic.
 */
export function deriveIdentity(secret: string, serverName: string): Identity {
  const seed = Buffer.from(hkdfSync('sha256', secret, '', HKDF_INFO, 32));
  const der = Buffer.concat([PKCS8_PREFIX, seed]);
  const key = createPrivateKey({ key: der, format: 'der', type: 'pkcs8' });
  const spki = createPublicKey(key).export({ format: 'der', type: 'spki' });
  // OpenSSL looks up a trusted certificate by its subject, so each secret needs its own.
  const subject = nameOf(spki.subarray(-32).toString('hex'));
  const signatureAlgorithm = new x509.AlgorithmIdentifier({ algorithm: ED25519 });
  const altNames = new x509.SubjectAlternativeName([new x509.GeneralName({ dNSName: serverName })]);
  const tbsCertificate = new x509.TBSCertificate({
    version: x509.Version.v3,
    serialNumber: Uint8Array.of(1).buffer,
    signature: signatureAlgorithm,
    issuer: subject,
    subject,
    // Any clock will do, even one that was never set.
    validity: new x509.Validity({ notBefore: new Date(0), notAfter: new Date('2200-01-01') }),
    subjectPublicKeyInfo: AsnConvert.parse(spki, x509.SubjectPublicKeyInfo),
    extensions: new x509.Extensions([
      new x509.Extension({
        extnID: x509.id_ce_subjectAltName,
        extnValue: new OctetString(AsnConvert.serialize(altNames)),
      }),
    ]),
  });
  const signature = sign(null, Buffer.from(AsnConvert.serialize(tbsCertificate)), key);
  const signatureValue = Uint8Array.from(signature).buffer;
  const cert = new x509.Certificate({ tbsCertificate, signatureAlgorithm, signatureValue });
  return {
    key: key.export({ format: 'pem', type: 'pkcs8' }).toString(),
    cert: new X509Certificate(Buffer.from(AsnConvert.serialize(cert))).toString(),
  };
}

function nameOf(commonName: string): x509.Name {
  const value = new x509.AttributeValue({ utf8String: commonName });
  const attribute = new x509.AttributeTypeAndValue({ type: COMMON_NAME, value });
  return new x509.Name([new x509.RelativeDistinguishedName([attribute])]);
}
