/** Records holds at sites in the history. Such a hold may wait for seconds, and is a fault only once it stops a thread. */

import { describeFailedCall, describeSite, type HeldSite } from '../../../cluster/sites.ts';
import type { Watcher } from '../../watch/watcher.ts';
import type { Run } from '../run.ts';
import type { Outcome } from '../../../../nemesis/planned-fault.ts';

export const heldSitesWatch = (run: Run): Watcher => ({ start: () => recordHeldSites(run) });

function recordHeldSites(run: Run): void {
  const { faults, clock } = run.cluster;
  const { after, aside = after } = clock;
  const ends = new Map<HeldSite, (evidence: Outcome) => void>();
  // The observers of the history must not run within a turn of a program.
  faults.sites?.listen({
    onHeld(held) {
      const kind = held.fails === undefined ? 'hold' : 'disk';
      aside(0, () => ends.set(held, run.faults.nemesis.report(kind, { nodes: [held.node], ...held })));
    },
    onReleased(held) {
      const detail =
        held.fails === undefined ? `held before ${describeSite(held)}` : describeFailedCall(held.fails, held);
      aside(0, () => ends.get(held)?.({ effect: 'observed', detail }));
    },
  });
}
