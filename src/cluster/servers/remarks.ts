/**
 * Carries what the client process learns about the user's code to the control process: mistakes, doubts, warnings,
 * and the settings, callbacks and methods that were used. They travel with the next response, so they add no call to a run.
 */

import { isInputError } from '../../core/inputs/place.ts';
import { settingReadsOf } from '../../core/inputs/setting-reads.ts';
import { warnings, warnOnce } from '../../core/inputs/warnings.ts';
import { isObject } from '../../core/json.ts';
import type { Doubt } from '../cluster.ts';

interface Remarks {
  readonly mistake?: string;
  readonly warnings: readonly (readonly [key: string, text: string])[];
  readonly settings: readonly string[];
  readonly callbacks: readonly string[];
  readonly methods: readonly string[];
  readonly doubts?: readonly Doubt[];
}

/** What the client process has used so far: the paths of the definition's callbacks, and the names of the clients' methods. */
export interface UsedCode {
  readonly callbacks: Set<string>;
  readonly methods: Set<string>;
  /** What that code has left open. */
  readonly doubts: Doubt[];
}

export const nothingUsed = (): UsedCode => ({ callbacks: new Set(), methods: new Set(), doubts: [] });

const field = 'clew:remarks';

/** For the client process: `answer`, with the news in its results. */
export function sendingRemarks<Call>(
  system: string,
  used: UsedCode,
  answer: (call: Call) => Promise<unknown>,
): typeof answer {
  const reads = settingReadsOf(system);
  // The control process has loaded the same definition, and so has the warnings up to here.
  let sentWarnings = warnings.size;
  let sentUses = 0;
  const withRemarks = (result: unknown, more?: Pick<Remarks, 'mistake'>): unknown => {
    const uses = reads.size + used.callbacks.size + used.methods.size + used.doubts.length;
    if (more === undefined && warnings.size === sentWarnings && uses === sentUses) return result;
    const remarks: Remarks = {
      ...more,
      warnings: [...warnings].slice(sentWarnings),
      settings: [...reads],
      callbacks: [...used.callbacks],
      methods: [...used.methods],
      ...(used.doubts.length > 0 && { doubts: used.doubts }),
    };
    [sentWarnings, sentUses] = [warnings.size, uses];
    return { [field]: remarks, result };
  };
  const withMistake = (thrown: unknown): unknown => {
    if (!isInputError(thrown)) throw thrown;
    return withRemarks(null, { mistake: thrown.message });
  };
  return (call) => answer(call).then(withRemarks, withMistake);
}

/** For the control process: takes the remarks out of a response. */
export function takeRemarks<Result>(
  system: string,
  used: UsedCode,
  response: Result,
  onMistake: (message: string) => never,
): Result {
  if (!isObject(response) || !(field in response)) return response;
  const remarks = response[field] as Remarks;
  for (const [key, text] of remarks.warnings) warnOnce(text, key);
  for (const name of remarks.settings) settingReadsOf(system).add(name);
  for (const path of remarks.callbacks) used.callbacks.add(path);
  for (const name of remarks.methods) used.methods.add(name);
  used.doubts.push(...(remarks.doubts ?? []).slice(used.doubts.length));
  return remarks.mistake === undefined ? ((response['result'] ?? null) as Result) : onMistake(remarks.mistake);
}
