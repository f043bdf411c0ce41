/** Takes as many nodes of a group down as a test may, and finds out whether the cluster then needs an operator. */

import { survivedFaults } from '../../../nemesis/index.ts';
import { crashLimitOf } from '../../definitions/operator.ts';
import type { NodeId } from '../../definitions/protocol.ts';
import { definitionAt } from '../../definitions/roles.ts';
import { shutdownGraceMs, type FaultControl } from '../../cluster/faults.ts';
import { startPatienceMs, hasClients, longerLimit, untilServed } from './failovers.ts';
import type { MachineGroup, Session } from './session.ts';
import { failed, passed, seconds, skipped, warning, type Fix, type Step } from './steps.ts';

interface Outage {
  readonly description: string;
  /** A test has it with any of these faults. */
  readonly faults: readonly string[];
  readonly begin: (control: FaultControl, nodes: readonly NodeId[]) => Promise<unknown>;
}

/** Some clusters recover only if all nodes have the same last view of the members, so they survive just the first. */
const outages: readonly Outage[] = [
  {
    description: 'killed at once',
    faults: ['kill', 'power', 'kill:all', 'power:all'],
    begin: (control, nodes) => Promise.all(nodes.map((node) => control.kill(node))),
  },
  {
    description: 'shut down one after the other',
    faults: ['kill', 'kill:shutdown'],
    async begin(control, nodes) {
      for (const node of nodes) {
        await control.shutDown?.(node, shutdownGraceMs);
        await control.kill(node);
      }
    },
  },
];

function fixFor({ system }: Session, { name: group, nodes }: MachineGroup): Fix {
  const { restartGroup, crashesAtOnce } = definitionAt(system, nodes[0] ?? '');
  if (restartGroup !== undefined)
    return {
      field: 'restartGroup',
      group,
      advice: 'it has to bring the cluster back; --logs shows what the nodes print',
    };
  const limit = crashesAtOnce === undefined ? `write "crashesAtOnce: 'minority'"` : 'lower "crashesAtOnce"';
  return {
    field: 'restartGroup',
    group,
    advice: `if the cluster needs an operator after that, do the operator's steps in this function. To leave such outages untested, ${limit}`,
  };
}

/** Null for a group whose crash the step `restart` has covered. After a failed step the cluster is down. */
export async function checkFullOutage(session: Session, group: MachineGroup): Promise<Step | null> {
  const { system, cluster, run, recoveryMs } = session;
  if (group.nodes.length < 2 || !hasClients(session)) return null;
  const nodes = group.isNeeded ? group.nodes : group.nodes.slice(0, crashLimitOf(system, group.nodes));
  if (nodes.length < 2)
    return skipped('full-outage', `"crashesAtOnce" lets only one of ${group.nodes.join(', ')} be down`);
  const survived = survivedFaults(run.underTest.system).map(({ name }) => name);
  const possible = outages.filter(({ faults }) => faults.some((name) => survived.includes(name)));
  if (possible.length === 0)
    return skipped('full-outage', 'the definition does not claim to survive a crash of all nodes');
  const areBack = () => Promise.resolve(nodes.every((node) => cluster.faults.isBack?.(node) !== false));
  let tookMs = 0;
  for (const { description, begin } of possible) {
    const event = `${nodes.join(', ')} were ${description} and started again`;
    await begin(cluster.faults, nodes);
    const beganMs = session.nowMs();
    await Promise.all(nodes.map((node) => cluster.faults.start(node)));
    run.say(`${event}; waiting up to ${seconds(startPatienceMs(session))} for the cluster to serve`);
    const { atMs, error } = await untilServed(session, undefined, startPatienceMs(session));
    if (atMs === null) {
      const thrown = run.faults.commands.results.at(-1)?.error ?? null;
      const cause = thrown === null ? error : `"restartGroup" failed: ${thrown}`;
      return failed(
        'full-outage',
        `no update succeeded within ${seconds(startPatienceMs(session))} after ${event} (${cause})`,
        fixFor(session, group),
      );
    }
    tookMs = Math.max(tookMs, Math.round(atMs - beganMs));
    await session.poll(startPatienceMs(session), areBack, Boolean);
  }
  const ways = possible.map(({ description }) => description).join(', and after they were ');
  const detail = `clients were served again within ${seconds(tookMs)} after ${nodes.join(', ')} were ${ways}`;
  return {
    ...(tookMs > recoveryMs + 1000 * (system.startsWithinS ?? 0)
      ? warning('full-outage', detail, longerLimit(tookMs))
      : passed('full-outage', detail)),
    tookMs,
  };
}
