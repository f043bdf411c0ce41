/** The suspects of a campaign that no run has confirmed. The first run of each class is stored with a report. */

import { join } from 'node:path';
import { systemUnderTestOf } from '../../../runner/resolve/extensions.ts';
import { silentObserver } from '../../../runner/execute/run-events.ts';
import type { CampaignRecord, Suspect } from '../../../store/campaign.ts';
import type { RunPlan } from '../../../store/plan.ts';
import type { SeedResult } from '../../../store/seed-results.ts';

export interface SuspectList {
  /** Notes the suspects of a run, and keeps the one with the lowest seed for each class. */
  add(result: SeedResult): void;
  /** Sets those of runs that were cut short. */
  setPending(suspects: readonly Suspect[]): void;
  /** Adds them to the record, without the classes that another run has confirmed. */
  addTo(record: CampaignRecord): CampaignRecord;
  /** Repeats the whole run, since the trial does not fail by itself. Rejects if its files can't be written. */
  store(suspect: Suspect, plan: RunPlan, campaignDirectory: string, signal: AbortSignal): Promise<void>;
}

export function suspectList(isAccepted: (failure: string) => boolean): SuspectList {
  const firsts = new Map<string, Suspect>();
  let pending: readonly Suspect[] = [];
  return {
    setPending: (suspects) => void (pending = suspects),
    add({ seed, compared }) {
      for (const [failure, reason] of Object.entries(compared?.suspects ?? {})) {
        if (!isAccepted(failure) && seed < (firsts.get(failure)?.seed ?? Infinity))
          firsts.set(failure, { seed, failure, reason });
      }
    },
    addTo(record) {
      const isOpen = (one: Suspect): boolean => !record.failures.some(({ failure }) => failure === one.failure);
      const suspects = [...firsts.values()].filter(isOpen).sort((a, b) => a.seed - b.seed);
      const pendingSuspects = pending.filter((one) => isOpen(one) && !firsts.has(one.failure));
      return {
        ...record,
        ...(suspects.length > 0 && { suspects }),
        ...(pendingSuspects.length > 0 && { pendingSuspects }),
      };
    },
    async store(suspect, plan, campaignDirectory, signal) {
      let directory = [...firsts.values()].find(
        (one) => one.seed === suspect.seed && one.directory !== undefined,
      )?.directory;
      if (directory === undefined) {
        directory = `suspects/${suspect.seed}`;
        const { executeAndStore } = await import('../../../runner/store/execute-and-store.ts');
        const where = { directory: join(campaignDirectory, directory) };
        const { lost } = await executeAndStore(plan, await systemUnderTestOf(plan), where, silentObserver, { signal });
        if (lost !== undefined) throw lost.problem;
      }
      if (!signal.aborted) firsts.set(suspect.failure, { ...suspect, directory });
    },
  };
}
