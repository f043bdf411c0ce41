/** The option `--require-checks`: which checks have to run in some run of a test or campaign, or there is no verdict. */

import { checkKinds, type CheckKind, type CheckSubject, type SkippedCheck } from '../../checkers/checks.ts';
import { unknownName, UsageError } from '../core/errors.ts';

/** One entry of the option: `all`, a kind, or `kind:name`. With a minus before it, it makes an exception. */
interface Selector {
  readonly isException: boolean;
  readonly kind: CheckKind | 'all';
  readonly name: string | undefined;
}

function selectorOf(entry: string): Selector {
  const [, minus, word = '', name] = /^(-?)([^:]*)(?::(.*))?$/s.exec(entry) ?? [];
  const kinds = ['all', ...checkKinds] as const;
  const kind = kinds.find((one) => one === word);
  if (kind === undefined) throw unknownName('kind of check in --require-checks', word, kinds);
  if (name === '' || (kind === 'all' && name !== undefined))
    throw new UsageError(`--require-checks ${entry}: expected a kind and a name, such as operation:cas`);
  return { isException: minus === '-', kind, name };
}

/** Returns the entries. Throws a UsageError for a wrong one. */
export function checkRequired(entries: readonly string[] = []): readonly string[] {
  const selectors = entries.map(selectorOf);
  if (selectors.every(({ isException }) => isException) && selectors.some(({ name }) => name === undefined))
    throw new UsageError(
      `--require-checks ${entries.join(',')} has only exceptions: begin with "all" or with a kind, or name the check to waive, as in -claim:replicas-agree`,
    );
  return entries;
}

/** A name also stands for its check in each workload, such as `cas (register)`. */
const matches = ({ kind, name }: Pick<Selector, 'kind' | 'name'>, check: CheckSubject): boolean =>
  (kind === 'all' || kind === check.kind) &&
  (name === undefined || check.name === name || check.name.startsWith(`${name} (`));

/** Marks the checks that the entries select as required. One that is required anyway stays so, unless an exception has its name. */
export function withRequired<One extends CheckSubject>(
  checks: readonly One[],
  entries: readonly string[],
): readonly One[] {
  const selectors = entries.map(selectorOf);
  return checks.map((check) => {
    const matching = selectors.filter((selector) => matches(selector, check));
    if (matching.some(({ isException, name }) => isException && name !== undefined))
      return { ...check, isRequired: false };
    return matching.length > 0 && !matching.some(({ isException }) => isException)
      ? { ...check, isRequired: true }
      : check;
  });
}

/** The option that waives these required checks, in each workload. */
export function waiverOf(checks: readonly CheckSubject[]): string {
  const entries = [...new Set(checks.map(({ kind, name }) => `-${kind}:${name.replace(/ \(.*\)$/s, '')}`))].join(',');
  return `--require-checks ${/^[\w:.#,-]+$/.test(entries) ? entries : JSON.stringify(entries)}`;
}

/** The checks that the entries name, and that are not among `checks`. A misspelt name must not pass. */
export function absentChecks(checks: readonly CheckSubject[], entries: readonly string[]): readonly SkippedCheck[] {
  return entries.map(selectorOf).flatMap(({ isException, kind, name }) => {
    if (isException || kind === 'all' || name === undefined || checks.some((check) => matches({ kind, name }, check)))
      return [];
    return { kind, name, isRequired: true, reason: 'no run had a check of that name, or anything for it to judge' };
  });
}
