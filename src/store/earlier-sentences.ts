/** Recovers fields that runs and campaigns up to release 0.7 stored only within a sentence. These patterns never change. */

import type { Finding } from '../../checkers/finding.ts';
import type { ProgramFailure } from '../core/crash-output.ts';
import { omitUndefined } from '../core/omit-undefined.ts';

/** Adds `brief` to a finding that needs one. */
export function withEarlierBrief(finding: Finding): Finding {
  const { kind, reason, steps = [] } = finding;
  const repeated = kind === 'no-progress' && steps.length > 0 ? /(?<= healed): .*/s : /; possible states?: .*/s;
  return finding.brief === undefined && repeated.test(reason)
    ? { ...finding, brief: reason.replace(repeated, '') }
    : finding;
}

/** `Crash.isStarting`. */
export const earlierIsStarting = (message: string): boolean => message.includes(' while it was still starting');

/** The `error` of a run that broke. */
export const earlierError = (reason: string): string => reason.replace(/^the run broke: /, '');

/** The `verb` of a trace record of the kind `file`. */
export const earlierVerb = (name: string): string | undefined => name.split(' ', 1)[0];

const knownEnd = /^(?<problem>[^]*?): its (?:uncaught error: (?<uncaught>[^]*)|earlier output: [^]*)$/;
const lastOutput = /^(?<problem>[^]*?): (?:its first error: (?<firstError>[^]*?); )?its last words: (?<last>[^]*)$/;

/** `Crash.program`. It takes each ` | ` within a line for the end of that line. Null if the message quotes no output. */
export function earlierProgramFailure(message: string): ProgramFailure | null {
  const { problem, uncaught, firstError, last } = (knownEnd.exec(message) ?? lastOutput.exec(message))?.groups ?? {};
  if (problem === undefined) return null;
  if (last !== undefined) return { problem, output: { last: last.split(' | '), ...omitUndefined({ firstError }) } };
  return { problem, output: uncaught === undefined ? { last: [], isStale: true } : { last: [], uncaught } };
}
