/**
 * Detects bugs in the user's client code from its results, such as a promise that was not awaited or a missing return
 * value.
 */

import type { Json } from '../../../systems/protocol.ts';

const isMissing = 'is an "await" or a "return" missing?';

/** The methods whose results are checked. For those that must return a value, a description of it. */
const answering: Readonly<Record<string, string | null>> = {
  read: null,
  final: null,
  dequeue: null,
  sessionToken: null,
  generate: 'an id',
  txn: 'the operations, with what was read',
};

/** Objects that wrap the actual data, each with advice on how to unwrap it. */
const wrappers: ReadonlyMap<unknown, string> = new Map([
  ['Promise', `a promise: ${isMissing}`],
  ['Response', 'a Response: write "await answer.json()"'],
  ['Map', 'a Map: write "Object.fromEntries(map)"'],
  ['Set', 'a Set: write "[...set]"'],
]);

const depthMax = 4;

/** What is wrong with a method's result, as a clause; null if it is plain data. */
export function mistakeIn(f: string, answer: unknown): string | null {
  // Drivers often return the number of changed rows, and any result but `false` would count as a success.
  if ((f === 'cas' || f === 'transfer') && answer === 0) return `"${f}" returned 0, expected true or false`;
  // The server would get the blame for a session without its token.
  if (f === 'sessionToken' && answer === undefined)
    return `"${f}" returned undefined, expected a token or null: ${isMissing}`;
  const wanted = answering[f];
  if (wanted === undefined) return null;
  if (wanted !== null && (answer === undefined || answer === null || Number.isNaN(answer))) {
    return `"${f}" returned ${String(answer)}, expected ${wanted}: ${isMissing}`;
  }
  const found = nonDataIn(answer);
  return found === null ? null : `"${f}" returned ${found}`;
}

/** The first part of the value that is no plain data, with advice; null if there is none. */
export function nonDataIn(value: unknown, depth = depthMax): string | null {
  if (typeof value === 'function') return 'a function: are the parentheses of a call missing?';
  if (typeof value === 'bigint') return 'a BigInt: write "Number(value)" or "String(value)"';
  if (typeof value !== 'object' || value === null || 'toJSON' in value) return null;
  // Compare the tag, since simulated programs have a different `Response` class than Node.js.
  const wrapper = wrappers.get(Reflect.get(value, Symbol.toStringTag));
  if (wrapper !== undefined) return wrapper;
  if (depth === 0) return null;
  for (const part of Object.values(value)) {
    const found = nonDataIn(part, depth - 1);
    if (found !== null) return found;
  }
  return null;
}

/** Thrown for what is certainly wrong with the clients. The run ends without a verdict. */
export class ClientMistake extends Error {
  override readonly name = 'ClientMistake';
}

/** By name, since the user's module may have another copy of the class. */
export const isMistake = (thrown: unknown): boolean => thrown instanceof Error && thrown.name === 'ClientMistake';

/**
 * Whether an error is a bug in the client. The TypeErrors that `fetch` and others throw for network failures have a
 * `cause`.
 */
export const isBug = (thrown: unknown): boolean =>
  (thrown instanceof TypeError || thrown instanceof ReferenceError) && thrown.cause === undefined;

/** Whether the client tried to connect to loopback, where no server runs. */
export const asksItself = (reason: string): boolean => /ECONNREFUSED (127\.|::1)/.test(reason);

/** This many occurrences are not a coincidence. */
const oftenMin = 5;
/** Ending a run early takes more, since a method may throw until a key has its first value. */
const earlyMin = 20;

interface CallResult {
  readonly mistake?: string;
  /** The message of what the method threw. */
  readonly bug?: string;
  /** The method returned undefined, which a read of a missing value may do. */
  readonly isNothing?: boolean;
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
  /**
   * Detects reads that return strings where numbers were written: their count, an example, and whether there is
   * evidence against it.
   */
  #texts = 0;
  #text = '';
  #isData = false;

  /** Records the result of one call. `argument` is what the method was called with. */
  record(
    f: string,
    key: string,
    { mistake, bug, isNothing = false, value = null }: CallResult,
    argument: Json = null,
  ): void {
    if (typeof argument === 'string' && f !== 'resumeSession') this.#isData = true;
    if (f === 'read' && typeof value === 'string' && /^[-\d[{]/.test(value)) {
      this.#texts++;
      this.#text = value;
    } else if (f === 'read' && value !== null) this.#isData = true;
    if (mistake !== undefined) this.#mistake ??= mistake;
    else if (bug !== undefined) this.#bugs.set(f, { message: bug, count: (this.#bugs.get(f)?.count ?? 0) + 1 });
    else if ((f === 'read' || f === 'final') && isNothing) this.#empty += this.#updated.has(key) ? 1 : 0;
    else {
      this.#done.add(f === 'final' ? 'read' : f);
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
    if (this.#done.has('read') || this.#empty < oftenMin) return null;
    return `"read" always returned undefined, also after updates: ${isMissing} If not, return null for a missing value`;
  }
}
