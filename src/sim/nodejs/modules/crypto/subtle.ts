/**
 * A deterministic `crypto.subtle`. The real one validates arguments and does the deterministic work; randomized
 * operations use the seeded PRNG.
 */

import realCrypto, { constants, type KeyObject } from 'node:crypto';
import { attempt } from '../../../../core/errors.ts';
import { isBytes } from '../../../os/bytes.ts';
import { caller } from '../../../os/process.ts';
import { isStub } from '../refused.ts';
import { drawBytes, refused, toInteger } from './prng.ts';
import { publicEncrypt } from './encryption.ts';
import { generateKeyPairSync } from './key-pairs.ts';
import { keyObjectOf, type WebKey } from './private-keys.ts';
import { encryptOaep } from './rsa.ts';
import { sign as signNow } from './signing.ts';

interface Algorithm {
  readonly name: string;
  readonly hash?: string | { readonly name: string };
  readonly namedCurve?: string;
  readonly modulusLength?: number;
  readonly publicExponent?: Uint8Array;
  readonly saltLength?: number;
  readonly label?: Uint8Array;
}
interface WebPair {
  readonly publicKey: WebKey;
  readonly privateKey: WebKey;
}

const target = realCrypto.webcrypto.subtle;
const real = (name: string, given: readonly unknown[]): Promise<unknown> =>
  (Reflect.get(target, name) as (...given: readonly unknown[]) => Promise<unknown>).apply(target, given as unknown[]);

/** Normalizes an algorithm. Names are case-insensitive, so they are converted to upper case. */
function algorithmOf(given: unknown): Algorithm {
  const algorithm = (typeof given === 'string' ? { name: given } : (given ?? {})) as Partial<Algorithm>;
  const { name } = algorithm;
  return { ...algorithm, name: typeof name === 'string' ? name.toUpperCase() : '' };
}
const hashOf = ({ hash = '' }: Algorithm): string => (typeof hash === 'string' ? hash : hash.name);

/** Whether the key allows this algorithm and usage, and the data is bytes. */
const allows = (key: unknown, { name }: Algorithm, usage: 'sign' | 'encrypt', data: unknown): key is WebKey =>
  key instanceof CryptoKey && key.algorithm.name === name && key.usages.includes(usage) && isBytes(data);

/** The rest of an operation, which runs outside the simulation after all randomness has been drawn. */
type Work = () => Promise<unknown>;
type Method = (given: readonly unknown[]) => Work;

/** Returns the seeded result. If there is none, the real method throws its error, or else the operation is refused. */
function madeOr(name: string, given: readonly unknown[], make: () => Uint8Array | null): Work {
  const made = attempt(make, null);
  const process = caller();
  return async () => {
    if (made !== null) return new Uint8Array(made).buffer;
    await real(name, given);
    throw process.refusal(`crypto.subtle.${name} with such a key`);
  };
}

function sign(given: readonly unknown[]): Work {
  const [identifier, key, data] = given;
  const algorithm = algorithmOf(identifier);
  const { name, saltLength } = algorithm;
  return madeOr('sign', given, () => {
    if (!allows(key, algorithm, 'sign', data)) return null;
    const own = { key: keyObjectOf(key) };
    if (name === 'ECDSA') return signNow(hashOf(algorithm), data, { ...own, dsaEncoding: 'ieee-p1363' });
    const padding = constants.RSA_PKCS1_PSS_PADDING;
    return signNow(hashOf(key.algorithm), data, { ...own, padding, saltLength });
  });
}

function encrypt(given: readonly unknown[]): Work {
  const [identifier, key, data] = given;
  const algorithm = algorithmOf(identifier);
  return madeOr('encrypt', given, () => {
    if (!allows(key, algorithm, 'encrypt', data)) return null;
    const options = { key: keyObjectOf(key), oaepHash: hashOf(key.algorithm), oaepLabel: algorithm.label };
    return publicEncrypt(options, data);
  });
}

/** As many bytes as the longest hash has. */
const seedSize = 64;

