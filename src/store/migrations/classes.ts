/**
 * Matches the failure classes that earlier releases stored in schedules, campaigns and nights files. A class that has
 * only got shorter is converted where it is read. One that has got finer can't be, so a failure also goes by its earlier names.
 */

import type { Crash } from '../../../checkers/crashes.ts';
import { causeOfFailure } from '../../core/cause.ts';
import { describeFailure, programFailureOf, type ProgramFailure } from '../../core/crash-output.ts';
import { subclassOfOutput } from '../../core/first-error.ts';
import { isObject } from '../../core/json.ts';
import { omitUndefined } from '../../core/omit-undefined.ts';
import { isSameFailure, withoutSubclass, type FailureNames } from '../../core/subclass.ts';

/** The first releases had a program's whole output in the class of its crash. */
export function migrateClass(failure: string): string {
  const check = 'crashes: ';
  const program = failure.startsWith(check) ? programFailureOf(failure.slice(check.length)) : null;
  return program === null ? failure : check + causeOfFailure(program);
}

/** For any record with a field `failure`. */
export const withMigratedClass = <Found>(found: Found): Found =>
  isObject(found) && typeof found['failure'] === 'string'
    ? { ...found, failure: migrateClass(found['failure']) }
    : found;

/** The other classes under which an earlier release may have stored this failure. */
export function earlierNames({ failure, earlierName }: FailureNames): readonly string[] {
  // Up to 0.3.0, a broken promise of a service named no operation.
  const withoutOperation = /^(promise: [^(]+) \(.*\)$/.exec(withoutSubclass(failure))?.[1];
  // Up to 0.11.0, the workload `watch` had fewer kinds of finding.
  const ofWatch = failure
    .replace(/^watch: (?:before-start|out-of-order)/, 'watch: repeated')
    .replace(/^watch: marker-over-gap/, 'watch: missed');
  return [earlierName, withoutOperation, ofWatch === failure ? undefined : ofWatch].filter(
    (name) => name !== undefined,
  );
}

/** Whether a failure may be the one that was stored under this name. */
export const isStoredAs = (found: FailureNames | undefined, name: string): boolean =>
  found !== undefined && (isSameFailure(found.failure, name) || earlierNames(found).includes(name));

/** Releases up to 0.10 named a fault or an abort by its last lines. Those up to 0.7 parsed the message, and knew no places in Rust and Python. */
function earlierFailure({ problem, output: { native, ...output } }: ProgramFailure): ProgramFailure | null {
  if (native !== undefined) return { problem, output };
  const { exception: _, ...withoutPlace } = output;
  return programFailureOf(describeFailure({ problem, output: withoutPlace }));
}

/** The class that an earlier release gave this crash. Undefined if it is the same. */
export function earlierCrashClass({ program, subclass }: Pick<Crash, 'program' | 'subclass'>) {
  if (program === undefined) return undefined;
  const earlier = earlierFailure(program);
  if (earlier === null) return undefined;
  const isFromLog = subclass === subclassOfOutput(program.output);
  const ofLog = subclassOfOutput({ ...earlier.output, ...omitUndefined({ loggedError: program.output.loggedError }) });
  const named = { kind: causeOfFailure(earlier), ...omitUndefined({ subclass: isFromLog ? ofLog : subclass }) };
  return named.kind === causeOfFailure(program) && named.subclass === subclass ? undefined : named;
}
