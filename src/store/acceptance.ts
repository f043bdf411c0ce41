/** Known failures that a project accepts. They are counted and shown, but fail no command. */

import { UsageError, unknownName } from '../core/errors.ts';
import { fieldsOf, isObject, listOf, type Json } from '../core/json.ts';
import { causeIn, coversCause, withoutCause, withoutSubclass } from '../core/subclass.ts';

/** An entry of `accept` in `clew.config.ts`. */
export interface Acceptance {
  /** The class of the failure, as Clew prints it. `*` stands for any text. A class covers its subclasses. */
  readonly failure: string;
  /** Why it is accepted, such as the address of an issue. */
  readonly reason: string;
  /** The `name` of the system that it applies to. Absent: every system. */
  readonly system?: string;
}

/** The accepted failures of one run. */
export interface AcceptedFailures {
  /** Each class, with the reason for accepting it. */
  readonly failures: readonly { readonly failure: string; readonly reason: string }[];
  /** The checkers whose failures are all accepted. */
  readonly checkers: readonly string[];
}

/** Reads `accepted` of a stored run, which may have come from anywhere. */
export function acceptedIn(results: object | null): AcceptedFailures {
  const { failures, checkers } = fieldsOf(fieldsOf(results as Json)['accepted']);
  return {
    failures: listOf(failures)
      .map(fieldsOf)
      .flatMap(({ failure, reason }) =>
        typeof failure === 'string' && typeof reason === 'string' ? [{ failure, reason }] : [],
      ),
    checkers: listOf(checkers).filter((name) => typeof name === 'string'),
  };
}

/** Whether the class is `pattern`, in which `*` stands for any text. */
export function fitsPattern(pattern: string, failure: string): boolean {
  const [head = '', ...parts] = pattern.split('*');
  const tail = parts.pop();
  if (tail === undefined) return failure === pattern;
  if (!failure.startsWith(head)) return false;
  let from = head.length;
  for (const part of parts) {
    const at = failure.indexOf(part, from);
    if (at < 0) return false;
    from = at + part.length;
  }
  return failure.slice(from).endsWith(tail);
}

/** A pattern for `(POST /graphql)` covers every operation at that path, such as `(POST /graphql AddItem)`. */
const matchesClass = (pattern: string, failure: string): boolean =>
  [
    withoutCause(failure),
    withoutSubclass(failure),
    withoutCause(failure).replace(/(\(POST \/\S*) [\w+]+\)$/, '$1)'),
  ].some((name) => fitsPattern(withoutCause(pattern), name));

/** An entry with a cause never matches a failure whose cause is unknown. */
function matches(pattern: string, failure: string): boolean {
  const [accepted, found] = [causeIn(pattern), causeIn(failure)];
  return (
    matchesClass(pattern, failure) && (accepted === undefined || (found !== undefined && coversCause(accepted, found)))
  );
}

/** Whether a failure without a cause is not accepted, but would be with the right one. */
export const dependsOnCause = (all: readonly Acceptance[], failure: string): boolean =>
  causeIn(failure) === undefined &&
  acceptanceOf(all, failure) === undefined &&
  all.some((one) => matchesClass(one.failure, failure));

/** Whether this pattern may match some class of the checker `check`. */
export function mayMatchCheck(pattern: string, check: string): boolean {
  const [, name = '', next] = /^([^:›*]*)(.?)/.exec(pattern) ?? [];
  return next === '*' ? check.startsWith(name.trim()) : check === name.trim();
}

/** The acceptances that apply to the system with this name. */
export const acceptedFor = (all: readonly Acceptance[], name: string): readonly Acceptance[] =>
  all.filter(({ system = name }) => system === name);

/** The first acceptance that matches this class of failure. */
export const acceptanceOf = (all: readonly Acceptance[], failure: string): Acceptance | undefined =>
  all.find((one) => matches(one.failure, failure));

/** The acceptances that match none of these classes, whatever their unknown causes are. */
export const unmatched = (all: readonly Acceptance[], failures: readonly string[]): readonly Acceptance[] =>
  all.filter((one) => !failures.some((name) => matches(one.failure, name) || dependsOnCause([one], name)));

export const describeUnmatched = ({ failure }: Acceptance): string =>
  `no run had the accepted failure "${failure}": if it is fixed, remove it from "accept"`;

/** The entry of `accept` for this class, and where it belongs. */
export const howToAccept = (failure: string): string =>
  `in clew.config.ts: accept: [{ failure: ${JSON.stringify(failure)}, reason: "…" }]`;

const fields = ['failure', 'reason', 'system'];
const example = `{ failure: 'errors: server error (book)', reason: 'issue 12' }`;

/** Validates the value of `accept`. Throws a UsageError that begins with `where`. */
export function parseAcceptances(value: unknown, where: string): readonly Acceptance[] {
  if (!Array.isArray(value)) throw new UsageError(`${where}: expected a list, such as [${example}]`);
  for (const [index, entry] of (value as readonly unknown[]).entries()) {
    const refuse = (why: string): UsageError => new UsageError(`${where}[${index}]: ${why}`);
    if (!isObject(entry)) throw refuse(`expected an object, such as ${example}`);
    const strange = Object.keys(entry).find((name) => !fields.includes(name));
    if (strange !== undefined) throw refuse(unknownName('field', strange, fields).message);
    const isText = (name: string): boolean => typeof entry[name] === 'string' && entry[name].trim() !== '';
    if (!isText('failure'))
      throw refuse('"failure" has to be a class as Clew prints it, in which * stands for any text');
    if (!isText('reason')) throw refuse('"reason" has to say why the failure is accepted');
    if (entry['system'] !== undefined && !isText('system')) throw refuse('"system" has to be the name of a system');
  }
  return value as readonly Acceptance[];
}
