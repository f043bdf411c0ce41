/**
 * A deterministic `node:crypto`: all randomness comes from the seeded PRNG, and work that Node does on its thread pool
 * is done synchronously.
 */

import realCrypto, { KeyObject } from 'node:crypto';
import type { Call } from '../../os/isolation/callable.ts';
import { caller, type Process } from '../../os/process.ts';
import { withCallbacks } from './crypto/answers.ts';
import { throwOrRefuse } from './crypto/prng.ts';
import { publicEncrypt } from './crypto/encryption.ts';
import { exchange } from './crypto/exchange.ts';
import { generateKeyPairSync, generateKeySync } from './crypto/key-pairs.ts';
import { generatePrimeSync } from './crypto/primes.ts';
import { forPrograms, refuseUrls } from './crypto/private-keys.ts';
import { random } from './crypto/random.ts';
import { sign, signing } from './crypto/signing.ts';
import { subtle } from './crypto/subtle.ts';
import type { Module } from './refused.ts';
import { deprecate } from './util.ts';

const real = realCrypto as unknown as Readonly<Record<string, Call>>;

const keys = {
  generateKeyPairSync,
  generateKeySync,
  generatePrimeSync,
  createPrivateKey: (given: unknown): KeyObject => {
    refuseUrls(given);
    return forPrograms(realCrypto.createPrivateKey(given as string));
  },
  parsePKCS12(...given: readonly unknown[]): object {
    const parsed = real['parsePKCS12']?.(...given) as { privateKey: KeyObject | null };
    if (parsed.privateKey !== null) parsed.privateKey = forPrograms(parsed.privateKey);
    return parsed;
  },
  KeyObject: new Proxy(KeyObject, {
    get: (target, name) =>
      name === 'from' ? (key: never) => forPrograms(target.from(key)) : (Reflect.get(target, name) as unknown),
  }),
};

/** These take private keys, and their results are deterministic. */
const withKeys = ['privateDecrypt', 'privateEncrypt', 'diffieHellman', 'decapsulate'].map((name) => {
  const call = (...given: readonly unknown[]): unknown => {
    for (const one of given) refuseUrls(one);
    return real[name]?.(...given);
  };
  return [name, call] as const;
});

const sync: Readonly<Record<string, unknown>> = {
  ...real,
  ...Object.fromEntries(withKeys),
  ...random,
  ...exchange,
  ...signing,
  ...keys,
  sign,
  publicEncrypt,
  // Node itself warns once per thread, so only the first run would get the warning.
  Hash: deprecate(real['Hash'] as Call, 'crypto.Hash constructor is deprecated.', 'DEP0179'),
  Hmac: deprecate(real['Hmac'] as Call, 'crypto.Hmac constructor is deprecated.', 'DEP0181'),
  encapsulate: (key: unknown) => throwOrRefuse(() => real['encapsulate']?.(key), 'encapsulate'),
};

/** One object per process, because programs may patch it. */
export const webcryptoOf = (process: Process): object =>
  process.own('webcrypto', () => {
    const { getRandomValues, randomUUID } = random;
    const own = Object.getOwnPropertyDescriptors({ getRandomValues, randomUUID, subtle });
    return Object.create(Object.getPrototypeOf(realCrypto.webcrypto) as object, own) as object;
  });

/** The exports that all processes share. */
export const common = { ...withCallbacks(sync as Readonly<Record<string, Call>>), subtle, fips: 0 };

export const crypto = (): Module => ({ ...common, webcrypto: webcryptoOf(caller()) });
