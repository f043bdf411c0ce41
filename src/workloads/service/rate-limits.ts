/**
 * Finds the operations whose rate limit the class models. For these, a 429 is a refusal that the class has to give too. For all others it
 * only says that the operation did not happen.
 */

import type { AnyPromises } from '../../definitions/operations/promises.ts';
import { whileChoosing } from '../../definitions/operations/helpers.ts';
import { attempt } from '../../core/errors.ts';
import { fieldsOf } from '../../core/json.ts';
import type { History } from '../../history/operation.ts';
import { statusIn } from './calls.ts';
import { drawArguments } from './random-calls.ts';
import { withoutRandomness } from './usable.ts';

const tooManyRequests = 429;
/** How often an operation is repeated to see whether the class limits it. */
const repeats = 2002;
const comments = /\/\*[^]*?\*\/|\/\/.*/g;
/** As an argument, or as the value of something named like a status. A price of 429 or a comparison with it is none. */
const asStatus = /(?:[(,]|(?:status|code)\w*['"]?\s*[:=])\s*429\b/i;

/** Whether the source of the method, or of a method that it calls, has the status. This finds limits that take many calls to reach. */
function namesStatus(object: object, name: string, seen = new Set<string>()): boolean {
  const method: unknown = Reflect.get(object, name);
  if (typeof method !== 'function' || seen.has(name)) return false;
  seen.add(name);
  const source = String(method).replaceAll(comments, '');
  const called = [...source.matchAll(/\bthis\.([\w$]+)\(/g)].map(([, other = '']) => other);
  return asStatus.test(source) || called.some((other) => namesStatus(object, other, seen));
}

/** Whether the method throws the status when it is called again and again. This finds errors that are defined outside the class. */
function throwsStatus(object: object, name: string, args: readonly unknown[]): boolean {
  const method = Reflect.get(object, name) as (...given: readonly unknown[]) => unknown;
  for (let call = 0; call < repeats; call++) {
    // The first half always makes the first choice, the second half the last one.
    const choices = {
      newId: () => `id${call}`,
      oneOf: (all: readonly unknown[]) => all.at(call < repeats / 2 ? 0 : -1),
    };
    try {
      const answer = whileChoosing(choices, () => method.apply(object, structuredClone([...args])));
      // The checker reports an async method.
      if (answer instanceof Promise) answer.catch(() => undefined);
    } catch (thrown) {
      if ((thrown as { readonly status?: unknown } | null)?.status === tooManyRequests) return true;
    }
  }
  return false;
}

/** The names of these operations: as `rateLimited` says, or else guessed. A class that can't be used has none: the checker says what is wrong with it. */
export function rateLimited({ promise: Class, operations }: AnyPromises): ReadonlySet<string> {
  const limited = Object.entries(operations).filter(
    ([name, operation]) =>
      operation.rateLimited ??
      attempt(() => {
        const object = withoutRandomness(() => new Class());
        const args = drawArguments(operation, 0, 0);
        return namesStatus(object, name) || withoutRandomness(() => throwsStatus(object, name, args));
      }, false),
  );
  return new Set(limited.map(([name]) => name));
}

/** Says what was guessed, if the history has a 429 whose meaning depends on it. */
export function rateLimitWarning({ operations }: AnyPromises, history: History): string | undefined {
  const guesses = new Set<string>();
  for (const { f, type, value, error = '' } of history) {
    if (type === 'invoke' || operations[f]?.rateLimited !== undefined) continue;
    if (fieldsOf(value)['refused'] === tooManyRequests)
      guesses.add(`has a rate limit for ${f}, and compared each 429 with it`);
    if (type === 'fail' && statusIn(error)?.status === tooManyRequests)
      guesses.add(`has no rate limit for ${f}, and accepted each 429`);
  }
  if (guesses.size === 0) return undefined;
  return `Clew guessed that the model ${[...guesses].join('; and that it ')}. Set "rateLimited" of the operation to say which is right.`;
}
