/** ECDSA signatures with nonces from the seeded PRNG. OpenSSL does the curve arithmetic. */

import realCrypto, { type ECDH, type KeyObject } from 'node:crypto';
import { onceEach } from '../../../../core/memoize.ts';
import { compute, bitsOf, drawBelow, inverse, refused, toBytes, toInteger } from './prng.ts';
import { integer, partAt, sequence } from './der.ts';

export interface Curve {
  readonly order: bigint;
  /** The size of the order, in bits and in bytes. */
  readonly bits: number;
  readonly size: number;
  readonly arithmetic: ECDH;
}

const curves = new Map<string, Curve>();

/** Reads the curve's order from a key with explicit parameters. */
export const curveOf = (name: string): Curve =>
  curves.getOrInsertComputed(name, () => {
    const options = { namedCurve: name, paramEncoding: 'explicit' } as const;
    const { publicKey } = compute(() => realCrypto.generateKeyPairSync('ec', options));
    const order = toInteger(partAt(publicKey.export({ type: 'spki', format: 'der' }), 0, 0, 1, 4).body);
    const bits = bitsOf(order);
    return { order, bits, size: Math.ceil(bits / 8), arithmetic: realCrypto.createECDH(name) };
  });

/** Curve names by their encoded parameters: getting the name from Node takes as long as exporting a key. */
const names = new Map<string, string>();

/** The curve of a key. `exported` is the same key as PKCS#8. */
export function curveOfKey(key: KeyObject, exported: Buffer): Curve {
  const parameters = partAt(exported, 0, 1, 1).encoded.toString('hex');
  const name = names.get(parameters) ?? key.asymmetricKeyDetails?.namedCurve;
  if (name === undefined) throw refused('a curve that has no name');
  names.set(parameters, name);
  return curveOf(name);
}

const signerOf = onceEach((key: KeyObject) => {
  const exported = key.export({ type: 'pkcs8', format: 'der' });
  return { curve: curveOfKey(key, exported), secret: toInteger(partAt(exported, 0, 2, 0, 1).body) };
});

/** `isPlain`: encode as two fixed-size numbers (IEEE P1363), as JSON Web Tokens do, instead of DER. */
export function signDigest(key: KeyObject, digest: Buffer, isPlain: boolean): Buffer {
  const { curve, secret } = signerOf(key);
  const { order, bits, size, arithmetic } = curve;
  const tooMany = BigInt(Math.max(0, 8 * digest.length - bits));
  const message = toInteger(digest) >> tooMany;
  for (;;) {
    const nonce = drawBelow(order);
    arithmetic.setPrivateKey(toBytes(nonce, size));
    const point = arithmetic.getPublicKey();
    const r = toInteger(point.subarray(1, (point.length + 1) / 2)) % order;
    const s = (inverse(nonce, order) * (message + r * secret)) % order;
    // Extremely rare: the standard requires a new nonce then.
    if (r === 0n || s === 0n) continue;
    return isPlain ? Buffer.concat([toBytes(r, size), toBytes(s, size)]) : sequence(integer(r), integer(s));
  }
}
