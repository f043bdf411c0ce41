/** What a program has put into a secure context, and whether it trusts the certificates of the other side. */

import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import realTls from 'node:tls';
import { caller, type Process } from '../../process.ts';
import { replaceMethod, type Method, type Replaced } from '../../replace.ts';
import type { Owner } from '../../world.ts';

/** OpenSSL's part of a `SecureContext`. It reads keys and certificates, and complains of wrong ones. */
export interface Context {
  getCertificate(): Buffer | null;
  getMinProto(): number;
  getMaxProto(): number;
}

type Chain = readonly X509Certificate[];

const prototype = Object.getPrototypeOf(realTls.createSecureContext({ ca: [] }).context) as Record<string, Method>;
const chains = new WeakMap<Context, Chain>();
const authorities = new WeakMap<Context, Chain>();
/** Processes that have a certificate to show. */
export const certified = new WeakSet<Owner>();

const certificatesIn = (pem: string | NodeJS.ArrayBufferView): Chain => {
  const text = typeof pem === 'string' ? pem : Buffer.from(pem.buffer, pem.byteOffset, pem.byteLength).toString();
  return (text.match(/-----BEGIN [^-]*CERTIFICATE-----[^-]+-----END [^-]+-----/g) ?? []).map(
    (one) => new X509Certificate(one),
  );
};

/** Node's own function, and then `note`. */
function noting(name: string, note: (context: Context, pem: string) => void): Replaced {
  const real = prototype[name] as Method;
  return replaceMethod(prototype, name, function (...given) {
    const result = real.apply(this, given);
    note(this as Context, given[0] as string);
    return result;
  });
}

export const contexts = (): readonly Replaced[] => [
  noting('setCert', (context, pem) => {
    chains.set(context, certificatesIn(pem));
    certified.add(caller());
  }),
  noting('loadPKCS12', () => certified.add(caller())),
  noting('addCACert', (context, pem) => {
    authorities.set(context, [...(authorities.get(context) ?? []), ...certificatesIn(pem)]);
  }),
  // Reading them takes long, and few runs need them.
  replaceMethod(prototype, 'addRootCerts', () => undefined),
  replaceMethod(prototype, 'addCRL', () => caller().refuse('the option "crl" of TLS')),
];

/** Its own certificate, and those that it sends along. */
export function chainOf(context: Context): Chain {
  const own = context.getCertificate();
  return chains.get(context) ?? (own === null ? [] : [new X509Certificate(own)]);
}

let roots: Chain | null = null;
const chosen = (process: Process) =>
  process.own<{ pems: readonly string[] | null }>('authorities', () => ({ pems: null }));

/** `tls.setDefaultCACertificates`, for one process. */
export function setDefaultCACertificates(pems: readonly string[]): void {
  // Node complains of it.
  if (!Array.isArray(pems)) realTls.setDefaultCACertificates(pems);
  chosen(caller()).pems = pems;
}

function defaultAuthorities(): Chain {
  const process = caller();
  const { pems } = chosen(process);
  if (pems !== null) return pems.flatMap(certificatesIn);
  const { NODE_EXTRA_CA_CERTS: extra } = process.command.env;
  roots ??= realTls.rootCertificates.flatMap(certificatesIn);
  return extra === undefined ? roots : [...certificatesIn(readFileSync(extra)), ...roots];
}

const isIssued = (certificate: X509Certificate, by: X509Certificate): boolean =>
  certificate.checkIssued(by) && certificate.verify(by.publicKey);
const isSelfSigned = (one: X509Certificate): boolean => one.subject === one.issuer && one.verify(one.publicKey);

const failures = {
  DEPTH_ZERO_SELF_SIGNED_CERT: 'self-signed certificate',
  SELF_SIGNED_CERT_IN_CHAIN: 'self-signed certificate in certificate chain',
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: 'unable to verify the first certificate',
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: 'unable to get local issuer certificate',
  UNABLE_TO_GET_ISSUER_CERT: 'unable to get issuer certificate',
  CERT_HAS_EXPIRED: 'certificate has expired',
} as const;

export interface Verified {
  /** From the certificate of the other side up to where it leads. */
  readonly path: Chain;
  readonly error: Error | null;
}

/**
 * As OpenSSL does, with its codes. A certificate that is not valid yet counts as valid: runs begin at a fixed date, and people make
 * their certificates today.
 */
export function verify(sent: Chain, context: Context): Verified {
  const trusted = authorities.get(context) ?? defaultAuthorities();
  const path = sent.slice(0, 1);
  for (let last = path[0]; last !== undefined && !isSelfSigned(last);) {
    const child: X509Certificate = last;
    last = [...trusted, ...sent].find((one) => one.ca && !path.includes(one) && isIssued(child, one));
    if (last !== undefined) path.push(last);
  }
  const code = failureOf(path, trusted);
  return { path, error: code === null ? null : Object.assign(new Error(failures[code]), { code }) };
}

function failureOf(path: Chain, trusted: Chain): keyof typeof failures | null {
  const top = path.at(-1);
  if (top === undefined) return 'UNABLE_TO_GET_ISSUER_CERT';
  const isTrusted = trusted.some(({ raw }) => raw.equals(top.raw));
  const isAlone = path.length === 1;
  if (!isSelfSigned(top)) {
    if (isAlone) return 'UNABLE_TO_VERIFY_LEAF_SIGNATURE';
    return isTrusted ? 'UNABLE_TO_GET_ISSUER_CERT' : 'UNABLE_TO_GET_ISSUER_CERT_LOCALLY';
  }
  if (!isTrusted) return isAlone ? 'DEPTH_ZERO_SELF_SIGNED_CERT' : 'SELF_SIGNED_CERT_IN_CHAIN';
  return path.some(({ validToDate }) => validToDate.getTime() < caller().host.wallMs()) ? 'CERT_HAS_EXPIRED' : null;
}

/** As `getPeerCertificate` tells it; `isDetailed`: with its issuers. */
export function described([first, ...issuers]: Chain, isDetailed: boolean): object | undefined {
  if (first === undefined) return undefined;
  // Node's `tls` wants this one as text, and takes it apart itself.
  const { infoAccess } = first;
  const own = { ...first.toLegacyObject(), ...(infoAccess === undefined ? {} : { infoAccess }) };
  const issuerCertificate = isDetailed ? (isSelfSigned(first) ? own : described(issuers, true)) : undefined;
  return issuerCertificate === undefined ? own : Object.assign(own, { issuerCertificate });
}
