/** Injects the faults of scenarios into a run, and records them in its history. */

import type { FaultPlan } from '../../../nemesis/fault.ts';
import { needSurvives } from '../../../nemesis/index.ts';
import type { Injector, RemovalKind } from '../../../nemesis/scenarios/stage.ts';
import { edgesOf } from '../../../nemesis/topology.ts';
import { faultActionsOf } from '../../../systems/fault-commands.ts';
import type { NodeId } from '../../../systems/protocol.ts';
import { definitionAt } from '../../../systems/roles.ts';
import { fieldsOf, type Fields } from '../../core/json.ts';
import { INTERRUPTED, type Operation } from '../../history/operation.ts';
import { machinesOf, plannedFaults } from '../../store/plan.ts';
import type { Run } from '../run.ts';
import type { TrialFaults } from '../trials/faults.ts';
import type { Troubles } from '../../../nemesis/target/troubles.ts';

/**
 * With a `nemesis`, nodes are taken out by the bundled faults, whose effect a test measures. Without one they get
 * primitive faults, which hit a node that is held at a site without asking it for anything first.
 */
export function injectorOf(run: Run, { inject }: TrialFaults, nemesis: NemesisOperations | null): Injector {
  const { plan, faults } = run;
  const { system } = run.subject;
  const { needs = {} } = system;
  const machines = machinesOf(plan).filter(
    (name) => needs[name] === undefined || needSurvives(needs[name], 'partition'),
  );
  const kinds = new Set(plannedFaults(plan).filter((kind) => plan.avoid?.includes(kind) !== true));
  if (machines.length < 2) kinds.delete('partition');
  // A clog is a partition while it lasts, so the system has to survive both.
  if (kinds.has('packet') && kinds.has('partition') && faults.target.capabilities.clog === true) kinds.add('clog');
  const planFor = (kind: RemovalKind, victims: readonly NodeId[]): FaultPlan => {
    const nodes = machines.filter((node) => victims.includes(node));
    const shape = nodes.length === 1 ? 'one' : nodes.length === plan.nodes.length ? 'all' : 'minority';
    return kind === 'partition'
      ? { shape, groups: [nodes, machines.filter((node) => !nodes.includes(node))] }
      : { shape, nodes };
  };
  return {
    machines,
    inject,
    allows: (kind) => kinds.has(kind),
    // An action with `stop` needs its node alive.
    commands: (shape) =>
      Object.entries(faultActionsOf(system))
        .filter(
          ([name, { stop, shapes }]) => kinds.has(name) && stop === undefined && (shapes?.includes(shape) ?? true),
        )
        .map(([name]) => name),
    mayUpgrade: (node) =>
      nemesis === null &&
      kinds.has('upgrade') &&
      faults.target.versions?.of(node) === 'old' &&
      'client' in system &&
      definitionAt(system, node).upgrade?.run !== undefined,
    async takeOut(kind, nodes) {
      if (nemesis !== null) return (await nemesis.inject(kind, planFor(kind, nodes))).release;
      if (kind === 'partition') return inject({ kind, edges: nodes.flatMap((node) => edgesOf(node, machines)) });
      const ends = await Promise.all(nodes.map((node) => inject({ kind, node } as Troubles[typeof kind])));
      return async () => {
        await Promise.all(ends.map((end) => end()));
      };
    },
  };
}

export type NemesisOperations = ReturnType<typeof nemesisOperations>;

/** Starts and stops faults as operations of the nemesis. Once the run is ending, it does and records nothing. */
export function nemesisOperations({ faults: { nemesis }, notes: { log }, time, ending: { signal } }: Run) {
  const nowNs = (): number => Math.round(time.nowMs() * 1e6);
  /** The kinds that have had an effect. */
  const effective = new Set<string>();
  let pending: Operation | null = null;
  const complete = (completion: Parameters<typeof log.complete>[1]): void => {
    if (pending !== null) log.complete(pending, completion, nowNs());
    pending = null;
  };
  const interrupt = (): void => complete({ type: 'info', value: pending?.value ?? null, error: INTERRUPTED });
  signal.addEventListener('abort', interrupt, { once: true });

  const perform = async (f: string, id: number): Promise<Fields> => {
    if (signal.aborted) return {};
    const operation = { f, value: { id } };
    pending = log.invoke({ type: 'invoke', process: 'nemesis', ...operation, time: nowNs() }, nowNs());
    const completion = await nemesis.invoke(operation);
    complete(completion);
    return fieldsOf(completion.value);
  };
  const inject = async (kind: string, plan: FaultPlan) => {
    const id = nemesis.add(kind, plan);
    const { done = null } = await perform(`start-${kind}`, id);
    let stopped: Promise<Fields> | undefined;
    const release = async (): Promise<void> => {
      const { evidence } = await (stopped ??= perform(`stop-${kind}`, id));
      if (fieldsOf(evidence)['effect'] === 'observed') effective.add(kind);
    };
    return { done, release };
  };
  return { inject, effective };
}
