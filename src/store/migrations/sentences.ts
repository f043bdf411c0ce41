/** Up to 0.7.0, a crash was stored only as a sentence. These patterns never change. */

import type { ProgramFailure } from '../../core/crash-output.ts';
import { omitUndefined } from '../../core/omit-undefined.ts';

const knownEnd = /^(?<problem>[^]*?): its (?:uncaught error: (?<uncaught>[^]*)|earlier output: [^]*)$/;
const lastOutput = /^(?<problem>[^]*?): (?:its first error: (?<firstError>[^]*?); )?its last words: (?<last>[^]*)$/;

/** `Crash.program`. It takes each ` | ` within a line for the end of that line. Null if the message quotes no output. */
export function programFailureOf(message: string): ProgramFailure | null {
  const { problem, uncaught, firstError, last } = (knownEnd.exec(message) ?? lastOutput.exec(message))?.groups ?? {};
  if (problem === undefined) return null;
  if (last !== undefined) return { problem, output: { last: last.split(' | '), ...omitUndefined({ firstError }) } };
  return { problem, output: uncaught === undefined ? { last: [], isStale: true } : { last: [], uncaught } };
}

/** The `error` of a run that broke. Undefined for any other reason. */
export const errorOf = (reason: unknown): string | undefined =>
  typeof reason === 'string' ? /^the run broke: (.*)/s.exec(reason)?.[1] : undefined;
