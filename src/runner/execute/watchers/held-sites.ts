/** Records holds at sites in the history. Such a hold may wait for seconds, and is a fault only once it stops a thread. */

import { describeFailedCall, describeSite, type HeldSite } from '../../../cluster/sites.ts';
import type { Watcher } from '../../watch/watcher.ts';
import { faultRecorder } from '../fault-records.ts';
import type { Run } from '../run.ts';

export const heldSitesWatch = (run: Run): Watcher => ({ start: () => recordHeldSites(run) });

function recordHeldSites(run: Run): void {
  const { faults, clock } = run.cluster;
  const { after, aside = after } = clock;
  const record = faultRecorder(run);
  const ids = new Map<HeldSite, number>();
  const kindOf = ({ fails }: HeldSite): string => (fails === undefined ? 'hold' : 'disk');
  const headOf = (held: HeldSite) => ({ id: ids.get(held) ?? null, kind: kindOf(held), shape: 'listed' });
  // The observers of the history must not run within a turn of a program.
  faults.sites?.listen({
    onHeld(held) {
      ids.set(held, run.faults.newId());
      aside(0, () => record(`start-${kindOf(held)}`, { ...headOf(held), done: { nodes: [held.node], ...held } }));
    },
    onReleased(held) {
      const detail =
        held.fails === undefined ? `held before ${describeSite(held)}` : describeFailedCall(held.fails, held);
      const evidence = { effect: 'observed', detail };
      aside(0, () => record(`stop-${kindOf(held)}`, { ...headOf(held), evidence }));
    },
  });
}
