/** Recovers fields that runs and campaigns up to release 0.6 stored only within a sentence. These patterns never change. */

import type { Finding } from '../../checkers/finding.ts';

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
