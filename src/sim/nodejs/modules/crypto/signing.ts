/** `sign` and `createSign`. Randomized signatures use the seeded PRNG; deterministic ones are left to OpenSSL. */

import realCrypto, { constants, type KeyObject } from 'node:crypto';
import { callable } from '../../../os/isolation/callable.ts';
import { compute, throwOrRefuse } from './prng.ts';
import { signDigest } from './ecdsa.ts';
import { keyFrom, optionsFrom, withKey } from './private-keys.ts';
import { hashOf, signPss } from './rsa.ts';

interface Options {
  readonly padding?: number;
  readonly saltLength?: number;
  readonly dsaEncoding?: string;
}

export interface Signing {
  readonly algorithm: string | null | undefined;
  /** As the program passed it: a key in any form, or options that contain one. */
  readonly key: unknown;
  digest(hash: string): Buffer;
  /** Signs with OpenSSL. */
  real(key: unknown): Buffer;
}

const isSame = (hash: string, other: string): boolean => hashOf(hash).equals(hashOf(other));

/** Null if the key does not allow these options. */
function pss(key: KeyObject, { algorithm, digest }: Signing, { padding, saltLength }: Options): Buffer | null {
  const { hashAlgorithm, mgf1HashAlgorithm, saltLength: least } = key.asymmetricKeyDetails ?? {};
  const hash = algorithm ?? hashAlgorithm ?? 'sha256';
  const isRequested = padding === constants.RSA_PKCS1_PSS_PADDING;
  if (padding !== undefined && !isRequested) return null;
  if (hashAlgorithm !== undefined && !isSame(hash, hashAlgorithm)) return null;
  const defaultSalt = isRequested ? constants.RSA_PSS_SALTLEN_MAX_SIGN : (least ?? constants.RSA_PSS_SALTLEN_DIGEST);
  const salt = saltLength ?? defaultSalt;
  if (least !== undefined && salt !== constants.RSA_PSS_SALTLEN_DIGEST && salt < least) return null;
  return signPss(key, { digest: digest(hash), hash, maskHash: mgf1HashAlgorithm ?? hash, saltLength: salt });
}

function seeded(key: KeyObject, signing: Signing, options: Options): Buffer | null {
  const { algorithm, digest } = signing;
  const { dsaEncoding = 'der' } = options;
  // SHAKE digests have no fixed size.
  if (/^shake/i.test(algorithm ?? '')) return null;
  if (key.asymmetricKeyType !== 'ec') return pss(key, signing, options);
  if (dsaEncoding !== 'der' && dsaEncoding !== 'ieee-p1363') return null;
  return signDigest(key, digest(algorithm ?? 'sha256'), dsaEncoding !== 'der');
}

export function signature(signing: Signing): Buffer {
  const key = keyFrom(signing.key, realCrypto.createPrivateKey);
  if (key?.type !== 'private') return throwOrRefuse(() => signing.real(signing.key), 'signing with such a key');
  const options = optionsFrom(signing.key) as Options;
  const real = (): Buffer => signing.real(withKey(signing.key, key));
  const type = key.asymmetricKeyType ?? '';
  const isDeterministic = type === 'rsa' && options.padding !== constants.RSA_PKCS1_PSS_PADDING;
  if (isDeterministic || type === 'ed25519' || type === 'ed448') return real();
  const made = type === 'ec' || type.startsWith('rsa') ? seeded(key, signing, options) : null;
  return made ?? throwOrRefuse(real, `signatures like this with keys of type ${type}`);
}

type MakeSignature = (algorithm: unknown, data: unknown, key: unknown) => Buffer;
const realSign = realCrypto.sign as unknown as MakeSignature;

export const sign = (algorithm: unknown, data: unknown, key: unknown): Buffer =>
  signature({
    algorithm: algorithm as string,
    key,
    digest: (hash) => hashOf(hash, data instanceof ArrayBuffer ? new Uint8Array(data) : (data as Buffer)),
    real: (known) => compute(() => realSign(algorithm, data, known)),
  });

const RealSign = realCrypto.Sign as unknown as new (algorithm: string, options?: object) => realCrypto.Sign;

/** Hashes the data a second time, because OpenSSL does not expose its own digest. */
class Sign extends RealSign {
  readonly #hash: realCrypto.Hash;
  readonly #algorithm: string;

  constructor(algorithm: string, options?: object) {
    super(algorithm, options);
    this.#algorithm = algorithm;
    this.#hash = realCrypto.createHash(algorithm);
  }
  override update(data: unknown, encoding?: unknown): this {
    super.update(data as string, encoding as 'utf8');
    this.#hash.update(data as string, encoding as 'utf8');
    return this;
  }
  override sign(key: unknown, encoding?: unknown): never {
    const made = signature({
      algorithm: this.#algorithm,
      key,
      digest: () => this.#hash.digest(),
      real: (known) => super.sign(known as KeyObject),
    });
    return (typeof encoding === 'string' && encoding !== 'buffer' ? made.toString(encoding as 'hex') : made) as never;
  }
}

export const signing = {
  Sign: callable(Sign),
  createSign: (algorithm: string, options?: object): Sign => new Sign(algorithm, options),
};
