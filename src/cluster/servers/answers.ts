/**
 * Detects bugs in the user's client code from its results, such as a promise that was not awaited or a missing return
 * value.
 */

import type { Json } from '../../../systems/protocol.ts';
import { describeValue } from '../../core/inputs/describe.ts';
import { isInputError } from '../../core/inputs/place.ts';
import { omitUndefined } from '../../core/omit-undefined.ts';
import { isMissingAwait, nonDataIn, tagOf } from '../../core/inputs/values.ts';

/** The methods whose results are checked. For those that must return a value, a description of it. */
const answering: Readonly<Record<string, string | null>> = {
  read: null,
  final: null,
  dequeue: null,
  sessionToken: null,
  generate: 'an id',
  txn: 'the operations, with what was read',
};

/** What is wrong with a method's result, as a clause; null if it is plain data. */
export function mistakeIn(f: string, answer: unknown): string | null {
  // Drivers often return the number of changed rows, and any result but `false` would count as a success.
  if ((f === 'cas' || f === 'transfer') && answer === 0) return `"${f}" returned 0, expected true or false`;
  // The server would get the blame for a session without its token.
  if (f === 'sessionToken' && answer === undefined)
    return `"${f}" returned undefined, expected a token or null: ${isMissingAwait}`;
  const wanted = answering[f];
  if (wanted === undefined) return answer instanceof Error ? `"${f}" returned an error: throw it` : null;
  if (wanted !== null && (answer === undefined || answer === null || Number.isNaN(answer))) {
    return `"${f}" returned ${String(answer)}, expected ${wanted}: ${isMissingAwait}`;
  }
  const found = nonDataIn(answer);
  return found === null ? null : `"${f}" returned ${found}`;
}

/** The bundled workloads don't record the results of these, so they may be whatever a driver returns. */
const unrecorded = ['write', 'append', 'add', 'broadcast', 'increment', 'enqueue', 'resumeSession'];

/** Whether the result says only that the call has succeeded, as a driver's own object does. */
export const isAcknowledgement = (f: string, answer: unknown): boolean =>
  f === 'cas' || f === 'transfer' ? answer === true : unrecorded.includes(f) && nonDataIn(answer) !== null;

/** Describes a result that a client may intend, but that does not reach the history as it is; null for any other. */
export function doubtAbout(f: string, answer: unknown): string | null {
  if (f === 'cas' || f === 'transfer')
    return typeof answer === 'boolean' || answer === 1 ? null : `${describeValue(answer)}, which counts as true`;
  if (unrecorded.includes(f)) {
    const isFailure = tagOf(answer) === 'Response' ? !(answer as Response).ok : answer === false && f === 'write';
    return isFailure ? 'a failure, which counts as a success: throw it' : null;
  }
  if (typeof answer === 'number' && !Number.isFinite(answer)) return `${answer}, which is recorded as null`;
  return f in answering ? null : nonDataIn(answer);
}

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

  /** The same for the client of a workload, whose results may be any data. */
  recordOwn(f: string, { mistake, bug }: CallResult): void {
    this.record(f, '', omitUndefined({ mistake, bug }));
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
    return `"read" always returned undefined, also after updates: ${isMissingAwait} If not, return null for a missing value`;
  }
}
