/** Pure functions that make simpler plans from a listed one. */

import { hasValueOffset, valueOffset } from '../../core/value-offset.ts';
import { isDeepStrictEqual } from 'node:util';
import { omitUndefined } from '../../core/omit-undefined.ts';
import type { FaultRecord } from '../../../nemesis/target/primitive-faults.ts';
import type { NodeId } from '../../definitions/protocol.ts';
import type { Edge } from '../../cluster/faults.ts';
import type { Json } from '../../history/operation.ts';
import { machinesOf, type RunPlan, type ListedSchedule, type OperationRecord } from '../../store/plan.ts';
import { isOwnCall } from '../../workloads/service/calls.ts';
import { withRules } from '../../runner/plan/rules.ts';
import { reactions } from '../../store/rules.ts';

export type ListedPlan = RunPlan & { readonly course: ListedSchedule };

export function isListed(plan: RunPlan): plan is ListedPlan {
  return plan.course.kind === 'listed';
}

export function withSchedule(plan: ListedPlan, schedule: Partial<ListedSchedule>): ListedPlan {
  // An edited list is no exact replay anyway.
  const { comparedAtMs: _, ...rest } = plan.course;
  return { ...plan, course: { ...rest, ...schedule } };
}

/** They serve only an exact replay, which a list that was cut short still is. */
function withoutDigests({ course: { digestsAtMs: _, ...course }, ...plan }: ListedPlan): ListedPlan {
  return { ...plan, course };
}

export const recordsOf = ({ course: { operations, faults } }: ListedPlan): number => operations.length + faults.length;

export function sizeOf({ nodes, settings, simulator, course: { operations, faults, healMs } }: ListedPlan): number {
  const world = Object.keys(settings).length + Object.keys(simulator).length + Object.keys(simulator.os ?? {}).length;
  return operations.length + faults.length + healMs.length + nodes.length + world;
}

/** Every moment of the plan once, in order. */
export function momentsOf({ course: { operations, faults, healMs } }: ListedPlan): readonly number[] {
  const moments = [
    ...operations.map(({ atMs }) => atMs),
    ...faults.flatMap(({ atMs, untilMs }) => (untilMs === null ? [atMs] : [atMs, untilMs])),
    ...healMs,
  ];
  return [...new Set(moments)].sort((a, b) => a - b);
}

/** The new times are rounded to whole nanoseconds. */
export function moved(plan: ListedPlan, timeOf: (atMs: number) => number): ListedPlan {
  const move = (atMs: number): number => Math.round(timeOf(atMs) * 1e6) / 1e6;
  const { operations, faults, healMs } = plan.course;
  return withSchedule(withoutDigests(plan), {
    operations: operations.map((operation) => ({ ...operation, atMs: move(operation.atMs) })),
    faults: faults.map((fault) => {
      const untilMs = fault.untilMs === null ? null : move(fault.untilMs);
      return { ...fault, atMs: move(fault.atMs), untilMs };
    }),
    healMs: healMs.map(move),
  });
}

export const rounded = (plan: ListedPlan, grainMs: number): ListedPlan =>
  moved(plan, (atMs) => Math.round(atMs / grainMs) * grainMs);

/** Changes the length of the pause before each moment. A plan with a liveness phase keeps its times. */
export function withPauses(plan: ListedPlan, lengthOf: (ms: number, fromMs: number) => number): ListedPlan {
  if (plan.progress !== null) return plan;
  const times = new Map<number, number>();
  let previousMs = 0;
  for (const atMs of momentsOf(plan)) {
    times.set(atMs, (times.get(previousMs) ?? 0) + lengthOf(atMs - previousMs, previousMs));
    previousMs = atMs;
  }
  return moved(plan, (atMs) => times.get(atMs) ?? atMs);
}

/** Takes whole seconds out of each pause, until it is shorter than two. */
export const withShortPauses = (plan: ListedPlan): ListedPlan =>
  withPauses(plan, (ms) => Math.min(ms, 1000 + (ms % 1000)));

