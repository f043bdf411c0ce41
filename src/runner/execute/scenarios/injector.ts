/** The faults that the scenarios of a run may inject. */

import type { FaultPlan, Release } from '../../../../nemesis/fault.ts';
import { needSurvives } from '../../../../nemesis/index.ts';
import type { Injector, RemovalKind } from '../../../../nemesis/scenarios/context.ts';
import { groupShapes } from '../../../../nemesis/selection/group.ts';
import { separate } from '../../../../nemesis/topology.ts';
import { faultActionsOf } from '../../../definitions/fault-commands.ts';
import type { NodeId } from '../../../definitions/protocol.ts';
import { definitionAt } from '../../../definitions/roles.ts';
import { machinesOf, plannedFaults } from '../../../store/plan.ts';
import { isClaimed } from '../../resolve/claims.ts';
import type { Run } from '../run.ts';
import type { PrimitiveFaults } from '../primitive-faults.ts';
import type { Trouble } from '../../../../nemesis/target/primitive-faults.ts';
import { shutdownGraceMs } from '../../../../nemesis/faults/victim.ts';
import { packetEffects } from '../../../cluster/faults.ts';
import { noRelease } from '../../../../nemesis/scenarios/steps.ts';
import type { PlannedFaults } from './planned-faults.ts';

export const hasVersionPhases = ({ plan, scenarios }: Run): boolean =>
  scenarios?.hasVersionPhases === true && plan.avoid?.includes('upgrade') !== true;

/** The run's faults, and the variants of them that its cluster has. */
function allowedKinds(
  { plan, underTest, rules, supports, faults, scenarios }: Run,
  hasLinks: boolean,
): ReadonlySet<string> {
  const { capabilities } = faults.target;
  const { clog, disk, slow, real } = capabilities;
  const planned = plannedFaults(plan).filter((kind) => plan.avoid?.includes(kind) !== true);
  const kinds = new Set(planned.filter((kind) => hasLinks || kind !== 'partition'));
  // Versions then change only between the phases.
  if (scenarios?.hasVersionPhases === true) kinds.delete('upgrade');
  // A clog is a partition while it lasts, so the system has to survive both.
  if (kinds.has('packet') && kinds.has('partition') && clog === true) kinds.add('clog');
  if (kinds.has('packet'))
    for (const { capability } of Object.values(packetEffects))
      if (capabilities[capability] === true) kinds.add(`packet.${capability}`);
  // A lost retransmission doubles TCP's backoff after a partition, which the check after each scenario can't know.
  if (scenarios?.faults === 'primitive') kinds.delete('packet.loss');
  if (kinds.has('clock') && capabilities.clock === true) kinds.add('clock.jump');
  if (kinds.has('clock.jump'))
    kinds.add(underTest.system.maxClockSkewMs === undefined ? 'clock.drift' : 'clock.bounded');
  if (kinds.has('kill') && supports.runPrograms) kinds.add('shutdown');
  if (kinds.has('pause') && slow === true) kinds.add('slowNode');
  // A slow sync only pauses a thread. But a test reports on exactly the faults that it has named.
  const maySlowDisks = kinds.has('disk') || (kinds.has('pause') && !rules.measuresFaults);
  if (maySlowDisks && disk === true && (real !== true || !supports.runPrograms)) kinds.add('slowSync');
  return kinds;
}

function transientKinds({ plan, underTest, faults }: Run, allowed: ReadonlySet<string>): Injector['transient'] {
  // In the order of the plan, since a replay loads the kinds in another.
  const kinds = [...allowed].flatMap((wanted) => underTest.faults.find(({ name }) => name === wanted) ?? []);
  return kinds.flatMap((kind): Injector['transient'] => {
    const { isInborn = false, isSolitary = false, takesMs, damaging = [] } = kind;
    if (isInborn || isSolitary || takesMs !== undefined) return [];
    const shapes = kind.shapes(machinesOf(plan), faults.target.capabilities).filter((one) => !damaging.includes(one));
    return shapes.length === 0
      ? []
      : [{ kind, shapes, draw: (random, shape) => kind.draw(random, machinesOf(plan), shape) }];
  });
}

