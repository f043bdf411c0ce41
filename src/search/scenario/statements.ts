/**
 * The assertions of a scenario, immediate or eventual. Each also fails if the system has violated a guarantee
 * meanwhile.
 */

import { millisecondsOf, type Duration } from './duration.ts';
import type { Waiting } from './waiting.ts';
import { Assertions } from './awaited.ts';
import { UsageError } from '../../core/errors.ts';
import { ignoreRejection, isPromiseLike } from '../../core/inputs/values.ts';

/** What every scenario asserts implicitly. Programs may compare `statement` with it. */
const noViolation = 'every promise of the system is kept';

/**
 * A failed assertion of a scenario, or a violated guarantee of the system. The message has the assertion, the time, and
 * the transcript so far.
 */
export class ScenarioError extends Error {
  override readonly name = 'ScenarioError';
  readonly statement: string;
  /** When, in ms of virtual time. */
  readonly atMs: number;
  readonly transcript: string;

  constructor(statement: string, why: string, atMs: number, transcript: string, transactions = '') {
    const text = transactions === '' ? transcript : `${transcript}\n${transactions}`;
    super(
      `${statement === noViolation ? 'a guarantee was violated' : statement}: ${why}\n\nThat was at ${atMs.toFixed(1)} ms. What happened until then:\n\n${text}`,
    );
    this.statement = statement;
    this.atMs = atMs;
    this.transcript = transcript;
  }
}

/** Thrown instead of a ScenarioError inside `until`, where a failed assertion means "keep waiting". */
class NotYet extends Error {
  override readonly name = 'NotYet';
}

export interface Statements {
  /** Asserts a statement. `problem` says why it does not hold, or is null. */
  claim(statement: string, problem: string | null): void;
  /** Throws if the system has violated a guarantee. */
  checkFindings(): void;
  /** The assertions that take time. */
  readonly assertions: Assertions;
  /** See `Scenario.until`. */
  until<T>(what: string, condition: () => T, within: Duration): Promise<Exclude<T, false>>;
}

export interface StatementsOptions {
  readonly wait: Waiting;
  readonly nowMs: () => number;
  /** Adds a passed assertion to the transcript. */
  readonly write: (statement: string) => void;
  /** The transcript so far. */
  readonly text: () => string;
  /** The overlapping transactions so far, side by side. */
  readonly transactions: () => string;
  /** The violations so far; the list grows. */
  readonly findings: readonly string[];
}

export function statements({ wait, nowMs, write, text, transactions, findings }: StatementsOptions): Statements {
  /** Inside `until`: the assertions that passed in this attempt. Otherwise null. */
  let holding: string[] | null = null;

  const fail = (statement: string, why: string): never => {
    throw new ScenarioError(statement, why, nowMs(), text(), transactions());
  };
  const checkFindings = (): void => {
    const [first] = findings;
    if (first !== undefined) fail(noViolation, first);
  };
  return {
    claim(statement, problem) {
      if (holding !== null) {
        if (problem !== null) throw new NotYet(problem);
        holding.push(statement);
        return;
      }
      checkFindings();
      if (problem !== null) fail(statement, problem);
      write(statement);
    },
    checkFindings,
    assertions: new Assertions(),
    async until(what, condition, within) {
      let why = 'it did not come true';
      const look = () => {
        holding = [];
        try {
          const value = condition();
          if (isPromiseLike(value)) {
            ignoreRejection(value);
            throw new UsageError('the condition of t.until returned a promise: make it synchronous');
          }
          // A condition of only assertions returns nothing, but so does a `find` without a match.
          const isUnmet = value === false || ((value ?? null) === null && holding.length === 0);
          return isUnmet && findings.length === 0 ? null : { value, statements: holding };
        } catch (thrown) {
          if (!(thrown instanceof NotYet)) throw thrown;
          why = thrown.message;
          return findings.length === 0 ? null : { value: null, statements: [] };
        } finally {
          holding = null;
        }
      };
      const found = await wait.until(look, millisecondsOf(within));
      checkFindings();
      if (found === null) return fail(what, `${why} within ${String(within)}`);
      for (const statement of found.statements) write(statement);
      return found.value as Exclude<ReturnType<typeof condition>, false>;
    },
  };
}
