/** Tells the user of system calls that were not simulated. They may explain a failure, but excuse none. */

import type { NativeUsage } from '../../cluster/cluster.ts';
import { unsupportedIn } from '../build/native-programs.ts';
import type { Results } from './results.ts';

/** The reason of a crash with that note. A program that goes on after such an error rarely fails because of it. */
export function withUnsupported(reason: string, check: string, usage: NativeUsage | null | undefined): string {
  return check === 'crashes' ? withNote(reason, usage) : reason;
}

function withNote(reason: string, usage: NativeUsage | null | undefined): string {
  const note = unsupportedIn(usage);
  return note === null || reason.includes(note) ? reason : `${reason} (${note})`;
}

/** Adds that note to the results, and to the reason of a crash and of each unknown verdict. */
export function noteUnsupported(results: Results, usage: NativeUsage | null | undefined): void {
  const note = unsupportedIn(usage);
  if (note === null) return;
  results.annotate(({ valid, reason }, check) => ({
    reason: valid === false ? withUnsupported(reason ?? check, check, usage) : withNote(reason ?? check, usage),
  }));
  results.add('system-calls', { valid: true, reason: note });
}
