/** The results of a run: a list that only grows. No result replaces another, and only an excuse can weaken one. */

import { freeName } from '../../../checkers/names.ts';
import type { Verdict } from '../../../checkers/verdict.ts';

export type Verdicts = Readonly<Record<string, Verdict>>;

/** A reason why violations may not count. */
export interface Excuse {
  /** A clause, which is stored with each violation that it applies to. */
  readonly because: string;
  /** What still counts of a verdict, which has to tell the user of the excuse. The same object if the excuse does not apply. */
  apply(verdict: Verdict, check: string): Verdict;
}

interface ResultOptions {
  /** A pass without a warning appears only in the list of checks. */
  readonly isQuiet?: boolean;
  /** The list of checks leaves it out. */
  readonly isUnlisted?: boolean;
  /** Applies to this result alone. */
  readonly excuse?: Excuse | undefined;
}

interface Result {
  readonly check: string;
  /** That of its check, with a number if an earlier result has it. */
  readonly name: string;
  readonly isQuiet: boolean;
  readonly isUnlisted: boolean;
  verdict: Verdict & { readonly excused?: readonly { readonly violation: string; readonly because: string }[] };
}

export class Results {
  /** By checker, ms of real time. */
  readonly tookMs: Record<string, number> = {};
  readonly #list: Result[] = [];

  constructor(verdicts: Verdicts = {}) {
    this.addAll(verdicts);
  }

  /** A check that does not apply has no verdict, and adds nothing. */
  add(check: string, verdict: Verdict | null | undefined, options: ResultOptions = {}): void {
    const { isQuiet = false, isUnlisted = false, excuse } = options;
    if (verdict === null || verdict === undefined) return;
    const taken = this.#list.map(({ name }) => name);
    const result = { check, name: freeName(check, taken), isQuiet, isUnlisted, verdict };
    this.#list.push(result);
    if (excuse !== undefined) mark(result, excuse);
  }

  addAll(verdicts: Verdicts): void {
    for (const [check, verdict] of Object.entries(verdicts)) this.add(check, verdict);
  }

  has(check: string): boolean {
    return this.#list.some((result) => result.check === check);
  }

  /** Tries the excuse on each result so far, and returns whether it has applied to any. */
  excuse(excuse: Excuse): boolean {
    return this.#list.filter((result) => mark(result, excuse)).length > 0;
  }

  /** Changes the wording of the results that are no pass. */
  annotate(wording: (verdict: Verdict, check: string) => Pick<Verdict, 'reason' | 'advice'>): void {
    for (const result of this.#list) {
      const { verdict, check } = result;
      if (verdict.valid !== true) result.verdict = { ...verdict, ...wording(verdict, check), valid: verdict.valid };
    }
  }

  /** Those for the list of checks, which also has the checks that had nothing to judge. */
  listed(): Verdicts {
    return byName(this.#list.filter(({ isUnlisted }) => !isUnlisted));
  }

  /** Those that decide the run's verdict, as `results.json` has them. */
  verdicts(): Verdicts {
    return byName(this.#list.filter(isReported));
  }
}

function mark(result: Result, excuse: Excuse): boolean {
  const { verdict, check } = result;
  const rest = excuse.apply(verdict, check);
  if (rest === verdict) return false;
  const { valid, reason: violation = check, excused = [] } = verdict;
  result.verdict = valid === false ? { ...rest, excused: [...excused, { violation, because: excuse.because }] } : rest;
  return true;
}

function isReported({ verdict: { valid, isChecked, warning }, isQuiet }: Result): boolean {
  if (valid === false) return true;
  return isChecked !== false && !(isQuiet && valid === true && warning === undefined);
}

const byName = (results: readonly Result[]): Verdicts =>
  Object.fromEntries(results.map(({ name, verdict }) => [name, verdict]));