/** Without anything that begins after `endMs`. */
export function until(plan: ListedPlan, endMs: number): ListedPlan {
  const { operations, faults, healMs } = plan.course;
  return withSchedule(plan, {
    operations: operations.filter(({ atMs }) => atMs <= endMs),
    faults: faults.filter(({ atMs }) => atMs <= endMs),
    healMs: healMs.filter((atMs) => atMs <= endMs),
  });
}

/** The record, unless its list of this name is empty. */
const someOf = <Name extends string, One extends Readonly<Record<Name, readonly unknown[]>>>(
  record: One,
  name: Name,
): readonly One[] => (record[name].length === 0 ? [] : [record]);

/** The plan with only `nodes`. Operations, faults and links that involve the other nodes are removed. */
export function withNodes(plan: ListedPlan, nodes: readonly NodeId[]): ListedPlan {
  const all = machinesOf({ ...plan, nodes });
  const here = (node: NodeId): boolean => all.includes(node);
  const left = (all: readonly Edge[]): readonly Edge[] => all.filter((edge) => edge.every(here));
  const faults = plan.course.faults.flatMap((record): readonly FaultRecord[] => {
    if ('from' in record && !here(record.from)) return [];
    if ('node' in record) return here(record.node) ? [record] : [];
    if (record.kind === 'partition') return someOf({ ...record, edges: left(record.edges) }, 'edges');
    if ('clogged' in record) return someOf({ ...record, clogged: left(record.clogged) }, 'clogged');
    // It concerns no node.
    if (!('rules' in record)) return [record];
    const rules = record.rules.flatMap((rule) => someOf({ ...rule, edges: left(rule.edges) }, 'edges'));
    return someOf({ ...record, rules }, 'rules');
  });
  const { progress } = plan;
  return {
    ...withSchedule(plan, {
      faults,
      operations: plan.course.operations.filter(({ node }) => node === undefined || here(node)),
    }),
    nodes,
    progress: progress === null ? null : { ...progress, quorum: progress.quorum.filter(here) },
  };
}

export const withoutEachNode = (plan: ListedPlan): readonly ListedPlan[] =>
  plan.nodes.length < 2 ? [] : plan.nodes.map((_, i) => withNodes(plan, plan.nodes.toSpliced(i, 1)));

const homeOf = ({ nodes }: ListedPlan, { thread }: OperationRecord): NodeId => nodes[thread % nodes.length] ?? '';

/** For each operation, the node that it is sent to. */
export const calledNodes = (plan: ListedPlan): readonly NodeId[] =>
  plan.course.operations.map((operation) => operation.node ?? homeOf(plan, operation));

/** Sends each operation to the node at its index. A record names its node only if that is not its thread's. */
export const calling = (plan: ListedPlan, nodes: readonly NodeId[]): ListedPlan =>
  withSchedule(plan, {
    operations: plan.course.operations.map(({ node: _, ...operation }, i) => {
      const node = nodes[i];
      return node === undefined || node === homeOf(plan, operation) ? operation : { ...operation, node };
    }),
  });

/**
 * Plans with only the first nodes, since nodes of a service are mostly alike. First the nodes that clients call take
 * the first places, and all others go. Then the calls and faults of the last node move to the first, or go with it.
 */
export function withMergedNodes(plan: ListedPlan): readonly ListedPlan[] {
  const { nodes, course } = plan;
  if (nodes.length < 2) return [];
  const renamed = (count: number, nameOf: (node: NodeId) => NodeId): ListedPlan => {
    const faults = course.faults.map((fault) => ('node' in fault ? { ...fault, node: nameOf(fault.node) } : fault));
    const smaller = withNodes(withSchedule(plan, { faults }), nodes.slice(0, count));
    return calling(withSchedule(smaller, { operations: course.operations }), calledNodes(plan).map(nameOf));
  };
  const called = [...new Set(calledNodes(plan))].filter((node) => nodes.includes(node));
  const order = [...new Set([...called, ...nodes])];
  const canPack = called.length > 0 && called.length < nodes.length;
  return [
    ...(canPack ? [renamed(called.length, (node) => nodes[order.indexOf(node)] ?? node)] : []),
    renamed(nodes.length - 1, (node) => (node === nodes.at(-1) ? (nodes[0] ?? node) : node)),
    // Two nodes that both get calls: without either, the plan is what removing those calls gives.
    ...(called.length === 2 && nodes.length === 2 ? [] : withoutEachNode(plan)),
  ];
}

