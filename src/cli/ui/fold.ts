/**
 * Merges uneventful runs into one list entry. A night has tens of thousands of them, and the browser loads the whole
 * list.
 */

import type { Entry } from '../../../reports/ui/entry.ts';
import { number } from '../../../reports/format/values.ts';

/** Merges valid runs that have no page and the same options, at the position of the first. */
export function folded(entries: readonly Entry[]): readonly Entry[] {
  const lines = new Map<string, Entry>();
  for (const entry of entries) {
    const { id, kind, state, hasPage, system, mutant, workload, cluster, faults, night, campaign } = entry;
    const isPlain = kind === 'run' && state === 'valid' && !hasPage;
    const key = JSON.stringify(
      isPlain ? [system, mutant, workload, cluster, faults, night, campaign, entry.isTracked] : id,
    );
    const known = lines.get(key);
    lines.set(key, known === undefined ? entry : together(known, entry));
  }
  return [...lines.values()];
}

function together(one: Entry, other: Entry): Entry {
  const runs = one.runs + other.runs;
  return { ...one, runs, seeds: `${number(runs)} different`, tookMs: (one.tookMs ?? 0) + (other.tookMs ?? 0) };
}
