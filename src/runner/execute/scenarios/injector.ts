/** Injects the faults of scenarios into a run, and records them in its history. */

import type { FaultPlan, Release } from '../../../../nemesis/fault.ts';
import { needSurvives } from '../../../../nemesis/index.ts';
import { SkewCoverage } from '../../../../nemesis/scenarios/skew-coverage.ts';
import type { Injector, RemovalKind } from '../../../../nemesis/scenarios/context.ts';
import { groupShapes } from '../../../../nemesis/selection/group.ts';
import { separate } from '../../../../nemesis/topology.ts';
import { faultActionsOf } from '../../../definitions/fault-commands.ts';
import type { NodeId } from '../../../definitions/protocol.ts';
import { definitionAt } from '../../../definitions/roles.ts';
import type { Clock } from '../../../cluster/clock.ts';
import { fieldsOf, type Fields } from '../../../core/json.ts';
import { serial, type Serial } from '../../../core/serial.ts';
import { INTERRUPTED, type Operation } from '../../../history/operation.ts';
import { machinesOf, plannedFaults } from '../../../store/plan.ts';
import { isClaimed } from '../../resolve/claims.ts';
import type { Run } from '../run.ts';
import type { TrialFaults } from '../trials/faults.ts';
import type { Trouble } from '../../../../nemesis/target/primitive-faults.ts';
import { shutdownGraceMs } from '../../../../nemesis/faults/victim.ts';
import { packetEffects } from '../../../cluster/faults.ts';
import { isInOutage } from '../../check/service.ts';
import { noRelease } from '../../../../nemesis/scenarios/steps.ts';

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

export function injectorOf(run: Run, { inject }: TrialFaults, nemesis: NemesisOperations): Injector {
  const { plan, faults } = run;
  const { system } = run.underTest;
  const { needs = {} } = system;
  const machines = machinesOf(plan).filter(
    (name) => needs[name] === undefined || needSurvives(needs[name], 'partition'),
  );
  const kinds = allowedKinds(run, machines.length > 1);
  const isPrimitive = run.scenarios?.faults === 'primitive';
  const start: Injector['start'] = async (kind, faultPlan) => (await nemesis.inject(kind, faultPlan)).release;
  const injectAll = async (...primitives: readonly Trouble[]): Promise<Release> => {
    const ends = await nemesis.enqueue(() => Promise.all(primitives.map((primitive) => inject(primitive))));
    return async () => {
      await nemesis.enqueue(() => Promise.all(ends.map((end) => end())));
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
      const end = await nemesis.enqueue(() => inject(...primitives));
      return () => nemesis.enqueue(end);
    },
    start,
    withoutWaiting: nemesis.withoutWaiting,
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

/** Under other faults, a measurement of these waits for seconds and proves little. Once one has had an effect, they are only sampled there. */
const slowToMeasure = ['partition', 'packet', 'pause', 'clock', 'membership'];

/**
 * Steps overlap, but the nemesis is one process of the history. A step that had to wait begins a microsecond after the one
 * before. At the same instant, a replay would put it before the end of a restart, or of a kill that waits for a message.
 */
function stepQueue(clock: Clock): Serial {
  const enqueue = serial();
  return (step) => {
    const queuedMs = clock.now();
    return enqueue(() => (clock.now() > queuedMs ? clock.sleep(0.001).then(step) : step()));
  };
}

export type NemesisOperations = ReturnType<typeof nemesisOperations>;

/** Starts and stops faults as operations of the nemesis. Once the run is ending, it does and records nothing. */
export function nemesisOperations(run: Run) {
  const { cluster, time } = run;
  const { nemesis } = run.faults;
  const { recorder } = run;
  const { signal } = run.abort;
  const nowNs = (): number => Math.round(time.nowMs() * 1e6);
  /** The kinds that have had an effect. */
  const effective = new Set<string>();
  /** Those that have had it outside an outage. */
  const tested = new Set<string>();
  const skew = new SkewCoverage(time.nowMs);
  const enqueue = stepQueue(cluster.clock);
  let isComposing = false;
  let mayWait = true;
  let pending: Operation | null = null;
  const complete = (completion: Parameters<typeof recorder.complete>[1]): void => {
    if (pending !== null) recorder.complete(pending, completion, nowNs());
    pending = null;
  };
  const interrupt = (): void => complete({ type: 'info', value: pending?.value ?? null, error: INTERRUPTED });
  signal.addEventListener('abort', interrupt, { once: true });

  const perform = async (f: string, id: number): Promise<Fields> => {
    if (signal.aborted) return {};
    const operation = { f, value: { id } };
    pending = recorder.invoke({ type: 'invoke', process: 'nemesis', ...operation, time: nowNs() }, nowNs());
    const completion = await nemesis.invoke(operation);
    complete(completion);
    return fieldsOf(completion.value);
  };
  const inject = async (kind: string, plan: FaultPlan) => {
    const isOnlySampled = slowToMeasure.includes(kind) && (!mayWait || (isComposing && effective.has(kind)));
    const id = nemesis.add(kind, plan, !isOnlySampled);
    const fromNs = nowNs();
    const { done = null } = await enqueue(() => perform(`start-${kind}`, id));
    const onEnd = skew.onFault(kind, plan);
    let stopped: Promise<Fields> | undefined;
    const release = async (): Promise<void> => {
      const toNs = nowNs();
      onEnd();
      const { evidence } = await (stopped ??= enqueue(() => perform(`stop-${kind}`, id)));
      if (fieldsOf(evidence)['effect'] !== 'observed') return;
      effective.add(kind);
      if (!tested.has(kind) && !isInOutage(run, fromNs, toNs)) tested.add(kind);
    };
    return { done, release };
  };
  const withoutWaiting: Injector['withoutWaiting'] = (work) => {
    mayWait = false;
    return work().finally(() => (mayWait = true));
  };
  return { inject, withoutWaiting, enqueue, tested, skew, onComposing: (): void => void (isComposing = true) };
}
