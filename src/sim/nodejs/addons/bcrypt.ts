/** Replaces the native addon of `bcrypt` with `bcryptjs`. */

import type { PasswordHashes } from '../loader/password-hashes.ts';
import type { MakeAddon } from './index.ts';
import { later, type Done } from './later.ts';

interface Bcryptjs {
  hashSync(text: string, salt: string): string;
  encodeBase64(bytes: Uint8Array, length: number): string;
}

/** Simulated duration of a hash at cost 0, in ms. It doubles with each step: about 65 ms at the default cost of 10. */
const leastMs = 0.0625;
const roundsOf = (text: string): number => Number(/^\$2[ab]?\$(\d\d)\$/.exec(text)?.[1] ?? NaN);
const isSalt = (text: string): boolean => roundsOf(text) >= 4 && roundsOf(text) <= 31 && /\$.{22,}$/.test(text);

export const makeAddon: MakeAddon = (load) => {
  const { hashSync, encodeBase64 } = load('bcryptjs') as Bcryptjs;
  const shared = Reflect.get(globalThis, Symbol.for('clew.passwordHashes')) as PasswordHashes | undefined;
  /** A cache: a password is hashed when it is set, and again each time it is checked. */
  const known = new Map<string, string>();

  const hash = (data: string | Buffer, salt: string): string => {
    if (!isSalt(salt)) throw new Error('Invalid salt. Salt must be in the form of: $Vers$log2(NumRounds)$saltvalue');
    const text = Buffer.from(data as string).toString();
    if (typeof data !== 'string' && !Buffer.from(text).equals(data))
      throw new Error("bcrypt of bytes that are not UTF-8 can't be simulated");
    const key = `${salt.slice(0, 29)} ${text}`;
    return known.getOrInsertComputed(key, () => hashSync(text, salt));
  };
  const saltOf = (minor: string, rounds: number, seed: Buffer): string =>
    `$2${minor}$${String(Math.min(31, Math.max(4, rounds))).padStart(2, '0')}$${encodeBase64(shared?.nextSalt() ?? seed, 16)}`;
  const compare = (data: string | Buffer, hashed: string): boolean => isSalt(hashed) && hash(data, hashed) === hashed;
  const takesMs = (salt: string): number => (isSalt(salt) ? leastMs * 2 ** roundsOf(salt) : 0);

  return {
    gen_salt_sync: saltOf,
    gen_salt: (minor: string, rounds: number, seed: Buffer, done: Done): void =>
      later(0, () => saltOf(minor, rounds, seed), done),
    encrypt_sync: hash,
    encrypt: (data: string | Buffer, salt: string, done: Done): void =>
      later(takesMs(salt), () => hash(data, salt), done),
    compare_sync: compare,
    compare: (data: string | Buffer, hashed: string, done: Done): void =>
      later(takesMs(hashed), () => compare(data, hashed), done),
    get_rounds(hashed: string) {
      const rounds = roundsOf(hashed);
      if (!(rounds > 0)) throw new Error('invalid hash provided');
      return rounds;
    },
  };
};