export function injectorOf(run: Run, { inject }: PrimitiveFaults, planned: PlannedFaults): Injector {
  const { plan, faults } = run;
  const { system } = run.underTest;
  const { needs = {} } = system;
  const machines = machinesOf(plan).filter(
    (name) => needs[name] === undefined || needSurvives(needs[name], 'partition'),
  );
  const kinds = allowedKinds(run, machines.length > 1);
  const isPrimitive = run.scenarios?.faults === 'primitive';
  const start: Injector['start'] = async (kind, faultPlan) => (await planned.inject(kind, faultPlan)).release;
  const injectAll = async (...primitives: readonly Trouble[]): Promise<Release> => {
    const ends = await faults.nemesis.enqueue(() => Promise.all(primitives.map((primitive) => inject(primitive))));
    return async () => {
      await faults.nemesis.enqueue(() => Promise.all(ends.map((end) => end())));
    };
  };
  const planFor = (kind: RemovalKind, victims: readonly NodeId[]): FaultPlan => {
    const nodes = machines.filter((node) => victims.includes(node));
    const isWholeGroup =
      kind !== 'partition' &&
      kind !== 'pause' &&
      run.watchers.replication.groups.some((group) => group.nodes.every((node) => nodes.includes(node)));
    // Below five machines, a minority has only one node.
    const isMinority = kind === 'partition' || (kind !== 'power' && groupShapes(machines.length).includes('minority'));
    const several = isMinority ? 'minority' : 'majority';
    const shape = nodes.length === 1 ? 'one' : isWholeGroup ? 'all' : several;
    return kind === 'partition'
      ? { shape, groups: [nodes, machines.filter((node) => !nodes.includes(node))] }
      : { shape, nodes };
  };
  return {
    machines,
    capabilities: faults.target.capabilities,
    async inject(...primitives) {
      const end = await faults.nemesis.enqueue(() => inject(...primitives));
      return () => faults.nemesis.enqueue(end);
    },
    start,
    withoutWaiting: (work) => planned.withoutWaiting(work),
    transient: isPrimitive ? [] : transientKinds(run, kinds),
    areAllMembers: () => !run.supports.changeMembers || run.cluster.faults.areAllMembers?.() !== false,
    comparesMembers: () => isClaimed(system, 'replicas-agree') && run.watchers.replication.reportsMembers(),
    allows: (kind) => kinds.has(kind),
    // An action with `stop` needs its node alive.
    commands: (shape) =>
      Object.entries(faultActionsOf(system))
        .filter(
          ([name, { stop, shapes }]) => kinds.has(name) && stop === undefined && (shapes?.includes(shape) ?? true),
        )
        .map(([name]) => name),
    isUpgraded: (node) => faults.target.versions?.of(node) === 'new',
    mayUpgrade: (node) =>
      isPrimitive &&
      kinds.has('upgrade') &&
      faults.target.versions?.of(node) === 'old' &&
      'client' in system &&
      definitionAt(system, node).upgrade?.run !== undefined,
    takeOut(how, wanted) {
      const kind = how === 'shutdown' ? 'kill' : how;
      // The history must not name a node that `crashesAtOnce` has spared.
      const nodes =
        run.supports.runPrograms && (kind === 'kill' || kind === 'power') ? faults.target.mayKill(wanted) : wanted;
      if (nodes.length === 0 && wanted.length > 0) return Promise.resolve(noRelease);
      const grace = how === 'shutdown' && { graceMs: shutdownGraceMs };
      if (!isPrimitive) return start(kind, { ...planFor(kind, nodes), ...grace });
      if (kind === 'partition') return injectAll({ kind, edges: separate(nodes, machines) });
      return injectAll(...nodes.map((node) => ({ kind, node, ...grace }) as Trouble));
    },
  };
}
