/**
 * Reads the keys of a trial at every node. The final reads would come too late: a restart or a snapshot in a later
 * trial repairs a replica, and the later trials make the run hard to shrink.
 */

import { canonical } from '../../../core/json.ts';
import { isOk } from '../source.ts';
import type { WorkloadSource } from '../workload-source.ts';
import { durationsMs } from './odds.ts';
import type { SiteParts } from './trial.ts';

/** Reads may be stale, so a difference has to outlast these pauses. */
const pausesMs = [1, 200, 800, 3000];

/** False is no verdict, but a reason to stop: the nodes differ on a key, or none has a key that was written. */
export async function areKeysIntact({ run, clients, load }: SiteParts, source: WorkloadSource): Promise<boolean> {
  const { nodes } = run.plan;
  const { log, trials, replication } = run.notes;
  // The statuses have been compared, at no cost.
  if (nodes.every((node) => 'digest' in replication.probesOf(node))) return true;
  const fromNs = 1e6 * (trials.startsMs.at(-1) ?? 0);
  const updates = log.history.filter(
    (one) => one.time >= fromNs && ['ok', 'info'].includes(one.type) && replication.view.isUpdate(one),
  );
  const isIntact = async (key: string): Promise<boolean> => {
    const read = source.read(key);
    if (read === null) return true;
    const isWritten = updates.some((one) => one.key === key && one.type === 'ok');
    for (const ms of pausesMs) {
      await clients.sleep(ms);
      const calls = nodes.flatMap((node) => load.start(read, node));
      await clients.ended(calls, durationsMs.call);
      const values = new Set(calls.filter(isOk).map(({ completion }) => canonical(completion?.value ?? null)));
      if (values.size <= 1 && !(isWritten && values.has(canonical(null)))) return true;
    }
    return false;
  };
  for (const key of new Set(updates.flatMap(({ key }) => key ?? []))) if (!(await isIntact(key))) return false;
  await clients.sleep(1);
  return true;
}
