/** A private key and a self-signed certificate, for servers that imitate external services over TLS. */

import { KeyObject, randomBytes, webcrypto, X509Certificate } from 'node:crypto';

/** Both in PEM. */
export interface Identity {
  readonly key: string;
  readonly certificate: string;
}

/** The `dNSName` choice of a GeneralName (RFC 5280, 4.2.1.6). */
const dnsName = 2;
const commonName = '2.5.4.3';

/** The certificate is its own authority. It is valid from 1970 to 2049, so that clock faults do not expire it. */
export async function makeIdentity(names: readonly string[]): Promise<Identity> {
  // Few runs need a certificate, and the library takes a while to load.
  const [pki, { Integer, Utf8String }] = await Promise.all([import('pkijs'), import('asn1js')]);
  const { publicKey, privateKey } = await webcrypto.subtle.generateKey({ name: 'ECDSA', namedCurve: 'P-256' }, true, [
    'sign',
    'verify',
  ]);
  const self = new pki.RelativeDistinguishedNames({
    typesAndValues: [new pki.AttributeTypeAndValue({ type: commonName, value: new Utf8String({ value: 'Clew' }) })],
  });
  const authority = new pki.BasicConstraints({ cA: true });
  const altNames = new pki.AltName({ altNames: names.map((value) => new pki.GeneralName({ type: dnsName, value })) });
  const certificate = new pki.Certificate({
    // Version 3, counted from 0.
    version: 2,
    // The leading 1 keeps the number positive.
    serialNumber: new Integer({ valueHex: Uint8Array.of(1, ...randomBytes(8)) }),
    issuer: self,
    subject: self,
    notBefore: new pki.Time({ value: new Date(0) }),
    notAfter: new pki.Time({ value: new Date('2049-12-31T23:59:59Z') }),
    extensions: [
      new pki.Extension({ extnID: pki.id_BasicConstraints, extnValue: authority.toSchema().toBER() }),
      new pki.Extension({ extnID: pki.id_SubjectAltName, extnValue: altNames.toSchema().toBER() }),
    ],
  });
  await certificate.subjectPublicKeyInfo.importKey(publicKey);
  await certificate.sign(privateKey, 'SHA-256');
  return {
    key: KeyObject.from(privateKey).export({ type: 'pkcs8', format: 'pem' }),
    certificate: new X509Certificate(Buffer.from(certificate.toSchema().toBER())).toString(),
  };
}
