/**
 * Diffie-Hellman and ECDH key exchange. The private key comes from the seeded PRNG, and OpenSSL computes the public
 * key.
 */

import realCrypto from 'node:crypto';
import { callable } from '../../../os/isolation/callable.ts';
import { throwOrRefuse, drawBelow, toBytes, toInteger } from './prng.ts';
import { curveOf } from './ecdsa.ts';
import { drawExponent, drawGroup } from './key-pairs.ts';

type Made<Real> = (new (...given: readonly unknown[]) => Real) & { readonly prototype: Real };
const RealEcdh = realCrypto.ECDH as unknown as Made<realCrypto.ECDH>;
const RealDiffieHellman = realCrypto.DiffieHellman as unknown as Made<realCrypto.DiffieHellman>;
const RealGroup = realCrypto.DiffieHellmanGroup as unknown as Made<realCrypto.DiffieHellman>;

class ECDH extends RealEcdh {
  readonly #curve: string;
  constructor(curve: string) {
    super(curve);
    this.#curve = curve;
  }
  override generateKeys(...how: readonly unknown[]): never {
    const { order, size } = curveOf(this.#curve);
    this.setPrivateKey(toBytes(drawBelow(order), size));
    return (this.getPublicKey as (...given: readonly unknown[]) => unknown)(...how) as never;
  }
}

/** Sets a seeded private key, unless there is one. Node's `generateKeys` keeps an existing private key. */
function drawPrivateKey(side: realCrypto.DiffieHellman): void {
  try {
    side.getPrivateKey();
  } catch {
    const secret = toBytes(drawExponent(toInteger(side.getPrime())));
    // This also works for groups, on which Node does not expose the method.
    Reflect.apply(RealDiffieHellman.prototype.setPrivateKey, side, [secret]);
  }
}

function newGroup(bits: number, given: readonly unknown[]): readonly unknown[] {
  const [generator = 2] = given;
  const isRight = Number.isInteger(bits) && bits >= 512 && bits <= 10_000 && typeof generator === 'number';
  if (!isRight || generator < 2) return throwOrRefuse(() => new RealDiffieHellman(bits, ...given), 'such a group');
  return [drawGroup(bits, generator), generator];
}

class DiffieHellman extends RealDiffieHellman {
  constructor(size: unknown, ...more: readonly unknown[]) {
    super(...(typeof size === 'number' ? newGroup(size, more) : [size, ...more]));
  }
  override generateKeys(encoding?: unknown): never {
    drawPrivateKey(this);
    return super.generateKeys(encoding as 'hex') as never;
  }
}

class DiffieHellmanGroup extends RealGroup {
  override generateKeys(encoding?: unknown): never {
    drawPrivateKey(this);
    return super.generateKeys(encoding as 'hex') as never;
  }
}

export const exchange = {
  ECDH: callable(ECDH),
  DiffieHellman: callable(DiffieHellman),
  DiffieHellmanGroup: callable(DiffieHellmanGroup),
  createECDH: (curve: string): ECDH => new ECDH(curve),
  createDiffieHellman: (...given: [unknown]): DiffieHellman => new DiffieHellman(...given),
  createDiffieHellmanGroup: (name: string): DiffieHellmanGroup => new DiffieHellmanGroup(name),
  getDiffieHellman: (name: string): DiffieHellmanGroup => new DiffieHellmanGroup(name),
};
