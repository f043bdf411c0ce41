/** The randomness of `node:crypto` comes from the seed, and OpenSSL accepts the resulting keys and signatures. */

// @module-tag long

import realCrypto, { type SignKeyObjectInput, type VerifyKeyObjectInput } from 'node:crypto';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { watchLeaks, type Leak } from '../../../src/sim/os/isolation/leaks.ts';
import { common } from '../../../src/sim/nodejs/modules/crypto.ts';
import { stubsFor } from '../../../src/sim/nodejs/support/index.ts';
import { simulated } from './programs.ts';

const program = fileURLToPath(new URL('./crypto/keys.mjs', import.meta.url));

interface Said {
  readonly hash?: string | null;
  readonly key?: string;
  readonly options?: Omit<SignKeyObjectInput & VerifyKeyObjectInput, 'key'>;
  readonly signature?: string;
  readonly secret?: string;
  readonly private?: string;
  readonly prime?: string;
}

/** What OpenSSL makes of it. */
function checked({ hash = null, key = '', options = {}, signature, secret, private: pem, prime }: Said): unknown {
  const asked = { key, ...options } as never;
  if (signature !== undefined) {
    return realCrypto.verify(hash, Buffer.from('a message'), asked, Buffer.from(signature, 'base64'));
  }
  if (secret !== undefined) {
    return realCrypto.privateDecrypt(asked, Buffer.from(secret, 'base64')).toString().startsWith('a message');
  }
  if (pem !== undefined) return realCrypto.createPrivateKey({ key: pem, passphrase: 'secret' }).type === 'private';
  return prime === undefined || realCrypto.checkPrimeSync(BigInt(prime));
}

test('the same seed gives the same keys, signatures and secrets, and another seed gives others', async () => {
  const [first, again, other] = [
    await simulated(program),
    await simulated(program),
    await simulated(program, { seed: 2 }),
  ];
  expect(first.how).toBe('code 0');
  expect(again).toEqual(first);
  expect(other.lines.length).toBe(first.lines.length);
  expect(other.lines.filter((line) => first.lines.includes(line))).toEqual([]);
  for (const line of [...first.lines, ...other.lines]) {
    expect(checked(JSON.parse(line.slice(line.indexOf('{'))) as Said), line).toBe(true);
  }
});

const real = realCrypto as unknown as Readonly<Record<string, unknown>>;
const functions = Object.keys(real).filter((name) => typeof real[name] === 'function');

test("operations that need OpenSSL's own randomness are refused by name, with an error for the caller", async () => {
  const { lines, how } = await simulated(fileURLToPath(new URL('./crypto/refused.mjs', import.meta.url)));
  expect(how).toBe('code 0');
  expect(lines.filter((line) => line.endsWith("can't be simulated"))).toEqual([
    "crypto: new keys of type dsa can't be simulated",
    "crypto: new keys of type slh-dsa-sha2-128f can't be simulated",
    "crypto: signatures like this with keys of type ml-dsa-44 can't be simulated",
    "crypto: signatures like this with keys of type ml-dsa-44 can't be simulated",
    "crypto: a private key given as a URL can't be simulated",
    "crypto: encapsulate can't be simulated",
    "crypto.setEngine can't be simulated",
    "crypto: subtle.encapsulateBits with ML-KEM-768 can't be simulated",
  ]);
});

test('no crypto call of a program uses the real thread pool', async () => {
  const leaks: Leak[] = [];
  const stop = watchLeaks((leak) => void leaks.push(leak));
  await simulated(program);
  stop();
  expect(leaks).toEqual([]);
});

test('every function of node:crypto that takes a callback is covered', () => {
  const taking = functions.filter((name) => /\bcallback\b/.test(String(real[name])));
  expect(taking.toSorted()).toEqual([
    ...['argon2', 'checkPrime', 'decapsulate', 'diffieHellman', 'encapsulate', 'generateKey', 'generateKeyPair'],
    ...['generatePrime', 'hkdf', 'pbkdf2', 'randomBytes', 'randomFill', 'randomInt', 'scrypt', 'sign', 'verify'],
  ]);
  const own = common as Readonly<Record<string, unknown>>;
  expect(taking.filter((name) => own[name] === real[name])).toEqual([]);
  expect(Object.keys(stubsFor('crypto', real))).toEqual(['setEngine', 'setFips']);
});
