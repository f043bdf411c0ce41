/** The sentence in a page's banner that follows the reason. */

import { isNarrated } from '../../src/store/trace.ts';
import { moment } from '../format/values.ts';
import type { View } from './page-view.ts';

/** Says how acknowledged data was lost, or which node gave the wrong response and why. Null if unknown. */
export function describeCause(view: View): string | null {
  const {
    subject: { recording },
    violation,
    summary,
    focused,
    taken,
    quoted,
    overlapping,
  } = view;
  // Naming the responding node and the leader would suggest a replication bug, where the nodes' own account shows more.
  if (recording?.records.some(isNarrated) === true) return quoted === null ? summary.answered : null;
  const { violated = null, lostBy = null } = violation ?? {};
  // For lost data, how it was lost matters more than which node acknowledged it.
  if (violated !== null && lostBy !== null)
    return [`At ${moment(violated.at.ns)}, ${lostBy}.`, ...(focused?.circumstances ?? [])].join(' ');
  // What removed the data matters more than which node noticed.
  if (taken !== null) return taken.sentence;
  // If the wrong operation was not part of the race, a fault may be the cause instead.
  const mayBeFault = summary.faults.length > 0 && quoted?.kind === 'wrong answer' && overlapping?.isShown !== true;
  const race = mayBeFault ? null : (overlapping?.race ?? null);
  if (race !== null) return `${race.name}: ${race.sentence}`;
  const sentences = [focused?.cause?.sentence ?? null, ...(focused?.circumstances ?? []), summary.answered];
  return sentences.filter((text) => text !== null).join(' ') || null;
}
