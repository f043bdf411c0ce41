/** Recovers fields that runs and campaigns up to release 0.6 stored only within a sentence. These patterns never change. */

import type { Finding } from '../../checkers/finding.ts';

/** `Finding.brief`. */
export function earlierBrief({ kind, reason, steps = [] }: Finding): string {
  return reason.replace(kind === 'no-progress' && steps.length > 0 ? /(?<= healed): .*/s : /; possible states?: .*/s, '');
}

/** `Crash.isStarting`. */
export const earlierIsStarting = (message: string): boolean => message.includes(' while it was still starting');

/** The `error` of a run that broke. */
export const earlierError = (reason: string): string => reason.replace(/^the run broke: /, '');

/** The `verb` of a trace record of the kind `file`. */
export const earlierVerb = (name: string): string | undefined => name.split(' ', 1)[0];
