/**
 * Detects bugs in the user's client code from its results, such as a promise that was not awaited or a missing return
 * value.
 */

import type { Json } from '../../definitions/protocol.ts';
import { messageOf } from '../../core/errors.ts';
import { isInputError } from '../../core/inputs/place.ts';
import { isMissingAwait } from '../../core/inputs/values.ts';

/** Thrown for what is certainly wrong with the clients. The run ends without a verdict. */
export class ClientMistake extends Error {
  override readonly name = 'ClientMistake';
}

/** By name, since the user's module may have another copy of the class. */
export const isMistake = (thrown: unknown): boolean =>
  isInputError(thrown) || (thrown instanceof Error && thrown.name === 'ClientMistake');

/**
 * Whether an error is a bug in the client. The TypeErrors that `fetch` and others throw for network failures have a
 * `cause`.
 */
export const isBug = (thrown: unknown): boolean =>
  (thrown instanceof TypeError || thrown instanceof ReferenceError) && thrown.cause === undefined;

/** The error's message with its cause, since `fetch failed` alone says nothing. */
export function reasonOf(thrown: unknown): string {
  const cause = thrown instanceof Error ? thrown.cause : undefined;
  return cause === undefined ? messageOf(thrown) : `${messageOf(thrown)} (${messageOf(cause)})`;
}

/** Whether the client tried to connect to loopback, where no server runs. */
export const asksItself = (reason: string): boolean => /ECONNREFUSED (127\.|::1)/.test(reason);

/** This many occurrences are not a coincidence. */
const oftenMin = 5;
/** Ending a run early takes more, since a method may throw until a key has its first value. */
const earlyMin = 20;

/** See `Invoked`. */
interface CallResult {
  readonly mistake?: string;
  readonly bug?: string;
  readonly read?: 'value' | 'nothing';
  readonly value?: Json;
}

/** Tracks the results of all clients of a run. */
export class Answers {
  /** The messages of all errors other than `Refused`. */
  readonly thrownErrors = new Set<string>();
  #mistake: string | null = null;
  readonly #updated = new Set<string>();
  readonly #done = new Set<string>();
  /** By method: the errors since its last successful call. */
  readonly #bugs = new Map<string, { readonly message: string; readonly count: number }>();
  #empty = 0;
  #hasRead = false;
  /**
   * Detects reads that return strings where numbers were written: their count, an example, and whether there is
   * evidence against it.
   */
  #texts = 0;
  #text = '';
  #isData = false;

  /** Records the result of one call. `argument` is what the method was called with. */
  record(f: string, key: string, { mistake, bug, read, value = null }: CallResult, argument: Json = null): void {
    if (typeof argument === 'string' && f !== 'resumeSession') this.#isData = true;
    if (read !== undefined && typeof value === 'string' && /^[-\d[{]/.test(value)) {
      this.#texts++;
      this.#text = value;
    } else if (read !== undefined && value !== null) this.#isData = true;
    if (mistake !== undefined) this.#mistake ??= mistake;
    else if (bug !== undefined) this.#bugs.set(f, { message: bug, count: (this.#bugs.get(f)?.count ?? 0) + 1 });
    else if (read === 'nothing') this.#empty += this.#updated.has(key) ? 1 : 0;
    else {
      this.#hasRead ||= read !== undefined;
      this.#done.add(f);
      this.#updated.add(key);
      this.#bugs.delete(f);
    }
  }

  report(mistake: string): void {
    this.#mistake ??= mistake;
  }

  /** The part of `problem` that need not wait for the end of the run. */
  earlyProblem(): string | null {
    return this.#mistake ?? this.#alwaysThrew(earlyMin);
  }

  /**
   * Reports a method that worked at first, and has only thrown since. A service's `call` is excluded: it covers all
   * operations, and the responses of a stuck service may well cause such errors.
   */
  stallingProblem(): string | null {
    for (const [f, { message, count }] of this.#bugs)
      if (count >= oftenMin && f !== 'call') return `the last ${count} calls of "${f}" threw an error: ${message}`;
    return null;
  }

  #alwaysThrew(timesMin: number): string | null {
    for (const [f, { message, count }] of this.#bugs) {
      if (count < timesMin || this.#done.has(f)) continue;
      const help = asksItself(message)
        ? ': connect to the "host" that is passed to "client", where the server runs'
        : '';
      return `"${f}" always threw an error: ${message}${help}`;
    }
    return null;
  }

  /** What is wrong with the clients, in a sentence; null if nothing is. */
  problem(): string | null {
    const certain = this.#mistake ?? this.#alwaysThrew(oftenMin);
    if (certain !== null) return certain;
    if (this.#texts >= oftenMin && !this.#isData)
      return `"read" always returned a string, such as ${JSON.stringify(this.#text.slice(0, 40))}, where numbers were written: write "await answer.json()"`;
    if (this.#hasRead || this.#empty < oftenMin) return null;
    return `"read" always returned undefined, also after updates: ${isMissingAwait} If not, return null for a missing value`;
  }
}
