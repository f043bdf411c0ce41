/**
 * The callback variants of the crypto functions. Node runs them on its thread pool, with unpredictable timing. Here the
 * result is delivered as a simulated event after a fixed delay.
 */

import realCrypto from 'node:crypto';
import { promisable, type Call } from '../../../os/isolation/callable.ts';
import { caller } from '../../../os/process.ts';
import { compute, isRefusal } from './prng.ts';

type Done = (thrown: unknown, ...values: readonly unknown[]) => void;
const real = realCrypto as unknown as Readonly<Record<string, Call | undefined>>;

/** The simulated duration of each, in µs. */
const threaded = {
  scrypt: 50_000,
  pbkdf2: 50_000,
  argon2: 50_000,
  hkdf: 50,
  generateKey: 50,
  generateKeyPair: 50_000,
  generatePrime: 50_000,
  checkPrime: 1000,
};
/** Functions that are synchronous without a callback. `before` is the number of arguments that precede it. */
const either = {
  sign: { takesUs: 500, before: 3 },
  verify: { takesUs: 100, before: 4 },
  diffieHellman: { takesUs: 100, before: 1 },
  encapsulate: { takesUs: 100, before: 1 },
  decapsulate: { takesUs: 100, before: 2 },
};

/**
 * Node throws argument errors synchronously, and passes OpenSSL's errors to the callback. Calling the
 * real function shows which kind this is; its asynchronous result is ignored.
 */
function failureOf(name: string, given: readonly unknown[], thrown: unknown): unknown {
  if (isRefusal(thrown)) throw thrown;
  compute(() => real[name]?.(...given, () => undefined));
  return thrown;
}

/** `make` computes the result synchronously. The callback is the argument at `index`. */
function later(name: string, all: readonly unknown[], index: number, make: Call | undefined, takesUs: number): unknown {
  const [given, done] = [all.slice(0, index), all.at(index) as Done];
  // Let Node throw its own error.
  if (typeof done !== 'function') return real[name]?.(...all);
  let answer: Parameters<Done>;
  try {
    const value = make?.(...given);
    const values = name === 'generateKeyPair' ? Object.values(value as Record<string, unknown>) : [value];
    answer = [name.endsWith('Prime') ? undefined : null, ...values];
  } catch (thrown) {
    answer = [failureOf(name, given, thrown)];
  }
  caller().awaits(takesUs, 'crypto', () => done(...answer));
  return undefined;
}

/** The synchronous functions of `sync`, plus their callback variants. */
export function withCallbacks(sync: Readonly<Record<string, Call | undefined>>): Readonly<Record<string, Call>> {
  const always = Object.entries(threaded).map(([name, takesUs]) => {
    const call: Call = (...given) => later(name, given, -1, sync[`${name}Sync`], takesUs);
    return [name, promisable(call, real[name])] as const;
  });
  const sometimes = Object.entries(either).map(([name, { takesUs, before }]) => {
    const call: Call = (...given) =>
      given[before] === undefined
        ? sync[name]?.(...given.slice(0, before))
        : later(name, given, before, sync[name], takesUs);
    return [name, call] as const;
  });
  return Object.fromEntries([...Object.entries(sync), ...always, ...sometimes]) as Readonly<Record<string, Call>>;
}