/** Candidates that reset simulator knobs or settings to their defaults. */
export function simplerWorlds(
  plan: ListedPlan,
  settings: readonly string[] = Object.keys(plan.settings),
): readonly ListedPlan[] {
  const few = Object.fromEntries(Object.entries(plan.settings).filter(([name]) => !settings.includes(name)));
  const left = settings.filter((name) => name in plan.settings);
  const { os = {} } = plan.simulator;
  const savings = omitUndefined({ statusMs: os.statusMs, slowBusyLinks: os.slowBusyLinks });
  const without = <T extends object>(all: T, names = Object.keys(all)): readonly T[] =>
    names.map((name) => Object.fromEntries(Object.entries(all).filter(([other]) => other !== name)) as T);
  return [
    // A run that ends at its violation is shorter to read.
    ...(plan.rules.onViolation === 'continue' ? [withRules(plan, reactions.search)] : []),
    withoutDigests(plan),
    ...(plan.startFault === undefined ? [] : without(plan, ['startFault'])),
    ...(Object.keys(plan.simulator).length > 1 ? [{ ...plan, simulator: {} }] : []),
    ...(left.length > 1 ? [{ ...plan, settings: few }] : []),
    ...without(plan.simulator).map((simulator) => ({ ...plan, simulator })),
    // So that the report names only those traits of the operating system that the failure needs.
    ...(Object.keys(os).length > 1
      ? without(os).map((less) => ({ ...plan, simulator: { ...plan.simulator, os: less } }))
      : []),
    ...without(plan.settings, left).map((settings) => ({ ...plan, settings })),
  ]
    // With the defaults, each further candidate would ask the nodes for their status more often, and run loops of retries at full speed.
    .map((simpler: ListedPlan) =>
      Object.keys(savings).length === 0
        ? simpler
        : { ...simpler, simulator: { ...simpler.simulator, os: { ...simpler.simulator.os, ...savings } } },
    )
    // The WebAssembly build is another program, and has no sites.
    .filter((simpler) => simpler.simulator.os?.nativeGo === os.nativeGo && !isDeepStrictEqual(simpler, plan));
}

/**
 * Renames keys to k1, k2, … and values to 1, 2, … in order of appearance. With `threads`, it also numbers threads from
 * 0 without gaps, which may bind them to other nodes.
 */
export function renumberedPlan(
  plan: ListedPlan,
  { threads: renumbersThreads }: { readonly threads: boolean },
): ListedPlan {
  const { operations } = plan.course;
  const threads = [...new Set(operations.map(({ thread }) => thread))].sort((a, b) => a - b);
  const keys = new Map<string, string>();
  const values = new Map<string, number>();
  // Keys of a service keep their prefix, such as `show`, because its calls display it.
  const prefix = operations.some(({ value }) => isOwnCall(value)) ? null : 'k';
  const keyOf = (key: string): string =>
    keys.getOrInsertComputed(key, () => `${prefix ?? key.replace(/\d+$/, '')}${keys.size + 1}`);
  const valueOf = (value: Json): Json => {
    if (value === null) return null;
    if (Array.isArray(value)) return value.map(valueOf);
    if (typeof value === 'object') return value;
    const name = JSON.stringify(value);
    // The bytes of a server's values have to stay recognizable.
    const offset = hasValueOffset(value) ? valueOffset : 0;
    return values.get(name) ?? (values.set(name, offset + values.size + 1).get(name) as number);
  };
  const renamed = operations.map((operation): OperationRecord => {
    const { key, value, thread } = operation;
    return {
      ...operation,
      thread: renumbersThreads ? threads.indexOf(thread) : thread,
      ...(key === undefined ? {} : { key: keyOf(key) }),
      value: valueOf(value),
    };
  });
  return {
    ...withSchedule(plan, { operations: renamed }),
    concurrency: 1 + Math.max(0, ...renamed.map(({ thread }) => thread)),
  };
}
