/** Starts a node while the roles before its own are down, as overlapping faults of a test do. */

import { inEarlierRoles } from '../../definitions/roles.ts';
import { crashableNodes, survivesOutage } from './durability.ts';
import { startPatienceMs, untilServed } from './failovers.ts';
import type { MachineGroup, Session } from './session.ts';
import { passed, seconds, type Step } from './steps.ts';

/** A program that needs another role usually finds that out at its start. */
const watchMs = 3000;

/** Null for the first role, and if the node has exited, which the caller reports. */
export async function checkStartOrder(session: Session, { nodes: [node = ''] }: MachineGroup): Promise<Step | null> {
  const { system, run } = session;
  const { faults } = session.cluster;
  const earlier = inEarlierRoles(system, node, crashableNodes(session, 'kill'));
  if (earlier.length === 0 || !survivesOutage(system, 'kill') || faults.capabilities.kill !== true) return null;
  const before = session.cluster.starts?.stateOf(node);
  const timeoutMs = watchMs + (before?.is === 'ready' ? before.tookMs : 0);
  await Promise.all([node, ...earlier].map((one) => faults.kill(one)));
  await faults.start(node);
  if (await session.poll(timeoutMs, () => Promise.resolve(run.watchers.failures.crashes.length > 0), Boolean))
    return null;
  await Promise.all(earlier.map((one) => faults.start(one)));
  await untilServed(session, undefined, startPatienceMs(session));
  return passed(
    'start-order',
    `${node} did not crash within ${seconds(timeoutMs)} of a start without ${earlier.join(', ')}`,
  );
}
