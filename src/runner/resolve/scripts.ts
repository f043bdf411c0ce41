/** What a script of faults means for the options of a test. */

import type { FaultKind } from '../../../nemesis/fault.ts';
import { survivedFaults } from '../../../nemesis/index.ts';
import type { Definition } from '../../definitions/definition.ts';
import { UsageError } from '../../core/errors.ts';
import { recoveryMs } from './recovery-time.ts';
import { defaults, type TestOptions } from './test-options.ts';

export const scriptsOfSystem = (system: Definition): readonly string[] =>
  survivedFaults(system).flatMap(({ name, script }) => (script === undefined ? [] : name));

/** A system that lists only scripts gets the first of them. */
export function defaultFaults(system: Definition): readonly string[] {
  const scripts = scriptsOfSystem(system);
  return scripts.length > 0 && scripts.length === system.survives.length ? scripts.slice(0, 1) : ['all'];
}

/** Whether a script is the schedule of the test. Among the default faults it is left out. */
export const isScripted = (options: TestOptions, faults: readonly FaultKind[]): boolean =>
  faults.some(({ script }) => script !== undefined) &&
  options.faults?.[0] !== 'all' &&
  (options.faults !== undefined || faults.length === 1);

/** Extends the default time limit to one round. Throws a UsageError for options that contradict the script. */
export function withTimeForScript(options: TestOptions, faults: readonly FaultKind[]): TestOptions {
  const { name = '', takesMs = 0 } = faults.find(({ script }) => script !== undefined) ?? {};
  if (!isScripted(options, faults)) return options;
  const refuse = (why: string): never => {
    throw new UsageError(`the script ${name} ${why}`);
  };
  if (faults.length > 1) refuse('is the whole schedule of a test: name it alone, or give it the other faults as steps');
  if (options.faultIntervalS !== undefined) refuse('has its own times, so --fault-interval does not apply');
  let neededS = Math.ceil(takesMs / 1000);
  while (1000 * neededS - recoveryMs(neededS) < takesMs) neededS++;
  if (options.timeLimitS === undefined) return { ...options, timeLimitS: Math.max(neededS, defaults.timeLimitS) };
  return options.timeLimitS >= neededS
    ? options
    : refuse(`does not fit into so short a run: ask for --time-limit ${neededS}`);
}
