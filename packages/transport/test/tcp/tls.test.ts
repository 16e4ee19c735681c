import { describe, expect, test } from 'vitest';
import { TlsConfigError } from '../../src/errors.ts';
import { tcpTransportDefaults } from '../../src/tcp/options.ts';
import { readTlsPolicy } from '../../src/tls/tls.ts';

/** `tls.CipherSuites` and `tls.InsecureCipherSuites` of Go. */
const GO_CIPHER_SUITES = [
  'TLS_AES_128_GCM_SHA256',
  'TLS_AES_256_GCM_SHA384',
  'TLS_CHACHA20_POLY1305_SHA256',
  'TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA',
  'TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA',
  'TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA',
  'TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA',
  'TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256',
  'TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256',
  'TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384',
  'TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384',
  'TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256',
  'TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256',
  'TLS_RSA_WITH_RC4_128_SHA',
  'TLS_RSA_WITH_3DES_EDE_CBC_SHA',
  'TLS_RSA_WITH_AES_128_CBC_SHA',
  'TLS_RSA_WITH_AES_256_CBC_SHA',
  'TLS_RSA_WITH_AES_128_CBC_SHA256',
  'TLS_RSA_WITH_AES_128_GCM_SHA256',
  'TLS_RSA_WITH_AES_256_GCM_SHA384',
  'TLS_ECDHE_ECDSA_WITH_RC4_128_SHA',
  'TLS_ECDHE_RSA_WITH_RC4_128_SHA',
  'TLS_ECDHE_RSA_WITH_3DES_EDE_CBC_SHA',
  'TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA256',
  'TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA256',
];

const pair = { tlsCertPath: 'cert.pem', tlsKeyPath: 'key.pem' };

function policy(changes: object) {
  return readTlsPolicy({ ...tcpTransportDefaults, ...pair, ...changes });
}

describe('TLS settings', () => {
  test('need a certificate and its key', () => {
    expect(() => policy({ tlsCertPath: '', tlsKeyPath: '' })).toThrow(TlsConfigError);
    expect(() => policy({ tlsKeyPath: '' })).toThrow(
      /the option tls.certPath is set but the option tls.keyPath is not/,
    );
    expect(() => policy({ tlsCertPath: '' })).toThrow(
      /the option tls.keyPath is set but the option tls.certPath is not/,
    );
  });

  test.each([
    ['', 'TLSv1.2'],
    ['VersionTLS10', 'TLSv1'],
    ['VersionTLS11', 'TLSv1.1'],
    ['VersionTLS12', 'TLSv1.2'],
    ['VersionTLS13', 'TLSv1.3'],
  ])('read the minimum version %j as %s', (tlsMinVersion, expected) => {
    expect(policy({ tlsMinVersion }).minVersion).toBe(expected);
  });

  test('refuse an unknown version and list the known ones', () => {
    expect(() => policy({ tlsMinVersion: 'TLS1.2' })).toThrow(/"TLS1.2".*VersionTLS12/);
  });

  test('turn cipher suites into a list for OpenSSL, always with those of TLS 1.3', () => {
    const { ciphers, requestedCiphers } = policy({
      tlsCipherSuites: 'TLS_RSA_WITH_AES_128_CBC_SHA, TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384',
    });
    expect(requestedCiphers).toEqual(['AES128-SHA', 'ECDHE-RSA-AES256-GCM-SHA384']);
    expect(ciphers?.split(':')).toEqual([
      'TLS_AES_128_GCM_SHA256',
      'TLS_AES_256_GCM_SHA384',
      'TLS_CHACHA20_POLY1305_SHA256',
      'AES128-SHA',
      'ECDHE-RSA-AES256-GCM-SHA384',
    ]);
    expect(policy({}).ciphers).toBeUndefined();
  });

  test('know the 25 cipher suites of Go and refuse others', () => {
    expect(new Set(GO_CIPHER_SUITES).size).toBe(25);
    const { requestedCiphers } = policy({ tlsCipherSuites: GO_CIPHER_SUITES.join(',') });
    expect(new Set(requestedCiphers).size).toBe(22);
    for (const other of ['AES128-SHA', 'TLS_DHE_RSA_WITH_AES_128_GCM_SHA256']) {
      expect(() => policy({ tlsCipherSuites: other })).toThrow(`"${other}"`);
    }
  });

  test('lower the security level of OpenSSL for versions below 1.2, as it refuses them otherwise', () => {
    expect(policy({ tlsMinVersion: 'VersionTLS10' }).ciphers).toBe('DEFAULT@SECLEVEL=0');
  });
});