function wrapKey(given: readonly unknown[]): Work {
  const [format, key, wrapping, identifier] = given as [string, WebKey, WebKey, unknown];
  const seed = drawBytes(seedSize);
  return async () => {
    await real('wrapKey', given);
    const exported = await real('exportKey', [format, key]);
    const bytes = format === 'jwk' ? Buffer.from(JSON.stringify(exported)) : Buffer.from(exported as ArrayBuffer);
    const hash = hashOf(wrapping.algorithm);
    const { label = new Uint8Array() } = algorithmOf(identifier);
    const size = realCrypto.createHash(hash).digest().length;
    const how = { hash, label: new Uint8Array(label), seed: seed.subarray(0, size) };
    return new Uint8Array(encryptOaep(keyObjectOf(wrapping), bytes, how) as Buffer).buffer;
  };
}

/** A matching key pair from `generateKeyPairSync`. Null for a symmetric algorithm. */
function pairOf(algorithm: Algorithm): ReturnType<typeof generateKeyPairSync> | null {
  const { name, namedCurve, modulusLength, publicExponent = Buffer.of() } = algorithm;
  if (name.startsWith('RSA')) {
    return generateKeyPairSync('rsa', { modulusLength, publicExponent: Number(toInteger(publicExponent)) });
  }
  if (name === 'ECDSA' || name === 'ECDH') return generateKeyPairSync('ec', { namedCurve });
  return /^(ED|X|ML-)/.test(name) ? generateKeyPairSync(name.toLowerCase()) : null;
}

/** The real method generates a template, whose algorithm and usages the seeded key copies. */
function generateKey(given: readonly unknown[]): Work {
  const [identifier, ...more] = given;
  const process = caller();
  const algorithm = algorithmOf(identifier);
  const pair = attempt(() => pairOf(algorithm), null);
  const seed = drawBytes(seedSize);
  const { modulusLength = 0 } = algorithm;
  const quick = modulusLength > 512 ? { ...algorithm, modulusLength: 512 } : identifier;
  const convert = (own: KeyObject, key: WebKey): WebKey => own.toCryptoKey(key.algorithm, key.extractable, key.usages);
  return async () => {
    const like = await real('generateKey', [quick, ...more]);
    if (like instanceof CryptoKey) {
      const outputLength = keyObjectOf(like).symmetricKeySize ?? 0;
      const bytes = realCrypto.createHash('shake256', { outputLength }).update(seed).digest();
      return convert(realCrypto.createSecretKey(bytes), like);
    }
    if (pair === null) throw process.refusal(`crypto.subtle.generateKey for ${algorithm.name}`);
    const { publicKey, privateKey } = like as WebPair;
    return {
      publicKey: convert(pair.publicKey as KeyObject, publicKey),
      privateKey: convert(pair.privateKey as KeyObject, privateKey),
    };
  };
}

/** The randomized methods, with the algorithms for which they are randomized. */
const seeded: Readonly<Record<string, readonly [names: RegExp, method: Method]>> = {
  generateKey: [/./, generateKey],
  sign: [/^(ECDSA|RSA-PSS)$/, sign],
  encrypt: [/^RSA-OAEP$/, encrypt],
  wrapKey: [/^RSA-OAEP$/, wrapKey],
};
/** Randomized methods that only OpenSSL can compute. They are refused. */
const impossible: Readonly<Record<string, RegExp>> = { sign: /^ML-/, encapsulateBits: /./, encapsulateKey: /./ };

function workFor(name: string, given: readonly unknown[]): Work {
  const { name: algorithm } = algorithmOf(given[name === 'wrapKey' ? 3 : 0]);
  if (impossible[name]?.test(algorithm) === true) {
    const refusal = refused(`subtle.${name} with ${algorithm}`);
    return () => Promise.reject(refusal);
  }
  const [names, method] = seeded[name] ?? [];
  return method !== undefined && names?.test(algorithm) === true ? method(given) : () => real(name, given);
}

/** Methods run on real threads, and their results are delivered as simulated events. */
export const subtle = new Proxy(target, {
  get(_target, name) {
    const method = Reflect.get(target, name) as unknown;
    if (typeof method !== 'function' || typeof name !== 'string' || name === 'constructor' || isStub(method))
      return method;
    return (...given: readonly unknown[]) => caller().fromMachine(`crypto.subtle.${name}`, workFor(name, given));
  },
});
